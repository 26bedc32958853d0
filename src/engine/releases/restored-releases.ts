import type { DesiredState } from "../../desired/desired-state.ts";
import { containsRelease } from "../../plan/releases/compare-release.ts";
import { renderAlike, renderingOf } from "../../plan/releases/rendering.ts";
import { type LoggedRollback, rollbacksByUnit } from "../../plan/rollback/rollback-log.ts";
import { TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "./fleet-history.ts";
import { listReleases, type Release, releaseBefore, type StageReleases } from "./list-releases.ts";

/** A release that was rolled back, and that a change would bring back. */
export interface RestoredRelease {
  readonly unit: string;
  readonly stage: StageReleases;
  readonly release: Release;
  /** The release to which its stage returned. */
  readonly before: Release;
  readonly rollback: LoggedRollback;
}

/** Returns the rolled-back releases that the state `changed` has, and that `main` does not. */
export async function findRestoredReleases(
  { main, changed }: Record<"main" | "changed", DesiredState>,
  fleet: FleetHistory,
): Promise<readonly RestoredRelease[]> {
  const found = new Map<string, RestoredRelease>();
  for (const unit of rollbacksByUnit(fleet.observedState).keys()) {
    const isRendered = changed.nodes.some((node) => renderingOf(changed, unit, node));
    if (!isRendered || renderAlike([main, changed], unit, changed.nodes)) continue;
    for (const stage of await listReleases(unit, fleet))
      for (const restored of await findInStage(unit, stage, [main, changed], fleet))
        found.set(`${unit} ${restored.release.commit}`, restored);
  }
  return [...found.values()];
}

async function findInStage(
  unit: string,
  stage: StageReleases,
  states: readonly [main: DesiredState, changed: DesiredState],
  { commits }: FleetHistory,
): Promise<readonly RestoredRelease[]> {
  const found: RestoredRelease[] = [];
  for (const [index, release] of stage.releases.entries()) {
    const rollback = release.rolledBackBy;
    const before = releaseBefore(stage, release);
    if (rollback === undefined || before === undefined) continue;

    // A release that has been verified again since is as good as any other.
    const since = stage.releases.slice(0, index).filter(({ state }) => state === "verified");
    const loaded = await Promise.all(
      [before, release, ...since].map(({ commit }) => commits.load(commit, unit, TODAY)),
    );

    const isRestored = stage.nodes.some((node) => {
      const [main, result, earlier, own, ...later] = [...states, ...loaded].map(
        (state) => state && renderingOf(state, unit, node),
      );
      const has = (rendering: typeof result): boolean =>
        Boolean(rendering && earlier && own && containsRelease(rendering, earlier, own));
      return has(result) && ![main, ...later].some(has);
    });
    if (isRestored) found.push({ unit, stage, release, before, rollback });
  }
  return found;
}
