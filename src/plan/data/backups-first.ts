import { followedBackupsOf } from "../../units/unit-predicates.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";

/**
 * Moves the roles with data behind the backups that are due, whose repository is asked before a first start. A backup itself
 * keeps its place, because it may need an earlier role without saying so.
 */
export function withBackupsFirst(plans: readonly UnitPlan[]): readonly UnitPlan[] {
  const placeIfDue = (id: string): number =>
    plans.findIndex(({ unit, next, repairs }) => unit.id === id && (next.kind === "start" || repairs.length > 0));

  const placed = plans.map((plan, index) => {
    // Half a place puts a role between its backup and the next unit.
    const behindBackups = followedBackupsOf(plan.unit).map((id) => placeIfDue(id) + 0.5);
    return { plan, place: Math.max(index, ...behindBackups) };
  });
  return placed.sort((a, b) => a.place - b.place).map(({ plan }) => plan);
}
