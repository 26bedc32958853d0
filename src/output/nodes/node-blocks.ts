import type { Paint } from "../text/colour.ts";

/** The output for one node in a run's result. */
export interface NodeBlock {
  readonly node: string;
  readonly class: string;
  /** The node's outcome, already coloured. */
  readonly outcome: string;
  readonly message: string;
  /** The number of items as text, such as `2 items`, or an empty string. */
  readonly count: string;
  readonly lines: readonly string[];
}

/** The maximum number of nodes with identical output that are printed separately instead of as a group. */
const APART = 3;
/** The maximum number of node names in a group's heading. */
const MAX_NAMES = 12;

/** Renders each node's block in order. Many nodes of one class with identical output share a single block. */
export function nodeBlockLines(blocks: readonly NodeBlock[], paint: Paint): readonly string[] {
  const groups = Map.groupBy(blocks, (block) => JSON.stringify({ ...block, node: "" }));
  const ofBlock = new Map([...groups.values()].flatMap((group) => group.map((block) => [block, group] as const)));
  return blocks.flatMap((block) => {
    const group = ofBlock.get(block) ?? [block];
    if (group.length <= APART) return [firstLine([block], paint), ...block.lines];
    return block === group[0] ? [firstLine(group, paint), ...block.lines] : [];
  });
}

function firstLine(group: readonly NodeBlock[], paint: Paint): string {
  const [block] = group;
  if (block === undefined) return "";

  const message = block.message === "" ? "" : ` · ${block.message}`;
  if (group.length === 1) {
    const count = block.count === "" ? "" : ` (${block.count})`;
    return `${paint.bold(block.node)}  ${block.outcome}${count}${message}`;
  }

  const names = group.slice(0, MAX_NAMES).map(({ node }) => node);
  const more = group.length > names.length ? ` and ${group.length - names.length} more` : "";
  const count = block.count === "" ? "" : ` · ${block.count} on each of ${group.length}`;
  return `${block.class} · ${paint.bold(names.join(" "))}${more}  ${block.outcome}${count}${message}`;
}
