import { formatAdvice } from "../../../model/next-step.ts";
import { type BoardBlock, boardBlock } from "../board-view.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageView } from "./page-view.ts";
import { stripRepeatedErrors, type TodoItem } from "./todo-items.ts";
import { formatCount, renderCommands, textWithTimes } from "./words.ts";

/** Renders the section that describes each unit, with the same text as `rollcall board --verbose`. */
export function unitsSection({ board }: PageView, causes: readonly TodoItem[]): Html {
  return html`<section id=units><h2>Units</h2>
${board.units.map((unit) => article(boardBlock(unit, false), causes))}</section>
`;
}

function article({ unit, name, targets, standing, rows, loud, next }: BoardBlock, causes: readonly TodoItem[]): Html {
  const filled = rows.filter(({ count }) => count > 0);
  // Each command is shown only once, next to the first line that suggests it.
  const first = new Map(
    [...filled].reverse().flatMap(({ lines }) => [...lines].reverse().map((line) => [formatAdvice(line.advice), line])),
  );

  // Backups and certificates that are in time have sections of their own.
  const warnings = loud.filter(({ isQuiet }) => !isQuiet);
  return html`<article class="f unit" id="${unit.unit}"><h3>${name} <small>${unit.title}</small></h3><p>${standing} <small>${targets}</small></p>
${warnings.map(({ label, text }) => html`<p class=you><b>${label}</b> ${text}</p>`)}<dl>${filled.map(
    ({ label, count, lines }) =>
      html`<dt>${label} ${formatCount(count)}${lines.map(
        (line) =>
          html`<dd><b>${line.names}</b> ${textWithTimes(stripRepeatedErrors(line.what, causes))}${first.get(formatAdvice(line.advice)) === line ? renderCommands(line.advice) : EMPTY_HTML}`,
      )}`,
  )}</dl>${renderCommands(next)}</article>
`;
}
