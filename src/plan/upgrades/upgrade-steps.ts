import type { RecordedItem } from "../../observed/recorded-items.ts";
import type { Unit, UnitTarget, UpgradeUnit } from "../../units/contract.ts";
import { isUpgradeStep } from "../../units/unit-predicates.ts";
import type { FleetPlan } from "../fleet/fleet-plan.ts";
import { markerOf, type PlanContext } from "../fleet/plan-context.ts";
import type { ProofStatus } from "../status/proof-status.ts";
import { visitKey } from "../waves/purpose.ts";

/** Corrects the status of an upgrade on a node for the other upgrades on its path. */
export function proofOnPath(
  unit: UpgradeUnit,
  target: UnitTarget,
  status: ProofStatus,
  context: PlanContext,
): ProofStatus {
  const marker = markerOf(unit.id, target.node, context);
  if (target.isPassed && marker?.proved) return { kind: "valid", marker, proof: marker.proved, lastRead: marker.at };
  if (status.kind === "valid" && unit.isStep && target.action === "converge")
    return { kind: "elsewhere", why: "it was applied there before the version went back", isUnread: false };
  if (status.kind !== "overtaken") return status;

  const known = context.seen.get(target.node)?.machine ?? null;
  const isByEarlier = unit.earlierUpgrades.includes(status.by.unit);
  if (!isByEarlier && status.by.machine_id === known) return status;

  return status.marker.machine_id === known
    ? { kind: "none" }
    : { kind: "other-machine", marker: status.marker, known };
}

/**
 * Returns the upgrades that a node must get before this one. A plan counts those that are `coming` as done, but a run
 * waits until they are verified.
 */
export function awaitedSteps({ node, after = [] }: UnitTarget, coming: ReadonlySet<string>): readonly string[] {
  return after.filter((unit) => !coming.has(visitKey(unit, node)));
}

/** Returns the steps that a plan shows, for use as `PlanOptions.knownSteps`. */
export function knownSteps({ units }: FleetPlan): ReadonlySet<string> {
  const steps = units.filter(({ unit }) => isUpgradeStep(unit));
  return new Set(
    steps.flatMap(({ unit }) =>
      unit.targets.flatMap(({ node, isPassed }) => (isPassed ? [] : visitKey(unit.id, node))),
    ),
  );
}

/** A step that comes up during a run is left to the next one, whose plan can show it. */
export function isUnforeseenStep(unit: Unit, node: string, { options }: PlanContext): boolean {
  return isUpgradeStep(unit) && options.knownSteps?.has(visitKey(unit.id, node)) === false;
}

/** Returns whether `drift.heal` covers this drift from an upgrade. Anything but an edited config needs an `apply`. */
export function isHealable({ kind }: Unit, drift: readonly RecordedItem[], context: PlanContext): boolean {
  const isConfig = ({ action_to_apply: { verb, params } }: RecordedItem): boolean =>
    verb === "write" || (Array.isArray(params?.reasons) && params.reasons.join() === "config");
  return kind === "upgrade" && context.state.fleet.drift.heal && drift.every(isConfig);
}
