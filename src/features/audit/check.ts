import { ExpectedError } from "../../kit/expected-error.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { checkJson } from "../../output/json/checks.ts";
import { referencedFilesJson } from "../../output/json/referenced-files.ts";
import { renderCheck } from "../../output/nodes/fleet-result.ts";
import { type CommandResult, EXIT } from "../../output/result.ts";
import { withUpgradePaths } from "../../plan/upgrades/recorded-paths.ts";
import { upgradesByProfile } from "../../units/earlier-upgrades.ts";
import { checkSelectedNodes } from "../../workspace/check-selected-nodes.ts";
import { loadMergedState } from "../../workspace/merged-state.ts";
import type { Ports } from "../../workspace/ports.ts";
import {
  loadSelectedFleet,
  type NodePorts,
  refuseRecurringUnit,
  type SelectedFleet,
} from "../../workspace/selected-fleet.ts";
import type { Selection } from "../../workspace/selectors.ts";
import { worksOnPaths } from "./findings/work-on-path.ts";
import { renderPreviews } from "./report/render-previews.ts";

export interface CheckOptions extends Selection {
  /** True to show changes to file content. */
  readonly diff: boolean;
  /** True to ask the nodes what observed roles would change. */
  readonly preview?: boolean;
}

/**
 * Runs `check`, which reports drift without changing anything. It exits with 1 for drift and 4 if a node could not be
 * checked.
 */
export async function runCheck(ports: NodePorts & Pick<Ports, "store">, options: CheckOptions): Promise<CommandResult> {
  // A preview runs code of the repository on the nodes, which only merged code may do.
  const main = options.preview ? await loadMergedState(ports.repository) : null;
  if (main !== null && "exitCode" in main) return main;

  const files = main?.files ?? (await ports.repository.workingTree());
  const fleet = await loadSelectedFleet(files, ports, options, EXIT.notObserved);
  if ("exitCode" in fleet) return fleet;
  const recurring = refuseRecurringUnit(fleet, options);
  if (recurring !== null) return recurring;

  const { view } = fleet;
  const result = await checkSelectedNodes(await onUpgradePaths(fleet, ports), ports, options);
  const isPreviewIncomplete = result.previews?.some(({ failure }) => failure !== null) === true;
  const exitCode = isPreviewIncomplete ? EXIT.notObserved : checkExitCode(result.outcomes);
  return {
    exitCode,
    document: { ...checkJson(result, view.leftOut), ...referencedFilesJson(result.reports, fleet.files) },
    text: (paint) =>
      renderCheck(result, view, paint) + (main === null ? "" : renderPreviews(result.previews ?? [], main, paint)),
  };
}

/** Only observed state says which of several upgrades a node should have. During an outage, the newest is assumed. */
async function onUpgradePaths(fleet: SelectedFleet, ports: Pick<Ports, "store">): Promise<SelectedFleet> {
  if (![...upgradesByProfile(fleet.state).values()].some(({ length }) => length > 1)) return fleet;
  try {
    const { observed, live } = await ports.store(fleet.state.fleet.observedBranch).read();
    const state = withUpgradePaths(fleet.state, readObservedState(observed, live));
    return { ...fleet, state, works: worksOnPaths(fleet.works, state, fleet.secrets, fleet.run.clock.now()) };
  } catch (error) {
    if (error instanceof ExpectedError) return fleet;
    throw error;
  }
}

export function checkExitCode(outcomes: readonly NodeOutcome[]): number {
  if (outcomes.some(({ outcome }) => !OUTCOMES[outcome].observed)) return EXIT.notObserved;
  if (outcomes.length > 0 && outcomes.every(({ outcome }) => outcome === "skipped")) return EXIT.notObserved;
  return outcomes.every(({ outcome }) => OUTCOMES[outcome].good) ? EXIT.ok : EXIT.failed;
}
