import { EMPTY_HTML, type Html, html, rawHtml } from "./html.ts";
import { renderStateSymbol, type StateSymbol } from "./mark.ts";
import { formatCount } from "./words.ts";

/** The order in which marks are drawn. Later ones cover earlier ones. */
const DRAWN = ["seen", "none", "claimed", "waits", "silent", "you"] as const satisfies readonly StateSymbol[];

export interface Column {
  readonly name: string;
  readonly nodes: readonly string[];
  /** The column's width in pixels. */
  readonly width: number;
}

/**
 * Draws one unit's states across a class of nodes as a strip whose background means "applied". Nodes keep their
 * position in every row, so an outage shows as a vertical line. The counts of the `told` marks appear below.
 */
export function renderStateStrip(
  { nodes, width }: Column,
  marks: ReadonlyMap<string, StateSymbol>,
  countedMarks: readonly StateSymbol[],
): Html {
  const there = nodes.map((node) => marks.get(node));
  const counts = new Map<StateSymbol | undefined, number>();
  for (const which of there) counts.set(which, (counts.get(which) ?? 0) + 1);

  const absent = counts.get(undefined) ?? 0;
  if (absent === nodes.length) return html`<td>`;

  const paths = [undefined, ...DRAWN].flatMap((which) =>
    counts.has(which) ? rawHtml(`<path class=${which ?? "absent"} d="${runs(there, which)}"/>`) : [],
  );

  const words = countedMarks.flatMap((which) => {
    const count = counts.get(which);
    return count === undefined
      ? []
      : html`${renderStateSymbol(which)} <span class=${which}>${formatCount(count)}</span> `;
  });
  const svg = html`<svg width=${width} height=14 viewBox="0 0 ${nodes.length} 14" preserveAspectRatio=none aria-hidden=true>${paths}</svg>`;
  return html`<td>${svg}${words.length === 0 ? EMPTY_HTML : html`<div>${words}</div>`}`;
}

/** Builds an SVG path with one rectangle for each run of adjacent nodes that have the given mark. */
function runs(there: readonly (StateSymbol | undefined)[], which: StateSymbol | undefined): string {
  let path = "";
  for (let from = 0; from < there.length; from++) {
    if (there[from] !== which) continue;
    let to = from + 1;
    while (to < there.length && there[to] === which) to++;
    path += `M${from} 0h${to - from}v14h${from - to}z`;
    from = to - 1;
  }
  return path;
}
