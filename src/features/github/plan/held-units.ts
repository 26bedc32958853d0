import { predecessorsOf } from "../../../plan/fleet/companions.ts";
import type { Unit } from "../../../units/contract.ts";

/**
 * Returns the units that wait with those which exceed their reviews. A change is released whole, so all of its units
 * wait if one does, and so does every unit that is ordered after a waiting one.
 */
export function findHeldUnits(
  causes: readonly string[],
  changes: readonly { readonly units: readonly string[] }[],
  units: readonly Unit[],
): ReadonlySet<string> {
  const held = new Set(causes);
  // The loop also reaches the units that it adds.
  for (const id of held) {
    for (const change of changes) if (change.units.includes(id)) for (const other of change.units) held.add(other);
    for (const unit of units) if (predecessorsOf(unit).includes(id)) held.add(unit.id);
  }
  return held;
}
