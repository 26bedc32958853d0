import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import { findResource } from "./kept-writes.ts";
import { adoptsManualChange, isDueOnlyFor, renderedFor } from "./manual-change.ts";

/** Returns true if the fleet declares exactly what a drift item found on the node. */
export function isAdoptedBy(state: DesiredState, node: Node, item: RecordedItem): boolean {
  const resource = findResource(state, node.name, item);
  return resource !== undefined && adoptsManualChange(renderedFor(node, resource), item);
}

/** Returns true if the fleet adopts all of these differences, not counting the restarts that their repair would cause. */
export function adoptsAllDrift(state: DesiredState, node: Node, drift: readonly RecordedItem[]): boolean {
  const adopted = new Set(drift.filter((item) => isAdoptedBy(state, node, item)));
  const ids = [...adopted].map(({ resource }) => resource.id);
  return adopted.size > 0 && drift.every((item) => adopted.has(item) || isDueOnlyFor(item, ids));
}
