import type { DesiredState } from "../../../desired/desired-state.ts";
import type { PlannedUnit, PlannedWork } from "../../../model/document/plan-document.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { changedUnits, unitDigestsOf } from "../../../plan/fleet/changed-units.ts";
import type { UnitStage } from "../../../plan/fleet/fleet-plan.ts";
import { rollbacksByUnit } from "../../../plan/rollback/rollback-log.ts";
import { carriesChange, isLive, stagesWaitingAt, verifiedProof } from "../../../plan/stages/carried-change.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { findNodeRepair } from "../parts/node-repair.ts";
import type { PredictedChange } from "../parts/predict-change.ts";
import { changedLinesOf } from "./diff-lines.ts";
import type { UnitContext } from "./planned-unit.ts";

interface OriginSource extends Pick<UnitContext, "repairs"> {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly earlierStates?: readonly DesiredState[];
  readonly observedState: ObservedState;
  readonly now: Date;
  readonly predicted: PredictedChange;
}

/** Marks the units that this change does not touch, and those that would release an earlier change with it. */
export function withOrigins(units: readonly PlannedUnit[], source: OriginSource): PlannedUnit[] {
  const { state, baseState, observedState, now, predicted } = source;
  if (baseState === null || units.length === 0) return [...units];

  const own = new Set(changedUnits(unitDigestsOf(baseState), unitDigestsOf(state)));
  const isStaged = predicted.tip !== null && units.some(({ unit, stages }) => own.has(unit) && stages !== undefined);
  const waiting = isStaged ? stagesWaitingAt(baseState, observedState, now) : null;
  return units.map((planned): PlannedUnit => {
    if (!own.has(planned.unit)) return { ...planned, unrelated: true };

    const isPromoted = planned.held === undefined && predicted.change?.promotes(planned.unit) === true;
    const stage = isPromoted ? waiting?.get(planned.unit) : undefined;
    const nodes = stage === undefined ? [] : nodesLackingEarlierChange(planned, stage, source);
    if (stage === undefined || nodes.length === 0) return planned;

    const failed = listFailedNodes(planned, baseState, observedState);
    return { ...planned, carries: { stage: stage.name, nodes, ...(failed.length > 0 && { failed_on: failed }) } };
  });
}

/** Lists the nodes on which main's version of a unit has failed. */
function listFailedNodes({ unit, targets }: PlannedUnit, tip: DesiredState, { states }: ObservedState): string[] {
  const hasFailed = (node: string): boolean => {
    const marker = states.get(node)?.markers.find((candidate) => candidate.unit === unit);
    return marker?.result === "differs" && marker.digest === assignmentIn(tip, unit, node)?.digest;
  };
  return targets.map(({ node }) => node).filter(hasFailed);
}

/** Adds the lines that the change itself adds or removes to a unit that a rollback holds. */
export function withOwnLines(unit: PlannedUnit, parts: readonly PlannedWork[]): PlannedUnit {
  if (unit.held === undefined) return unit;

  const linesOf = (groups: PlannedUnit["groups"]): readonly { resource: string; line: string }[] =>
    groups
      .flatMap(({ items }) => items)
      .flatMap(({ resource, content }) =>
        content?.status === "text" ? changedLinesOf(content.diff).map((line) => ({ resource, line })) : [],
      );
  const proposed = parts.filter((work) => work.unit === unit.unit && work.part === "this-change" && !unit.unrelated);
  const own = new Set(linesOf(proposed).map((line) => JSON.stringify(line)));
  const shown = linesOf(unit.groups).filter((line) => own.has(JSON.stringify(line)));

  const lines = [...Map.groupBy(shown, ({ resource }) => resource)].map(([resource, those]) => ({
    resource,
    lines: [...new Set(those.map(({ line }) => line))],
  }));
  return { ...unit, held: { ...unit.held, own_lines: lines } };
}

function nodesLackingEarlierChange(
  { unit, stages = [] }: PlannedUnit,
  stage: UnitStage,
  { state, baseState, earlierStates = [], observedState, now, repairs, predicted }: OriginSource,
): NonNullable<PlannedUnit["carries"]>["nodes"] {
  const due = new Set(stages.flatMap(({ nodes }) => nodes));
  const [last] = rollbacksByUnit(observedState).get(unit) ?? [];
  const rolledBack = new Map(last?.request.pins.map(({ node, from }) => [node, from?.digest]));
  return stage.nodes.flatMap((node) => {
    if (!due.has(node) || !isLive(node, state, observedState, now)) return [];

    // The node gets main's version without a promotion.
    const repair = findNodeRepair(repairs.get(unit), node);
    if (predicted.change?.isTipVersion(unit, node, repair?.digest)) return [];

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
