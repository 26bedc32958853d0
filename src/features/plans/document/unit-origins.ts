import type { DesiredState } from "../../../desired/desired-state.ts";
import type { PlannedGroup, PlannedUnit } from "../../../model/document/plan-document.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { changedUnits, unitDigestsOf } from "../../../plan/fleet/changed-units.ts";
import type { UnitStage } from "../../../plan/fleet/fleet-plan.ts";
import { rollbacksByUnit } from "../../../plan/rollback/rollback-log.ts";
import { carriesChange, stagesWaitingAt, verifiedProof } from "../../../plan/stages/carried-change.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";

interface OriginSource {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly earlierStates?: readonly DesiredState[];
  readonly observedState: ObservedState;
  readonly now: Date;
}

/** Marks the units that this change does not touch, and those that would release an earlier change with it. */
export function withOrigins(units: readonly PlannedUnit[], source: OriginSource): PlannedUnit[] {
  const { state, baseState, observedState, now } = source;
  if (baseState === null || units.length === 0) return [...units];

  const own = new Set(changedUnits(unitDigestsOf(baseState), unitDigestsOf(state)));
  const isStaged = units.some(({ unit, stages }) => own.has(unit) && stages !== undefined);
  const waiting = isStaged ? stagesWaitingAt(baseState, observedState, now) : null;
  return units.map((planned): PlannedUnit => {
    if (!own.has(planned.unit)) return { ...planned, unrelated: true };

    const stage = planned.held ? undefined : waiting?.get(planned.unit);
    const nodes = stage === undefined ? [] : nodesLackingEarlierChange(planned, stage, source);
    if (stage === undefined || nodes.length === 0) return planned;

    const later = planned.stages?.slice(planned.stages.findIndex(({ name }) => name === stage.name)) ?? [];
    const mixed = new Set(later.flatMap((origin) => origin.nodes));
    return {
      ...planned,
      carries: { stage: stage.name, nodes },
      groups: planned.groups.map((group) => (group.nodes.some((node) => mixed.has(node)) ? relabelled(group) : group)),
    };
  });
}

function nodesLackingEarlierChange(
  { unit, stages = [] }: PlannedUnit,
  stage: UnitStage,
  { state, baseState, earlierStates = [], observedState }: OriginSource,
): NonNullable<PlannedUnit["carries"]>["nodes"] {
  const due = new Set(stages.flatMap(({ nodes }) => nodes));
  const [last] = rollbacksByUnit(observedState).get(unit) ?? [];
  const rolledBack = new Map(last?.request.pins.map(({ node, from }) => [node, from?.digest]));
  return stage.nodes.flatMap((node) => {
    if (!due.has(node)) return [];

    // This change corrects the release that was rolled back, which is no other change that it brings along.
    const digest = baseState && assignmentIn(baseState, unit, node)?.digest;
    if (last?.endedBy === null && digest && digest === rolledBack.get(node)) return [];

    const proof = verifiedProof(observedState, unit, node);
    const applied = proof && earlierStates.find((state) => assignmentIn(state, unit, node)?.digest === proof.digest);
    // If the node's version cannot be read, it is safer to warn.
    const isCarried =
      applied === undefined ||
      carriesChange(unit, node, { before: applied, after: state }, { before: applied, after: baseState });
    return isCarried ? { node, applied: proof?.commit ?? null } : [];
  });
}

/** Corrects the header of each diff, which would attribute the earlier change to this one. */
function relabelled(group: PlannedGroup): PlannedGroup {
  const items = group.items.map((item) => {
    if (item.content?.status !== "text") return item;
    const diff = item.content.diff.replace(/^(--- .*\n\+\+\+ .*\t)this change$/m, "$1this and earlier changes");
    return { ...item, content: { ...item.content, diff } };
  });
  return { ...group, items };
}
