import { addToGroup } from "../../kit/group-by.ts";
import { parseUnit } from "../../model/unit.ts";
import type { BlockersByNode } from "./blocked-units.ts";
import type { AwaitedUnit } from "./fleet-plan.ts";

/** Lists the other units among a unit's blockers. Each blocker starts with the unit or secret that is waited for. */
export function listAwaitedUnits(id: string, blockers: BlockersByNode): readonly AwaitedUnit[] {
  const waiting = new Map<string, string[]>();
  for (const [node, entries] of blockers)
    for (const unit of new Set(entries.flatMap((entry) => entry.split(/,? /, 1))))
      if (unit !== id && parseUnit(unit) !== undefined) addToGroup(waiting, unit, node);
  return [...waiting].map(([unit, nodes]) => ({ unit, nodes }));
}
