import type { BoardUnit } from "../../../model/document/board.ts";
import { type Html, html } from "./html.ts";
import { type PendingSymbol, pendingSymbolOf } from "./todo-items.ts";

/** The symbol that represents a unit's state on a node. */
export type StateSymbol = "applied" | "claimed" | PendingSymbol | "none" | "seen";

const MARKS: Readonly<Record<StateSymbol, { readonly glyph: string; readonly meaning: string }>> = {
  applied: { glyph: "●", meaning: "applied: verified on the node" },
  claimed: { glyph: "◐", meaning: "claimed: reported by an operator" },
  waits: { glyph: "○", meaning: "pending: waits for its turn" },
  you: { glyph: "▲", meaning: "pending: needs attention" },
  silent: { glyph: "×", meaning: "pending: node unreachable or marked down" },
  none: { glyph: "–", meaning: "declined" },
  seen: { glyph: "◌", meaning: "only observed, nothing is due" },
};

export function renderStateSymbol(which: StateSymbol): Html {
  return html`<i class=${which}>${MARKS[which].glyph}</i>`;
}

export function symbolLegend(): Html {
  const marks = Object.keys(MARKS) as StateSymbol[];
  return html`<ul class=legend>${marks.map((which) => html`<li>${renderStateSymbol(which)} ${MARKS[which].meaning}</li> `)}</ul>`;
}

export function stateSymbolsOf({
  enforced,
  applied,
  claimed,
  pending,
  not_for_me,
}: BoardUnit): ReadonlyMap<string, StateSymbol> {
  return new Map<string, StateSymbol>([
    ...applied.map((node) => [node, "applied"] as const),
    ...claimed.map((node) => [node, "claimed"] as const),
    ...pending.map((node) => [node.node, enforced ? pendingSymbolOf(node) : "seen"] as const),
    ...not_for_me.map(({ node }) => [node, "none"] as const),
  ]);
}
