import type { NodeGroup } from "./schema/group.ts";
import type { NodeFile } from "./schema/node.ts";
import { selectorMatchesNode } from "./selectors.ts";

interface Named<File> {
  readonly stem: string;
  readonly value: File;
}

/** Returns a node with the roles and facts of its groups merged in. Variables are resolved later, layer by layer. */
export function withGroups<Member extends Named<NodeFile>>(
  node: Member,
  groups: readonly Named<NodeGroup>[],
  roles: ReadonlySet<string>,
): Member {
  const fits = (selector: string): boolean => selectorMatchesNode(selector, node.value, roles);
  const own = groups.filter(
    ({ value }) =>
      value.nodes.some((name) => name !== "all" && fits(name)) || (value.match.length > 0 && value.match.every(fits)),
  );
  if (own.length === 0) return node;

  own.sort((a, b) => a.value.priority - b.value.priority);
  const given = own
    .flatMap(({ value }) => value.roles)
    .filter((role) => roles.has(role) && !node.value.roles.includes(role));

  const value = {
    ...node.value,
    groups: own.map(({ stem }) => stem),
    // The node's own roles keep their positions, which diagnostics refer to.
    roles: [...node.value.roles, ...new Set(given)],
    facts: Object.assign({}, ...own.map((group) => group.value.facts), node.value.facts),
  };
  return { ...node, value };
}
