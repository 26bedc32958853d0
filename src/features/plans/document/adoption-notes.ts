import type { DesiredState } from "../../../desired/desired-state.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { itemName } from "../../../model/node/resource-name.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { unitOfItem } from "../../../observed/recorded-items.ts";
import { isAdoptedBy } from "../../../plan/keep/adopted-drift.ts";

/** Says which manual changes a unit's new version declares exactly, because the plan has no item for them. */
export function adoptionNotes(
  unit: string,
  state: DesiredState,
  { reports, states }: ObservedState,
): readonly string[] {
  const adopted = new Map<string, string[]>();
  for (const node of state.nodes) {
    const report = reports.get(node.name);
    const items = report?.items.filter((item) => unitOfItem(item) === unit) ?? [];
    const marker = states.get(node.name)?.markers.find((candidate) => candidate.unit === unit);
    // A difference from any other version than the applied one is no manual change.
    if (items.length === 0 || marker?.result !== "converged" || marker.digest !== report?.digests[unit]) continue;
    for (const item of items) if (isAdoptedBy(state, node, item)) addToGroup(adopted, itemName(item), node.name);
  }

  return [...adopted].map(
    ([name, nodes]) => `adopts the manual change of ${name} on ${abbreviateList(nodes)}, where it changes nothing`,
  );
}
