import { groupBy } from "../../kit/group-by.ts";

/** A status message about one node. */
export interface NodeMessage {
  readonly node: string;
  /** The reason code. Messages with different codes are never grouped. */
  readonly kind: string;
  readonly since: string | null;
  readonly what: string;
  readonly hint: string;
}

export interface NodeGroupMessage {
  /** The names of the nodes in the group, sorted. */
  readonly nodes: readonly string[];
  readonly kind: string;
  /** The earliest `since` in the group, or null if it is unknown. */
  readonly since: string | null;
  /** True if some nodes in the group have a later `since`. */
  readonly andLater: boolean;
  readonly what: string;
  readonly hint: string;
}

/**
 * Groups up to this size stay separate if their messages name the node, so that their commands can be pasted unchanged.
 */
const APART = 3;

/** Groups nodes whose messages differ only in the node's name, which is replaced with `NODE`. */
export function groupNodeMessages(words: readonly NodeMessage[]): readonly NodeGroupMessage[] {
  const all = words.map((one, place) => ({ one, place, what: nameless(one.what, one), hint: nameless(one.hint, one) }));
  const alike = groupBy(all, ({ one, what, hint }) => JSON.stringify([one.kind, what, hint]));
  const groups = [...alike.values()].flatMap((group) => {
    const [first] = group as [(typeof group)[number], ...typeof group];
    const { what, hint } = first;
    const isNamed = what !== first.one.what || hint !== first.one.hint;
    if (group.length === 1 || (isNamed && group.length <= APART))
      return group.map(({ one, place }) => ({ place, words: { ...one, nodes: [one.node], andLater: false } }));
    const moments = new Set(group.map(({ one }) => one.since));
    const since = [...moments].reduce((one, next) => (one === null || (next !== null && next < one) ? next : one));
    const nodes = group.map(({ one }) => one.node).sort();
    return [
      { place: first.place, words: { nodes, kind: first.one.kind, since, andLater: moments.size > 1, what, hint } },
    ];
  });
  return groups.sort((a, b) => a.place - b.place).map((group) => group.words);
}

function nameless(text: string, { node }: NodeMessage): string {
  if (!text.includes(node)) return text;
  return text
    .split(/([\s"',;:()]+)/)
    .map((word) => (word === node ? "NODE" : word))
    .join("");
}
