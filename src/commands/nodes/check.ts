import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { renderCheck } from "../../render/run/fleet-result.ts";
import { checkJson } from "../json/checks.ts";
import { type CommandResult, EXIT } from "../result.ts";
import { checkSelectedNodes } from "./check-selected-nodes.ts";
import { type NodePorts, refuseRecurringUnit, runOverNodes } from "./selected-fleet.ts";
import type { Selection } from "./selectors.ts";

export interface CheckOptions extends Selection {
  /** True to show changes to file content. */
  readonly diff: boolean;
}

/**
 * Runs `check`, which reports drift without changing anything. It exits with 1 for drift and 4 if a node could not be
 * checked.
 */
export async function runCheck(ports: NodePorts, options: CheckOptions): Promise<CommandResult> {
  return runOverNodes(ports, options, EXIT.notObserved, async (fleet) => {
    const recurring = refuseRecurringUnit(fleet, options);
    if (recurring !== null) return recurring;
    const { view } = fleet;
    const result = await checkSelectedNodes(fleet, options);
    const exitCode = checkExitCode(result.outcomes);
    // If this checkout is behind main, the apparent drift may be a newer merged change.
    const isOld = exitCode === EXIT.failed && (await ports.repository.status(fleet.files)).behind;
    return {
      exitCode,
      document: checkJson(result, view.leftOut),
      text: (paint) =>
        `${renderCheck(result, view, paint)}${isOld ? "this directory is older than main: git pull\n" : ""}`,
    };
  });
}

export function checkExitCode(outcomes: readonly NodeOutcome[]): number {
  if (outcomes.some(({ outcome }) => !OUTCOMES[outcome].observed)) return EXIT.notObserved;
  if (outcomes.length > 0 && outcomes.every(({ outcome }) => outcome === "skipped")) return EXIT.notObserved;
  return outcomes.every(({ outcome }) => OUTCOMES[outcome].good) ? EXIT.ok : EXIT.failed;
}
