import { formatNodeNames } from "../../../output/text/node-names.ts";
import { type StackRow, stackRows } from "../stack-rows.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageView } from "./page-view.ts";
import { formatCount, renderTime } from "./words.ts";

const MAX_ROWS = 300;

/** Renders a row for each stack. Its cells name themselves, because a phone shows no column headings. */
export function stacksSection({ board }: PageView): Html {
  const stacks = board.units.flatMap((unit) => stackRows(unit).map((row) => ({ ...row, unit: unit.unit })));
  if (stacks.length === 0) return EMPTY_HTML;

  const rows = stacks.slice(0, MAX_ROWS).map((row) => {
    const read = row.readAt === null ? EMPTY_HTML : html`read ${renderTime(row.readAt)}`;
    return html`<tr class=f><th scope=row><a href="#${row.unit}">${row.name}</a><td>${formatNodeNames(row.nodes)}<td>${row.images}<td>${backupCell(row)}<td class=dim>${read}
`;
  });
  const more = stacks.length > MAX_ROWS ? html`<p>and ${formatCount(stacks.length - MAX_ROWS)} more</p>` : EMPTY_HTML;
  return html`<section id=stacks><h2>Stacks</h2><div class=scroll tabindex=0 role=region aria-label=Stacks><table class=list><thead><tr><th scope=col>stack<th scope=col>nodes<th scope=col>images<th scope=col>last backup<th scope=col>as of</thead><tbody>${rows}</tbody></table></div>${more}<p>What runs right now: <code class=cmd>rollcall ps</code></p></section>
`;
}

function backupCell({ backedUpAt, backupNote }: StackRow): Html {
  if (backupNote === "external") return html`external backup`;
  if (backedUpAt === null) return backupNote === "" ? EMPTY_HTML : html`<span class=you>no backup</span>`;

  const note = backupNote === "" ? EMPTY_HTML : html`, <span class=you>now ${backupNote}</span>`;
  return html`backed up ${renderTime(backedUpAt)}${note}`;
}
