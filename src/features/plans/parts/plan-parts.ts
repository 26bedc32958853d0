import type { DesiredState } from "../../../desired/desired-state.ts";
import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import type { PlannedUnit, PlannedWork } from "../../../model/document/plan-document.ts";
import { PLAN_PARTS, type PlanPart } from "../../../model/document/plan-statement.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { FleetPlan } from "../../../plan/fleet/fleet-plan.ts";
import { downStatus } from "../../../plan/status/down-verdict.ts";
import type { Availability } from "../../../plan/waves/availability.ts";
import { nodeIn } from "../../../units/assignment-in.ts";
import type { Unit } from "../../../units/contract.ts";
import { withDrainItems } from "../document/drain-items.ts";
import { groupNodes } from "../document/item-groups.ts";
import type { UnitContext } from "../document/planned-unit.ts";
import { describeNextAction } from "../overview/plan-words.ts";
import { findNodeRepair } from "./node-repair.ts";
import { changesNode } from "./performed-work.ts";
import { NO_WORK, type Placement, placeWork } from "./place-work.ts";
import type { PredictedChange } from "./predict-change.ts";
import type { Timings } from "./timings.ts";

export interface PartSource extends Pick<UnitContext, "items" | "repairs"> {
  readonly plan: FleetPlan;
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly now: Date;
  readonly availability: Availability;
  readonly predicted: PredictedChange;
}

/** Splits the work of a plan into its parts. The result is ordered by part, and then as the units run. */
export function planParts(units: readonly PlannedUnit[], source: PartSource): PlannedWork[] {
  const planned = new Map(units.map((unit) => [unit.unit, unit]));
  const declared = new Map(source.plan.units.map(({ unit }) => [unit.id, unit]));

  // A change needs no unit in the plan if the nodes already have it, or are marked down.
  const { change, timings } = source.predicted;
  const awaitingReturn = [...timings.keys()].filter((unit) => listDownTargets(unit, timings).length > 0);
  const ids = new Set([...planned.keys(), ...(change?.targets.keys() ?? []), ...awaitingReturn]);
  const works = [...ids].flatMap((id) => unitWorks({ id, planned: planned.get(id), unit: declared.get(id) }, source));
  return PLAN_PARTS.flatMap((part) => works.filter((work) => work.part === part));
}

function listDownTargets(unit: string, timings: Timings): readonly string[] {
  return [...(timings.get(unit) ?? [])].flatMap(([node, timing]) => (timing === "down" ? node : []));
}

interface SplitUnit {
  readonly id: string;
  readonly planned: PlannedUnit | undefined;
  readonly unit: Unit | undefined;
}

function unitWorks({ id, planned, unit }: SplitUnit, source: PartSource): readonly PlannedWork[] {
  const { predicted, state, availability } = source;
  const { timings, change } = predicted;
  const pending = planned === undefined ? listDownTargets(id, timings) : (timings.get(id)?.keys() ?? []);
  const nodes = new Set([...pending, ...(change?.targets.get(id) ?? [])]);
  const leaving = new Set(unit?.targets.flatMap(({ node, action }) => (action === "release" ? node : [])));
  const describeWait = createWaitDescriber(planned, source);

  const placed = [...nodes].flatMap((node) => {
    const repair = findNodeRepair(source.repairs.get(id), node);
    const whole = source.items.get(id)?.get(node) ?? NO_WORK;
    return placeWork({ unit: id, node, whole, repair }, predicted).map((placement) => {
      const { part, when, items, isCombined } = placement;
      // A run drains a node only once it has found something to change there, or to give up.
      const isVisited = when !== "in-place" && (items.some(changesNode) || (leaving.has(node) && items.length > 0));
      const drainer = isVisited ? (placement.isRepair ? repair?.unit : unit) : undefined;
      const drains = drainer === undefined ? [] : availability.drained(drainer, node).map(({ name }) => name);
      const waits = describeWait(node, placement);
      const key = JSON.stringify([part, when, isCombined, waits, drainer?.digest, drains, leaving.has(node)]);
      return { ...placement, node, class: nodeIn(state, node)?.class ?? "", drainer, waits, key };
    });
  });

  return [...Map.groupBy(placed, ({ key }) => key).values()].flatMap((those) =>
    those.slice(0, 1).flatMap(({ part, when, waits, isCombined, drainer }) =>
      groupNodes(those).map(
        (group): PlannedWork => ({
          part,
          unit: id,
          when,
          ...(waits !== null && { waits }),
          ...(isCombined && { combined: true }),
          ...(drainer === undefined ? group : withDrainItems(group, drainer, availability)),
        }),
      ),
    ),
  );
}

/** Returns a function that says what a node waits for, or null if the course of the rollout says that. */
function createWaitDescriber(
  planned: PlannedUnit | undefined,
  source: PartSource,
): (node: string, placement: Placement) => string | null {
  const pending = new Map(planned?.pending.map((target) => [target.node, target]));
  const stages = new Map(planned?.stages?.flatMap((stage) => stage.nodes.map((node) => [node, stage])));

  return (node, { part, when }) => {
    const stage = stages.get(node);
    if (when === "down") return describeDownMark(node, source) + describeGate(stage, part);
    if (when === "later") return part === "not-now" && stage !== undefined ? `${stage.name} ${stage.detail}` : null;
    if (when !== "held" || planned === undefined) return null;

    if (planned.held !== undefined) return "held by a rollback";
    if (part === "not-now" && planned.next.state === "failed") return "its rollout has failed";
    if (planned.next.kind !== "start") return describeNextAction(planned);
    const target = pending.get(node);
    if (target === undefined) return "held until someone accepts a direct push that no plan has shown";
    return [target.reason, target.detail].filter((text) => text !== "").join(", ");
  };
}

function describeDownMark(node: string, { state, observedState, now }: PartSource): string {
  const mark = nodeIn(state, node)?.down ?? null;
  const status = downStatus(mark, observedState.heartbeats.get(node), now);
  const until = status.standing === "down" ? ` until ${formatTimestamp(status.until).slice(0, 10)}` : "";
  return `marked down${until} (${mark?.reason})`;
}

function describeGate(stage: NonNullable<PlannedUnit["stages"]>[number] | undefined, part: PlanPart): string {
  const isGated = stage?.approval === true || stage?.state === "approval";
  return isGated && part !== "not-now" ? `, and ${stage.name} needs a promotion` : "";
}
