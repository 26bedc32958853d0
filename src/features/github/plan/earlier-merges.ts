import { MergeHistory } from "../../../engine/releases/merge-history.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { PlanDocument, PlannedUnit } from "../../../model/document/plan-document.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { EarlierChange, EarlierChanges } from "../../plans/overview/other-changes.ts";
import { createRevertJudge } from "../../revert/judge-reverts.ts";
import { findUnreleasedChanges, includesChange } from "../../rollouts/signals/earlier-changes.ts";
import type { PlanSubject } from "./pull-request-subject.ts";

/**
 * Finds the merges behind the units that a pull request does not touch, or would release with it. If git or GitHub
 * cannot tell, the comment speaks of an earlier change without naming it.
 */
export async function findEarlierMerges(
  { repository, history, forge }: Pick<Ports, "repository" | "history" | "forge">,
  { base, merge, into }: PlanSubject,
  { units }: PlanDocument,
  observedState: ObservedState,
): Promise<EarlierChanges> {
  const found = new Map<string, readonly EarlierChange[]>();
  if (forge === null || base === null || into === null) return found;

  const merges = new MergeHistory({ repository, history, forge }, { branch: into, commit: base });
  const judge = createRevertJudge({ repository, history }, merges, { commit: base, observedState });
  try {
    // A repair of drift belongs to no merge.
    for (const { unit, stages = [], unrelated, next } of units) {
      if (!unrelated || next.because === "heal") continue;
      const origin = (
        await merges.originsOf(
          unit,
          stages.flatMap(({ nodes }) => nodes),
        )
      ).at(-1);
      if (origin !== undefined) found.set(unit, [await merges.changeOf(origin)]);
    }
    for (const unit of units) {
      const changes = await findCarriedChanges(merges, { before: base, after: merge }, unit, units);
      if (changes !== null) found.set(unit.unit, await Promise.all(changes.map(judge)));
    }
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
  }
  return found;
}

async function findCarriedChanges(
  merges: MergeHistory,
  merge: { readonly before: string; readonly after: string },
  { unit, carries, rolled_back: rolledBack = [] }: PlannedUnit,
  units: readonly PlannedUnit[],
): Promise<readonly EarlierChange[] | null> {
  const state = carries === undefined ? null : await merges.stateAt(merge.after);
  if (carries === undefined || state === null) return null;

  const release = { unit, nodes: carries.nodes, state, head: merge.before, rolledBack };
  const { included, undone } = await findUnreleasedChanges(merges, release);
  if (await merges.onlyAddsNodes(unit, merge)) return included.map((change) => ({ ...change, keepsWaiting: true }));

  const isRevert = !(await includesChange(merges, release, {
    before: await merges.stateAt(merge.before),
    after: state,
  }));
  const changes = isRevert ? undone.map((change): EarlierChange => ({ ...change, isUndone: true })) : [];
  for (const change of included) changes.push({ ...change, rest: await restOf(merges, change, carries.stage, units) });
  return changes;
}

/** Returns the units of an earlier change that wait for the stage too, and that this pull request does not touch. */
async function restOf(
  merges: MergeHistory,
  { commit, pullRequest }: EarlierChange,
  stage: string,
  units: readonly PlannedUnit[],
): Promise<readonly string[]> {
  const waiting = units.filter(
    ({ unrelated, stages }) =>
      unrelated && stages?.some(({ name, state }) => name === stage && state !== "open" && state !== "skipped"),
  );
  if (waiting.length === 0) return [];
  const changed = await merges.unitsOf(await merges.mergeOfChange({ commit, pullRequest }));
  return waiting.flatMap(({ unit }) => (changed.includes(unit) ? unit : []));
}
