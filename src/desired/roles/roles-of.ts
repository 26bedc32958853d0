import type { DesiredState, Node, Role } from "../desired-state.ts";

/** The name of the base role. If the role exists, every Linux node has it implicitly. */
export const BASE_ROLE = "host";

/** Returns the names of a node's roles, including the implicit base role. `known` holds the roles that exist. */
export function roleNamesOf(
  node: Pick<Node, "os" | "roles">,
  known: { has(name: string): boolean },
): readonly string[] {
  const based = node.os === "linux" && known.has(BASE_ROLE) && !node.roles.includes(BASE_ROLE);
  return based ? [BASE_ROLE, ...node.roles] : node.roles;
}

/**
 * Returns a node's roles in apply order: `host` first, then in the listed order, with each role after the roles that it
 * requires.
 */
export function rolesOf(node: Pick<Node, "os" | "roles">, { roles }: Pick<DesiredState, "roles">): readonly Role[] {
  const lists = ordered.get(roles) ?? new Map<string, readonly Role[]>();
  ordered.set(roles, lists);
  const names = roleNamesOf(node, roles);
  const key = names.join(" ");
  const list = lists.get(key) ?? inOrder(names, roles);
  lists.set(key, list);
  return list;
}

/** Caches the ordered roles by their names, because many nodes have the same list. */
const ordered = new WeakMap<DesiredState["roles"], Map<string, readonly Role[]>>();

function inOrder(names: readonly string[], roles: DesiredState["roles"]): readonly Role[] {
  const own = new Set(names);
  const found = new Map<string, Role>();
  const visiting = new Set<string>();

  const visit = (name: string): void => {
    const role = own.has(name) ? roles.get(name) : undefined;
    if (role === undefined || found.has(name) || visiting.has(name)) return;
    visiting.add(name);
    for (const required of role.requires) visit(required);
    found.set(name, role);
  };
  if (own.has(BASE_ROLE)) visit(BASE_ROLE);
  for (const name of own) visit(name);
  return [...found.values()];
}
