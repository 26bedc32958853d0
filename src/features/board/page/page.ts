import { sha256Hex } from "../../../kit/digest.ts";
import { plural } from "../../../kit/text.ts";
import type { Board } from "../../../model/document/board.ts";
import { describeFreeze } from "../../../observed/freeze.ts";
import { countsOnBoard } from "../../../plan/fleet/board.ts";
import { boardSummary } from "../board-view.ts";
import { boardSourceWarnings } from "../render-board.ts";
import { agingSections } from "./aging.ts";
import { differencesSection } from "./differences.ts";
import { EMPTY_HTML, type Html, html, rawHtml } from "./html.ts";
import { mapSection } from "./map.ts";
import { nodesSection } from "./nodes.ts";
import type { PageView } from "./page-view.ts";
import { latestRolloutsSection, unfinishedRolloutsSection } from "./rollouts.ts";
import { PAGE_SCRIPT } from "./script.ts";
import { servicesSection } from "./services.ts";
import { stacksSection } from "./stacks.ts";
import { PAGE_STYLE } from "./style.ts";
import { type TodoItem, todoItemsOf, unitsDueNextRun } from "./todo-items.ts";
import { unitsSection } from "./units.ts";
import { updatesSection } from "./updates.ts";
import { formatCount, renderCommands, renderTime } from "./words.ts";

/**
 * Renders the board as a self-contained HTML page. Its Content Security Policy allows only the built-in style and
 * script, so text from nodes cannot run.
 */
export function renderBoardPage(view: PageView): string {
  const { board } = view;
  const causes = todoItemsOf(view);
  const verdict = verdictOf(board, causes.length);
  return html`<!doctype html>
<html lang=en><meta charset=utf-8>
<meta http-equiv=Content-Security-Policy content="${POLICY}">
<meta name=viewport content="width=device-width"><meta name=color-scheme content="light dark"><meta name=referrer content=no-referrer>
<link rel=icon href="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Cpath ${ICONS[verdict.kind]}/%3E%3C/svg%3E">
<title>${verdict.text} · rollcall board</title><style>${rawHtml(PAGE_STYLE)}</style>
${header(view)}
<main><section id=verdict><h1 class=${verdict.kind}>${verdict.text}</h1><p>${boardSummary(board)}</p>${[...(board.freeze ? [describeFreeze(board.freeze)] : []), ...boardSourceWarnings(board.desired)].map((line) => html`<p class=you>${line}</p>`)}</section>
<div class=two>${todo(causes)}${unfinishedRolloutsSection(view, causes)}</div>
${stacksSection(view)}${servicesSection(view)}${mapSection(view)}${differencesSection(view)}${updatesSection(view)}${agingSections(view)}${latestRolloutsSection(view)}${unitsSection(view, causes)}${nodesSection(view, causes)}</main>
<script>${rawHtml(PAGE_SCRIPT)}</script>
`.markup;
}

const POLICY = [
  "default-src 'none'",
  `style-src '${hashOf(PAGE_STYLE)}'`,
  `script-src '${hashOf(PAGE_SCRIPT)}'`,
  "img-src data:",
  "base-uri 'none'",
  "form-action 'none'",
].join("; ");

function hashOf(text: string): string {
  const bytes = sha256Hex(text).match(/../g) ?? [];
  return `sha256-${btoa(String.fromCharCode(...bytes.map((byte) => Number.parseInt(byte, 16))))}`;
}

interface Verdict {
  readonly text: string;
  /** Selects the colour and shape of the page's heading and icon. */
  readonly kind: "bad" | "wait" | "good";
}

/** Chooses the page's headline. It is positive only if every enforced unit is applied. */
function verdictOf(board: Board, causes: number): Verdict {
  if (causes > 0) return { text: `${plural(causes, "thing")} ${causes === 1 ? "needs" : "need"} you`, kind: "bad" };
  const counted = board.units.filter(countsOnBoard);
  if (counted.length === 0) return { text: "No unit is enforced yet", kind: "wait" };
  const next = unitsDueNextRun(board).length;
  if (next > 0) return { text: `${plural(next, "unit")} due in the next run`, kind: "wait" };
  if (counted.some(({ behind }) => behind)) return { text: "Nothing needs you", kind: "wait" };
  return { text: "All applied", kind: "good" };
}

const ICONS: Readonly<Record<Verdict["kind"], Html>> = {
  bad: rawHtml("fill='%23c2410c' d='M8 1l7 14H1z'"),
  wait: rawHtml("fill='none' stroke='%23a16207' stroke-width='3' d='M8 2a6 6 0 100 12A6 6 0 108 2z'"),
  good: rawHtml("fill='%2328705f' d='M8 1a7 7 0 100 14A7 7 0 108 1z'"),
};

function header({ at, board, nodes: all }: PageView): Html {
  const { generation, desired, observed } = board;
  const commit = desired.commit === null ? EMPTY_HTML : html` at <code>${desired.commit.slice(0, 7)}</code>`;
  const answered =
    observed.read_at === null
      ? "no node has answered yet"
      : html`last answer of a node ${renderTime(observed.read_at)}`;
  return html`<header><b>rollcall</b> <span>${formatCount(all.length)} nodes</span> <span>generation ${generation}${commit}</span> <span id=age>as of ${renderTime(at)} UTC</span> <span>${board.at === null ? answered : "when nodes answered is not kept"}</span></header>`;
}

function todo(causes: readonly TodoItem[]): Html {
  const items = causes.map(({ subject, what, units: waiting, since, why, advice }) => {
    const links = waiting.map((unit) => html` <a href="#${unit}">${unit}</a>`);
    const start = since === null ? EMPTY_HTML : html` since ${renderTime(since)}`;
    return html`<li class=f><h3>${subject} <span class=you>${what}</span> <small>${links}${start}</small></h3>${why.map((line) => html`<p>${line}</p>`)}${renderCommands(advice)}
`;
  });
  return html`<section id=todo><h2>What to do</h2>${items.length === 0 ? html`<p class=dim>Nothing.</p>` : html`<ol>${items}</ol>`}</section>
`;
}
