import { adviceKey } from "../../model/combine-advice.ts";
import type { Advice } from "../../model/next-step.ts";

/** A status message about one node. */
export interface NodeMessage {
  readonly node: string;
  /** The reason code. Messages with different codes are never grouped. */
  readonly kind: string;
  readonly since: string | null;
  readonly what: string;
  readonly advice: Advice;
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
  /** The advice for the first node. */
  readonly advice: Advice;
}

/**
 * Groups up to this size stay separate if their messages name the node, so that their commands can be pasted unchanged.
 */
const APART = 3;

/**
 * Groups nodes whose messages differ only in the node's name, which is replaced with `NODE`. With `joinsCommands`, advice
 * that names the node does not keep a small group apart.
 */
export function groupNodeMessages(words: readonly NodeMessage[], joinsCommands = false): readonly NodeGroupMessage[] {
  const all = words.map((one, place) => ({
    one,
    place,
    what: nameless(one.what, one),
    key: adviceKey(one.advice, one.node),
  }));

  const alike = Map.groupBy(all, ({ one, what, key }) => JSON.stringify([one.kind, what, key]));
  const groups = [...alike.values()].flatMap((group) => {
    const [first] = group as [(typeof group)[number], ...typeof group];
    const { what, key } = first;
    const isNamed = what !== first.one.what || (!joinsCommands && key !== JSON.stringify(first.one.advice));
    if (group.length === 1 || (isNamed && group.length <= APART))
      return group.map(({ one, place }) => ({ place, words: { ...one, nodes: [one.node], andLater: false } }));

    const moments = new Set(group.map(({ one }) => one.since));
    const since = [...moments].reduce((moment, next) =>
      moment === null || (next !== null && next < moment) ? next : moment,
    );

    const nodes = group.map(({ one }) => one.node).sort();
    const { advice } = (group.find(({ one }) => one.node === nodes[0]) ?? first).one;
    return [
      { place: first.place, words: { nodes, kind: first.one.kind, since, andLater: moments.size > 1, what, advice } },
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
