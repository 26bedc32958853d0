import type { Node } from "./desired-state.ts";

type Named = Pick<Node, "name" | "aliases">;

/** Maps a renamed node's current name to its former name, which `node rename` keeps as an alias. */
export type FormerNames = ReadonlyMap<string, string>;

export function formerNames(nodes: readonly Named[], isKnown: (name: string) => boolean): FormerNames {
  const renamed = nodes.flatMap(({ name, aliases }) => {
    const former = isKnown(name) ? undefined : aliases.find(isKnown);
    return former === undefined ? [] : [[name, former] as const];
  });
  return new Map(renamed);
}

/** Maps each former name (alias) of a node to the node's current name. */
export function currentNamesByAlias(nodes: Iterable<Named>): ReadonlyMap<string, string> {
  return new Map([...nodes].flatMap(({ name, aliases }) => aliases.map((alias) => [alias, name] as const)));
}
