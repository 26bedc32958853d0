import type { PlannedItem } from "../../../model/document/plan-document.ts";
import type { Unit } from "../../../units/contract.ts";
import type { PredictedRepair } from "../document/planned-unit.ts";

/** The restoration of an earlier version on one node, while the newest version waits. */
export interface NodeRepair {
  readonly unit: Unit;
  readonly items: readonly PlannedItem[];
  /** The digest of the restored version for this node. */
  readonly digest: string | undefined;
}

/** Finds the repair of a node among those of one unit. A refused repair does not count. */
export function findNodeRepair(repairs: readonly PredictedRepair[] | undefined, node: string): NodeRepair | undefined {
  const repair = repairs?.find(({ items, refusal }) => refusal === undefined && items.has(node));
  if (repair === undefined) return undefined;

  const { unit, items } = repair;
  return { unit, items: items.get(node) ?? [], digest: unit.targets.find((target) => target.node === node)?.digest };
}
