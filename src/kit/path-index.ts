import { addToGroup } from "./add-to-group.ts";

/** Returns the items whose path is a given directory or lies below it, in their original order. */
export type PathIndex<Item> = (directory: string) => readonly Item[];

/** Indexes items by path. Searching the list instead would take quadratic time for a tree with many directories. */
export function indexByPath<Item>(items: Iterable<Item>, pathOf: (item: Item) => string | null): PathIndex<Item> {
  const within = new Map<string, Item[]>();
  for (const item of items) {
    const path = pathOf(item);
    if (path === null) continue;
    for (let end = path.indexOf("/"); end !== -1; end = path.indexOf("/", end + 1))
      addToGroup(within, path.slice(0, end), item);
    addToGroup(within, path, item);
  }
  return (directory) => within.get(directory) ?? [];
}
