import { plural } from "../../../kit/text.ts";
import type { NodeStatus, UnitOnNodeStatus } from "../../../plan/status/node-status.ts";
import { describePending } from "../board-view.ts";
import { CONTACT_LABELS } from "../render-nodes.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageView } from "./page-view.ts";
import { stripRepeatedErrors, type TodoItem } from "./todo-items.ts";
import { formatCount, renderTime } from "./words.ts";

/** The maximum number of nodes that get a table row each. In larger fleets, similar nodes are grouped. */
const MAX_LINES = 500;

export function nodesSection({ nodes: all }: PageView, causes: readonly TodoItem[]): Html {
  const body = all.length <= MAX_LINES ? table(all, causes) : alike(all);
  return html`<section id=nodes><h2>Nodes</h2>
${body}</section>
`;
}

function table(all: readonly NodeStatus[], causes: readonly TodoItem[]): Html {
  return html`<div class=scroll tabindex=0 role=region aria-label=Nodes><table class=list><thead><tr><th scope=col>node<th scope=col>class<th scope=col>contact<th scope=col>last answer<th scope=col>units<th scope=col>last applied</thead><tbody>${all.map((node) => line(node, causes))}</tbody></table></div>`;
}

function line(node: NodeStatus, causes: readonly TodoItem[]): Html {
  const { node: name, class: kind, os, contact, detail, last_answer, units } = node;
  const last = units
    .flatMap(({ unit, last_applied }) => (last_applied === null ? [] : { unit, ...last_applied }))
    .reduce<Applied | null>(
      (newest, heartbeat) => (newest === null || Date.parse(heartbeat.at) > Date.parse(newest.at) ? heartbeat : newest),
      null,
    );

  const said =
    contact === "ok" ? html`${CONTACT_LABELS.ok}` : html`<b class=you>${CONTACT_LABELS[contact]}</b> ${detail}`;
  return html`<tr class=f><th scope=row>${name}<td>${kind} <small>${os}</small><td>${said}<td>${renderTime(last_answer)}<td>${unitWords(units, causes)}<td>${last === null ? "nothing yet" : html`${last.unit} ${renderTime(last.at)}${last.by === null ? "" : ` by ${last.by}`}`}
`;
}

type Applied = NonNullable<UnitOnNodeStatus["last_applied"]> & Pick<UnitOnNodeStatus, "unit">;

/** Summarizes a node's units, counting the applied ones and naming the rest. */
function unitWords(units: readonly UnitOnNodeStatus[], causes: readonly TodoItem[]): Html {
  const applied = units.filter(({ state }) => state === "applied").length;
  const others = units.filter(({ state }) => state !== "applied");
  return html`${formatCount(applied)} applied${others.map(
    ({ unit, state, reason, detail, shortDetail }) =>
      html`<br>${unit} <b>${STATES[state]}</b> ${reason === null ? detail : stripRepeatedErrors(describePending({ reason, detail, shortDetail }), causes)}`,
  )}`;
}

const STATES = {
  applied: "applied",
  claimed: "claimed",
  pending: "pending",
  "not-for-me": "declined",
  observed: "only observed",
} as const satisfies Record<UnitOnNodeStatus["state"], string>;

function alike(all: readonly NodeStatus[]): Html {
  const groups = Map.groupBy(all, ({ class: kind, contact, units }) =>
    JSON.stringify([kind, contact, ...units.map(({ unit, state }) => `${unit} ${state}`)]),
  );
  return html`${[...groups.values()]
    .sort((a, b) => b.length - a.length)
    .map((group) => {
      const [{ class: kind, contact, units }] = group as [NodeStatus];
      const others = units.filter(({ state }) => state !== "applied");
      const rest = others.map(({ unit, state }) => `${unit} ${STATES[state]}`).join(", ");
      const away = contact === "ok" ? EMPTY_HTML : html`, <b class=you>${CONTACT_LABELS[contact]}</b>`;
      return html`<article class="f alike"><h3>${plural(group.length, "node")} of class ${kind}${away} <small>${plural(units.length - others.length, "unit")} applied${rest === "" ? "" : `; ${rest}`}</small></h3><p class=names>${group.map(({ node }) => node).join(" ")}</p></article>
`;
    })}`;
}
