import { anonymize } from "../../../kit/anonymize.ts";
import { cached } from "../../../kit/cached.ts";
import { compareText } from "../../../kit/compare-text.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { PlannedGroup, PlannedItem } from "../../../model/document/plan-document.ts";
import type { Unit } from "../../../units/contract.ts";

/** What a unit does to one node. */
export interface NodeItems {
  readonly node: string;
  readonly class: string;
  readonly items: readonly PlannedItem[];
}

/** Groups the targets among `shown` on which a unit changes anything. */
export function groupsOf(
  { unit }: { readonly unit: Unit },
  shown: ReadonlySet<string>,
  itemsOf: ReadonlyMap<string, readonly PlannedItem[]>,
): PlannedGroup[] {
  const changed = unit.targets.flatMap((target) => {
    const items = itemsOf.get(target.node) ?? [];
    return shown.has(target.node) && items.length > 0 ? { node: target.node, class: target.class, items } : [];
  });
  return groupNodes(changed);
}

/** Groups nodes of the same class that have identical items, largest group first. */
export function groupNodes(nodes: readonly NodeItems[]): PlannedGroup[] {
  const firsts = new Map<string, readonly PlannedItem[]>();
  const alike = Map.groupBy(nodes, (node) => `${digestOf(node.items)} ${node.class}`);

  const groups = [...alike.values()].flatMap((those) =>
    those.slice(0, 1).map(
      (first): PlannedGroup => ({
        same: digestOf(first.items),
        class: first.class,
        nodes: those.map(({ node }) => node).sort(),
        items: [...cached(firsts, digestOf(first.items), () => first.items)],
      }),
    ),
  );
  return groups.sort((a, b) => b.nodes.length - a.nodes.length || compareText(a.nodes[0] ?? "", b.nodes[0] ?? ""));
}

/** Nodes of one kind share their list of items, so each list is hashed once. */
const digests = new WeakMap<readonly PlannedItem[], string>();

function digestOf(items: readonly PlannedItem[]): string {
  return cached(digests, items, () => sha256Hex(stableJson(items.map(comparable))));
}

/** Normalizes an item, so that items differing only by their node's name or address compare as equal. */
export function comparable({ example, ...item }: PlannedItem): Omit<PlannedItem, "content"> & { content: unknown } {
  if (example === undefined) return item;
  const lines = JSON.stringify(item.content, (_, value: unknown) =>
    typeof value === "string" ? anonymize(value, example) : value,
  );
  return { ...item, params: { ...item.params, sha256: null, size: null }, content: lines };
}
