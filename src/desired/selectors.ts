import type { Node } from "./desired-state.ts";
import { roleNamesOf } from "./roles/roles-of.ts";

/** The fields of a node that selectors can match. */
export type SelectableNode = Pick<
  Node,
  "name" | "aliases" | "class" | "labels" | "os" | "roles" | "profiles" | "groups"
>;

/**
 * Returns whether a selector matches a node. A selector is `all`, a name, an alias, or a `class:`, `role:`, `group:`,
 * `profile:` or `label:` term. `roles` holds the roles that exist.
 */
export function selectorMatchesNode(
  written: string,
  node: SelectableNode,
  roles: { has(name: string): boolean },
): boolean {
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
