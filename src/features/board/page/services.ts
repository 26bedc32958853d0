import { upgradeLines } from "../upgrade-lines.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageView } from "./page-view.ts";

/** Renders the groups of upgrades, and the versions that services run. */
export function servicesSection({ board }: PageView): Html {
  const lines = upgradeLines(board);
  if (lines.length === 0) return EMPTY_HTML;
  return html`<section id=services><h2>Services</h2>${lines.map((line) => html`<p class=f>${line}</p>`)}</section>
`;
}
