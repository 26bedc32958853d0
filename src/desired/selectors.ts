import type { Node } from "./desired-state.ts";
import { roleNamesOf } from "./roles/roles-of.ts";

/** What a selector looks at. */
export type Selectable = Pick<Node, "name" | "aliases" | "class" | "labels" | "os" | "roles" | "profiles" | "groups">;

/**
 * Whether `all`, a name or alias, `class:NAME`, `role:NAME`, `profile:NAME` or `label:KEY=VALUE` stands for a node: in a parcel's `targets:` and a
 * resource's `only:`. `roles`: those that exist.
 */
export function selects(written: string, node: Selectable, roles: { has(name: string): boolean }): boolean {
  if (written === "all") return true;
  const [, kind, value = ""] = /^([a-z]+):(.*)$/.exec(written) ?? [];
  if (kind === undefined) return node.name === written || node.aliases.includes(written);
  if (kind === "class") return node.class === value;
  if (kind === "role") return roleNamesOf(node, roles).includes(value);
  if (kind === "group") return node.groups.includes(value);
  if (kind === "profile") return node.profiles.includes(value);
  const at = value.indexOf("=");
  const key = value.slice(0, at);
  return kind === "label" && at > 0 && Object.hasOwn(node.labels, key) && node.labels[key] === value.slice(at + 1);
}

/** Whether a role that has this resource asks this node for it. */
export function isAskedOf(
  { only }: { readonly only?: readonly string[] },
  node: Selectable,
  roles: { has(name: string): boolean },
): boolean {
  return only === undefined || only.some((selector) => selects(selector, node, roles));
}
