import type { BoardUnit } from "../../../model/document/board.ts";
import type { NodeStatus } from "../../../plan/status/node-status.ts";
import { pendingReasonLabel } from "../board-view.ts";
import { CONTACT_LABELS } from "../render-nodes.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import { renderStateSymbol, type StateSymbol, stateSymbolsOf, symbolLegend } from "./mark.ts";
import type { PageView } from "./page-view.ts";
import { type Column, renderStateStrip } from "./strip.ts";
import { formatCount } from "./words.ts";

/** The maximum number of nodes that get a column each. Larger fleets get one column per class. */
const MAX_COLUMNS = 10;
const MAX_CLASSES = 8;

/** The total width of the class columns, in pixels. */
const MAP_WIDTH = 680;

/** Renders the matrix of units and nodes, with each unit's four state counts. */
export function mapSection({ board, nodes }: PageView): Html {
  const few = nodes.length <= MAX_COLUMNS;
  const columns = few ? nodes.map(({ node }) => ({ name: node, nodes: [node], width: 0 })) : classes(nodes);
  const kinds = Map.groupBy(board.units, ({ enforced, kind }) =>
    enforced ? KINDS[kind] : "Only observed, never changed",
  );
  return html`<section id=where><h2>What is where</h2>
${symbolLegend()}
<div class=scroll tabindex=0 role=region aria-label="Units and nodes"><table class="map ${few ? "few" : "many"}"><thead><tr><th scope=col>unit<th scope=col class=n>applied<th scope=col class=n>claimed<th scope=col class=n>pending<th scope=col class=n>declined${columns.map(
    ({ name, nodes: own }) =>
      html`<th scope=col>${name}${few ? EMPTY_HTML : html` <small>${formatCount(own.length)}</small>`}`,
  )}</thead>
${answers(nodes, columns, few)}${[...kinds].map(
  ([title, units]) => html`<tbody><tr class=kind><th colspan=${5 + columns.length} scope=rowgroup>${title}
${units.map((unit) => row(unit, columns, few))}</tbody>`,
)}</table></div></section>
`;
}

const KINDS = { role: "Roles", parcel: "Parcels and upgrades", agent: "Agents" } as const satisfies Record<
  BoardUnit["kind"],
  string
>;

function classes(nodes: readonly NodeStatus[]): readonly Column[] {
  const all = [...Map.groupBy(nodes, (node) => node.class)]
    .map(([name, own]) => ({ name, nodes: own.map(({ node }) => node).sort() }))
    .sort((a, b) => b.nodes.length - a.nodes.length);
  const rest = all.length > MAX_CLASSES ? all.splice(MAX_CLASSES - 1) : [];
  const others = { name: `${rest.length} other classes`, nodes: rest.flatMap((group) => group.nodes) };
  const columns = rest.length === 0 ? all : [...all, others];

  // Column widths are logarithmic, so that a huge class does not crowd out the others.
  const weight = ({ nodes: own }: Pick<Column, "nodes">): number => Math.log2(own.length + 2);
  const sum = columns.reduce((total, column) => total + weight(column), 0);
  return columns.map((column) => ({ ...column, width: Math.round((MAP_WIDTH * weight(column)) / sum) }));
}

function row(unit: BoardUnit, columns: readonly Column[], few: boolean): Html {
  const marks = stateSymbolsOf(unit);
  const counts = [unit.applied, unit.claimed, unit.pending, unit.not_for_me].map((nodes, index) => {
    const kind = nodes.length === 0 ? "zero" : (["applied", "claimed", "pending", "none"][index] ?? "");
    return html`<td class="n ${kind}">${formatCount(nodes.length)}`;
  });

  const words = new Map(
    unit.pending.map(({ node, reason }) => [node, reason === "waiting" ? "waiting" : pendingReasonLabel(reason)]),
  );
  const cells = columns.map((column) =>
    few ? cell(column.name, marks, words) : renderStateStrip(column, marks, SHOWN_MARKS),
  );

  const seen = html`<td colspan=4 class="n zero">${formatCount(unit.targets)} observed`;
  const version = unit.version === null ? EMPTY_HTML : html` <small>v${unit.version}</small>`;
  return html`<tr class=f><th scope=row><a href="#${unit.unit}">${unit.unit.slice(unit.kind.length + 1)}</a>${version}${unit.enforced ? counts : [seen]}${cells}
`;
}

/** The marks shown in a unit's row. Unreachable nodes are omitted because the contact row shows them. */
const SHOWN_MARKS = ["you", "waits", "claimed", "none"] as const satisfies readonly StateSymbol[];

const QUIET: Partial<Record<StateSymbol, string>> = { applied: "applied", none: "declined", seen: "only observed" };

function cell(node: string, marks: ReadonlyMap<string, StateSymbol>, words: ReadonlyMap<string, string>): Html {
  const which = marks.get(node);
  if (which === undefined) return html`<td>`;
  const quiet = QUIET[which];
  const word = quiet === undefined ? html` ${words.get(node) ?? which}` : html`<span class=sr> ${quiet}</span>`;
  return html`<td class=${which}>${renderStateSymbol(which)}${word}`;
}

/** Renders the row that shows which nodes are reachable. */
function answers(nodes: readonly NodeStatus[], columns: readonly Column[], few: boolean): Html {
  const marks = new Map(nodes.map(({ node, contact }) => [node, contact === "ok" ? "applied" : "silent"] as const));
  const cells = few
    ? nodes.map(({ contact }) =>
        contact === "ok"
          ? html`<td>${renderStateSymbol("applied")}<span class=sr> answers</span>`
          : html`<td class=you>${renderStateSymbol("silent")} ${CONTACT_LABELS[contact]}`,
      )
    : columns.map((column) => renderStateStrip(column, marks, ["silent"]));

  const count = nodes.filter(({ contact }) => contact === "ok").length;
  return html`<tbody><tr><th scope=row>reachable<td colspan=4 class=n>${formatCount(count)} of ${formatCount(nodes.length)} nodes${cells}</tbody>
`;
}
