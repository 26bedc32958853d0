import { rolloutId } from "../../model/unit.ts";
import type { Unit } from "../../units/contract.ts";
import { isReturningRole } from "../../units/unit-predicates.ts";
import { plainDueTarget } from "../fleet/due-targets.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import { formWavesByStage, type WaveFleet } from "./form-waves.ts";

/** Plans the waves that restore a deployed version on these nodes. They continue the rollout of that version. */
export function planRepair(
  unit: Unit,
  names: ReadonlySet<string>,
  { firstInstalls = [] }: Pick<UnitPlan, "firstInstalls">,
  fleet: WaveFleet,
): Pick<UnitPlan, "unit" | "next" | "rollout" | "proved" | "asked"> {
  const targets = unit.targets.filter(({ node }) => names.has(node));
  const rollout = fleet.holds.rollouts.get(unit.id)?.find(({ id }) => id === rolloutId(unit.id, unit.digest)) ?? null;
  const due = targets.map((target) => ({ ...plainDueTarget(target, "heal"), isOwn: true }));
  const request = {
    purpose: isReturningRole(unit) ? "role-rollback" : "repair",
    trigger: "reconcile",
    unit,
    rollout,
    due,
    proved: targets,
    firstInstalls,
  } as const;
  return { unit, next: formWavesByStage(request, fleet), rollout, proved: targets, asked: null };
}
