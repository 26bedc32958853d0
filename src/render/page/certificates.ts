import { certificateLines } from "../text/certificate-expiry.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageView } from "./page-view.ts";
import { formatCount } from "./words.ts";

const MAX_ROWS = 60;

/** Renders when certificates expire, with the overdue ones first. */
export function certificatesSection({ board }: PageView): Html {
  const lines = board.units
    .flatMap(({ certificates = [] }) => certificateLines(certificates))
    .sort((a, b) => Number(b.overdue) - Number(a.overdue));
  if (lines.length === 0) return EMPTY_HTML;
  const rows = lines
    .slice(0, MAX_ROWS)
    .map(({ overdue, text }) => (overdue ? html`<p class=you>${text}</p>` : html`<p>${text}</p>`));
  const more =
    lines.length > MAX_ROWS
      ? html`<p>and ${formatCount(lines.length - MAX_ROWS)} more: <code class=cmd>rollcall board --json</code></p>`
      : EMPTY_HTML;
  return html`<section id=certificates><h2>Certificates</h2>${rows}${more}</section>
`;
}
