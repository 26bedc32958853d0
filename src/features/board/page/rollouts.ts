import { plural } from "../../../kit/text.ts";
import type { Board } from "../../../model/document/board.ts";
import { RECONCILE } from "../../../model/next-step.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageRollout, PageView, WaveView } from "./page-view.ts";
import { stripRepeatedErrors, type TodoItem, unitsDueNextRun } from "./todo-items.ts";
import { formatCount, renderCommands, renderTime } from "./words.ts";

/** Renders the rollouts that are running or have stopped, and the units due in the next run. */
export function unfinishedRolloutsSection({ board, rollouts }: PageView, causes: readonly TodoItem[]): Html {
  const open = rollouts.filter((rollout) => isOpen(rollout, board));
  const next = unitsDueNextRun(board);
  const waiting = html`<article><h3>Next run</h3><p>${next
    .map(({ unit }) => unit)
    .slice(0, MAX_UNITS)
    .join(
      ", ",
    )}${next.length > MAX_UNITS ? ` and ${next.length - MAX_UNITS} more units` : ""}</p>${renderCommands([RECONCILE])}</article>`;

  return html`<section id=now><h2>Unfinished rollouts</h2>
${open.slice(0, MAX_OPEN).map((rollout) => rolloutArticle(rollout, causes))}${next.length === 0 ? EMPTY_HTML : waiting}${
  open.length + next.length === 0 ? html`<p class=dim>No rollout is open.</p>` : EMPTY_HTML
}</section>
`;
}

const MAX_OPEN = 6;
const MAX_UNITS = 6;

function isOpen({ id, over }: PageRollout, { units }: Board): boolean {
  return !over && units.some(({ rollout }) => rollout?.id === id);
}

function rolloutArticle(rollout: PageRollout, causes: readonly TodoItem[]): Html {
  const { unit, state, detail, waves, begun, last, why, warnings } = rollout;
  const all = waves.reduce((sum, { nodes }) => sum + nodes.length, 0);
  const applied = waves.reduce((sum, wave) => sum + wave.applied, 0);
  const isRepeated = stripRepeatedErrors(detail, causes) !== detail;
  const stopped = state === "running" || state === "pending" ? "waits" : "you";
  return html`<article class=f><h3><a href="#${unit}">${unit}</a> <b class=${stopped}>${state.replaceAll("_", " ")}</b> <small>${formatCount(applied)} of ${formatCount(all)} nodes applied, begun ${renderTime(begun)}</small></h3>
${detail === "" || isRepeated ? EMPTY_HTML : html`<p>${detail}</p>`}<table class=waves><tbody>${waves.map((wave, index) => waveRow(wave, index, { begun, last }))}</tbody></table>
${warnings.map((line) => html`<p class=dim>${line}</p>`)}<details><summary class=dim>Why these canaries</summary>${why.map((line) => html`<p class=dim>${line}</p>`)}</details></article>
`;
}

function waveRow(wave: WaveView, index: number, span: Pick<PageRollout, "begun" | "last">): Html {
  const { nodes, applied, failed, begun } = wave;
  const state = begun === null ? "not begun" : `${formatCount(applied)} of ${formatCount(nodes.length)} applied`;
  const bad = failed === 0 ? EMPTY_HTML : html`, <b class=you>${formatCount(failed)} failed</b>`;
  // A browser would break a line at the dash in a name.
  const names = formatNodeNames(nodes, 3)
    .split(" ")
    .map((word) => html`<span>${word}</span> `);
  return html`<tr><th scope=row>wave ${index + 1}<td>${names}<td>${state}${bad}<td>${bar(wave, span)}<td class=dim>${begun === null ? EMPTY_HTML : renderTime(begun)}
`;
}

const WIDTH = 120;

/** Draws a bar that shows when a wave was active within the rollout's duration. */
function bar({ begun, ended, failed }: WaveView, span: Pick<PageRollout, "begun" | "last">): Html {
  const from = Date.parse(span.begun);
  const length = Date.parse(span.last) - from;
  const at = (moment: string): number => Math.round((WIDTH * (Date.parse(moment) - from)) / length);
  if (begun === null || length === 0) return EMPTY_HTML;
  const x = Math.min(WIDTH - 3, Math.max(0, at(begun)));
  const width = Math.max(3, at(ended ?? span.last) - x);
  const kind = failed > 0 ? "you" : ended === null ? "waits" : "applied";
  return html`<svg width=${WIDTH} height=10 aria-hidden=true><rect class=${kind} x=${x} width=${width} height=10 rx=2 /></svg>`;
}

const MAX_ROLLOUTS = 12;

/** Renders the table of the most recent rollouts. */
export function latestRolloutsSection({ rollouts }: PageView): Html {
  if (rollouts.length === 0) return EMPTY_HTML;

  const rows = rollouts
    .slice(0, MAX_ROLLOUTS)
    .map(({ unit, generation, commit, by, begun, last, state, over, waves }) => {
      const nodes = plural(new Set(waves.flatMap((wave) => wave.nodes)).size, "node");
      const end = over ? html` ${renderTime(last)}` : EMPTY_HTML;
      return html`<tr class=f><th scope=row>${unit}<td class=n>${generation}<td>${commit === null ? "not merged" : html`<code>${commit.slice(0, 7)}</code>`}<td>${by}<td>${nodes}<td>${renderTime(begun)}<td>${state.replaceAll("_", " ")}${end}
`;
    });
  return html`<section id=latest><h2>Latest rollouts</h2><div class=scroll tabindex=0 role=region aria-label="Latest rollouts"><table class=list><thead><tr><th scope=col>unit<th scope=col class=n>generation<th scope=col>commit<th scope=col>by<th scope=col>nodes<th scope=col>begun<th scope=col>state</thead><tbody>${rows}</tbody></table></div></section>
`;
}
