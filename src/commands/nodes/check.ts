import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { renderCheck } from "../../render/run/fleet-result.ts";
import { checkJson } from "../json/checks.ts";
import { type CommandResult, EXIT } from "../result.ts";
import { comparedFleet } from "./compared-fleet.ts";
import { type NodePorts, runOverNodes } from "./selected-fleet.ts";
import type { Selection } from "./selectors.ts";

export interface CheckOptions extends Selection {
  /** Also what the content of files would become. */
  readonly diff: boolean;
}

/** `check [NODE…]`: drift, read-only. 0 none, 1 drift, 4 some node was not observed (DESIGN §5). */
export async function runCheck(ports: NodePorts, options: CheckOptions): Promise<CommandResult> {
  return runOverNodes(ports, options, EXIT.notObserved, async (fleet) => {
    const { view } = fleet;
    const result = await comparedFleet(fleet, options);
    const exitCode = checkExit(result.outcomes);
    // What was merged since may be on the nodes already.
    const isOld = exitCode === EXIT.failed && (await ports.repository.status(fleet.files)).behind;
    return {
      exitCode,
      document: checkJson(result, view.leftOut),
      text: (paint) =>
        `${renderCheck(result, view, paint)}${isOld ? "this directory is older than main: git pull\n" : ""}`,
    };
  });
}

export function checkExit(outcomes: readonly NodeOutcome[]): number {
  if (outcomes.some(({ outcome }) => !OUTCOMES[outcome].observed)) return EXIT.notObserved;
  if (outcomes.length > 0 && outcomes.every(({ outcome }) => outcome === "skipped")) return EXIT.notObserved;
  return outcomes.every(({ outcome }) => OUTCOMES[outcome].good) ? EXIT.ok : EXIT.failed;
}
