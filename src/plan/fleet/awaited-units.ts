import { addToGroup } from "../../kit/add-to-group.ts";
import type { BlockersByNode } from "./blocked-units.ts";
import { blockerNames } from "./blocker.ts";
import type { AwaitedUnit } from "./fleet-plan.ts";

/** Lists the other units among a unit's blockers. */
export function listAwaitedUnits(id: string, blockers: BlockersByNode): readonly AwaitedUnit[] {
  const waiting = new Map<string, string[]>();
  for (const [node, entries] of blockers)
    for (const unit of new Set(blockerNames(entries, "unit", "unit-elsewhere")))
      if (unit !== id) addToGroup(waiting, unit, node);
  return [...waiting].map(([unit, nodes]) => ({ unit, nodes }));
}
