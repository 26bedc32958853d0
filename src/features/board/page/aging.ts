import { AGING_KEYS, AGING_KINDS, type AgingKey, readAgingLists } from "../../../model/aging/aging-facts.ts";
import { type AgingLine, agingLines } from "../../../output/text/aging-lines.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageView } from "./page-view.ts";
import { formatCount } from "./words.ts";

const MAX_ROWS = 60;

/** Renders a section for each kind of aging fact, with the overdue ones first. */
export function agingSections({ board }: PageView): readonly Html[] {
  const lines = board.units
    .flatMap((unit) => agingLines(readAgingLists(unit)))
    .sort((a, b) => Number(b.overdue) - Number(a.overdue));
  return AGING_KEYS.map((key) =>
    agingSection(
      key,
      lines.filter(({ kind }) => kind === key),
    ),
  );
}

function agingSection(key: AgingKey, lines: readonly AgingLine[]): Html {
  if (lines.length === 0) return EMPTY_HTML;

  const rows = lines
    .slice(0, MAX_ROWS)
    .map(({ overdue, text }) => (overdue ? html`<p class=you>${text}</p>` : html`<p>${text}</p>`));
  const more =
    lines.length > MAX_ROWS
      ? html`<p>and ${formatCount(lines.length - MAX_ROWS)} more: <code class=cmd>rollcall board --json</code></p>`
      : EMPTY_HTML;

  return html`<section id=${key}><h2>${AGING_KINDS[key].title}</h2>${rows}${more}</section>
`;
}
