import { assetsOf } from "../../resources/assets.ts";
import type { Unit } from "../../units/contract.ts";
import { declarationOf } from "../../units/index.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { isNamedByOperator, markerOf, type PlanContext } from "../fleet/plan-context.ts";

/**
 * Returns the upgrade whose rollback failed on a node, if this role declares its service. Applying the role would start
 * the old program on data that the upgrade may have changed, so it waits unless an operator names it.
 */
export function findDamagingUpgrade(unit: Unit, node: string, context: PlanContext): string | null {
  const upgrade = context.brokenBy.get(node);
  if (upgrade === undefined || isParcel(unit) || isNamedByOperator(unit, context)) return null;
  // A rebuilt machine has none of that data.
  if (markerOf(upgrade, node, context)?.machine_id !== context.seen.get(node)?.machine) return null;
  const assetsOfUnit = (id: string): readonly string[] =>
    declarationOf(id, context.state)?.resources.flatMap(assetsOf) ?? [];
  const upgraded = new Set(assetsOfUnit(upgrade));
  return assetsOfUnit(unit.id).some((asset) => upgraded.has(asset)) ? upgrade : null;
}
