import { MergeHistory, type MergeHistoryPorts } from "../../../engine/releases/merge-history.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { PlanDocument, PlannedUnit, PlannedWork } from "../../../model/document/plan-document.ts";
import type { PlanPart } from "../../../model/document/plan-statement.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { verifiedProof } from "../../../plan/stages/carried-change.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { EarlierChange, EarlierChanges, WorkOrigin } from "../../plans/overview/other-changes.ts";
import { createRevertJudge } from "../../revert/judge-reverts.ts";
import { findUnreleasedChanges, includesChange } from "../../rollouts/signals/earlier-changes.ts";
import type { PlanSubject } from "./pull-request-subject.ts";

/** The plan has only the name of a unit that waits for nothing but nodes that are marked down. */
type WaitingUnit = Pick<PlannedUnit, "unit"> & Partial<PlannedUnit>;

/**
 * Finds the merges behind the earlier work in a plan. If git or GitHub cannot tell, the comment speaks of an earlier
 * change without naming it.
 */
export async function findEarlierMerges(
  {
    repository,
    history,
    forge,
  }: Pick<Ports, "repository" | "history"> & { readonly forge: MergeHistoryPorts["forge"] | null },
  { base, merge, into }: Pick<PlanSubject, "base" | "merge" | "into">,
  { units, parts = [] }: PlanDocument,
  observedState: ObservedState,
): Promise<EarlierChanges> {
  const found: WorkOrigin[] = [];
  if (forge === null || base === null || into === null) return found;

  const merges = new MergeHistory({ repository, history, forge }, { branch: into, commit: base });
  const judge = createRevertJudge({ repository, history }, merges, { commit: base, observedState });
  const describe = async (change: EarlierChange, { carries }: WaitingUnit): Promise<EarlierChange> =>
    judge(change.isUndone ? change : { ...change, rest: await restOf(merges, change, carries?.stage ?? "", units) });

  const planned = new Map<string, WaitingUnit>(units.map((unit) => [unit.unit, unit]));
  try {
    for (const id of new Set([...planned.keys(), ...parts.map(({ unit }) => unit)])) {
      const unit = planned.get(id) ?? { unit: id };
      const works = parts.filter((work) => work.unit === unit.unit && work.part !== "this-change");
      for (const { part, nodes, isCarried } of listCohorts(unit, works, observedState)) {
        const changes = await findLackedChanges(merges, { before: base, after: merge }, unit, nodes, isCarried);
        const described = isCarried ? await Promise.all(changes.map((change) => describe(change, unit))) : changes;
        found.push({ unit: unit.unit, part, nodes: nodes.map(({ node }) => node), changes: described });
      }
    }
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
  }
  return found;
}

/** Nodes that lack the same changes. `applied` is the commit of the version that a node has, or null if it has none. */
interface Cohort {
  readonly part: PlanPart;
  readonly nodes: NonNullable<PlannedUnit["carries"]>["nodes"];
  /** Whether they are the stage that a promotion of this change would open. */
  readonly isCarried: boolean;
}

/** A repair belongs to no merge. That of a waiting unit runs outside its waves. */
function listCohorts(
  { unit, carries, next, waves = [] }: WaitingUnit,
  works: readonly PlannedWork[],
  observedState: ObservedState,
): readonly Cohort[] {
  const carried = new Set(carries?.nodes.map(({ node }) => node));
  const inWaves = new Set(waves.flatMap(({ nodes }) => nodes));
  const others = works
    .filter(({ part }) => next?.because !== "heal" || part === "not-now")
    .flatMap(({ part, when, nodes }) =>
      nodes
        .filter((node) => !carried.has(node) && (when !== "now" || inWaves.has(node)))
        .map((node) => ({ part, node, applied: verifiedProof(observedState, unit, node)?.commit ?? null })),
    );

  const alike = [...Map.groupBy(others, ({ part, applied }) => `${part} ${applied}`).values()];
  return [
    ...(carries === undefined ? [] : [{ part: "released", nodes: carries.nodes, isCarried: true } as const]),
    ...alike.flatMap((nodes) => nodes.slice(0, 1).map(({ part }) => ({ part, nodes, isCarried: false }))),
  ];
}

/** Returns the changes of a unit on main that these nodes lack, and of which the merge leaves something. */
async function findLackedChanges(
  merges: MergeHistory,
  merge: { readonly before: string; readonly after: string },
  { unit, rolled_back: rolledBack = [] }: WaitingUnit,
  nodes: Cohort["nodes"],
  isCarried: boolean,
): Promise<readonly EarlierChange[]> {
  // A node without any version lacks the unit's whole history, of which only the newest change is worth naming.
  if (!isCarried && nodes.every(({ applied }) => applied === null)) {
    const names = nodes.map(({ node }) => node);
    return Promise.all((await merges.originsOf(unit, names)).slice(-1).map((commit) => merges.changeOf(commit)));
  }

  const state = await merges.stateAt(merge.after);
  if (state === null) return [];

  const release = { unit, nodes, state, head: merge.before, rolledBack: isCarried ? rolledBack : [] };
  const { included, undone } = await findUnreleasedChanges(merges, release);
  const change = { before: await merges.stateAt(merge.before), after: state };
  const isRevert = undone.length > 0 && !(await includesChange(merges, release, change));
  return [...(isRevert ? undone.map((earlier): EarlierChange => ({ ...earlier, isUndone: true })) : []), ...included];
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
