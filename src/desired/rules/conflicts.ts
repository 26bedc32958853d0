import type { Diagnostic } from "../../kit/diagnostic.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { abbreviateList } from "../../kit/text.ts";
import { resourceType } from "../../resources/index.ts";
import { writtenAttributesOf } from "../../resources/paths/omitted-attributes.ts";
import { withWrittenPreserve } from "../../resources/paths/preserved-attributes.ts";
import type { DraftEntry } from "../draft.ts";
import type { ExpandedRole } from "../expansion/expanded-role.ts";
import type { IndexedResource } from "../roles/read-resource.ts";
import type { ResourceView } from "./rule.ts";
import { diagnosticAtEntry, nodesByRole, type ResourceRule } from "./rule.ts";

interface Asset {
  readonly what: string;
  readonly role: DraftEntry<ExpandedRole>;
  readonly resource: IndexedResource;
}

/**
 * Checks that two roles of a node do not declare the same path, unit or package differently, and that no role declares
 * one twice. Nodes are examined only for declarations that differ.
 */
export const checkResourceConflicts: ResourceRule = (draft) => {
  const assets = draft.roles.flatMap((role) =>
    role.value.resources.flatMap((resource) => {
      const { spec } = resource.declared;
      return resourceType(spec.type)
        .assets(spec)
        .map((what): Asset => ({ what, role, resource }));
    }),
  );
  const disputed = [...Map.groupBy(assets, ({ what }) => what).values()].filter((group) => group.length > 1);
  return disputed.flatMap((group) => toCompare(group).flatMap(([first, second]) => conflict(first, second, draft)));
};

function conflict(first: Asset, second: Asset, draft: ResourceView): Diagnostic[] {
  if (first.role === second.role) return sameRole(first, second);

  const one = first.resource.declared.spec;
  const other = second.resource.declared.spec;
  if (one.type === other.type && resourceType(one.type).agrees?.(one, other) === true) return [];

  const nodesWith = nodesByRole(draft);
  const others = new Set(nodesWith.get(second.role.stem));
  const nodes = (nodesWith.get(first.role.stem) ?? []).filter((node) => others.has(node)).map(({ stem }) => stem);
  if (nodes.length === 0) return [];

  return [
    diagnosticAtEntry(second.role, ["resources", second.resource.index], {
      code: "conflicting-resources",
      message: `${second.what} is declared differently by the role ${first.role.stem} (${first.resource.declared.spec.id}), and ${abbreviateList(nodes)} ${nodes.length === 1 ? "has" : "have"} both roles`,
      hint: "Declare it in one role that the other requires, or the same in both.",
    }),
  ];
}

/** Reports a duplicate declaration within one role. `checkResourceIds` reports resources that share an id. */
function sameRole(first: Asset, second: Asset): Diagnostic[] {
  const { id } = first.resource.declared.spec;
  if (first.resource === second.resource || second.resource.declared.spec.id === id) return [];
  return [
    diagnosticAtEntry(second.role, ["resources", second.resource.index], {
      code: "conflicting-resources",
      message: `${second.what} is already declared by ${id} in this role`,
      hint: "Remove one of the two.",
    }),
  ];
}

/**
 * Returns a comparison key for a resource's desired state, ignoring its id, its triggers and the source of its content.
 */
function declaration({ declared: { spec, content } }: IndexedResource): string {
  return stableJson({
    ...withWrittenPreserve(spec),
    ...(writtenAttributesOf(spec) && { derived: undefined }),
    id: null,
    restarts: null,
    reloads: null,
    content: null,
    source: null,
    bytes: content?.sha256 ?? null,
  });
}

/**
 * Returns the pairs of assets that could conflict. Identical declarations are not paired, which avoids quadratic time
 * when hundreds of roles declare the same resource.
 */
function toCompare(group: readonly Asset[]): readonly (readonly [Asset, Asset])[] {
  const alike = [...Map.groupBy(group, ({ role }) => role.stem).values()];
  const within = alike.flatMap(([first, ...later]) =>
    first === undefined ? [] : later.map((second) => [first, second] as const),
  );

  const firsts = alike.flatMap(([first]) => first ?? []);
  const texts = new Map(firsts.map((asset) => [asset, declaration(asset.resource)]));
  if (new Set(texts.values()).size === 1) return within;

  const differing = pairs(firsts).filter(([one, other]) => texts.get(one) !== texts.get(other));
  return [...within, ...differing];
}

function pairs<Item>(items: readonly Item[]): [Item, Item][] {
  return items.flatMap((first, index) => items.slice(index + 1).map((second): [Item, Item] => [first, second]));
}
