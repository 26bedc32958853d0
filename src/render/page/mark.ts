import type { BoardUnit } from "../../model/document/board.ts";
import { type Sign, signOf } from "./causes.ts";
import { type Html, html } from "./html.ts";

/** The symbol that represents a unit's state on a node. */
export type Mark = "applied" | "claimed" | Sign | "none" | "seen";

const MARKS: Readonly<Record<Mark, { readonly glyph: string; readonly meaning: string }>> = {
  applied: { glyph: "●", meaning: "applied: verified on the node" },
  claimed: { glyph: "◐", meaning: "claimed: reported by an operator" },
  waits: { glyph: "○", meaning: "pending: waits for its turn" },
  you: { glyph: "▲", meaning: "pending: needs attention" },
  silent: { glyph: "×", meaning: "pending: node unreachable or marked down" },
  none: { glyph: "–", meaning: "not for me: declined" },
  seen: { glyph: "◌", meaning: "only observed, nothing is due" },
};

export function mark(which: Mark): Html {
  return html`<i class=${which}>${MARKS[which].glyph}</i>`;
}

export function legend(): Html {
  const marks = Object.keys(MARKS) as Mark[];
  return html`<ul class=legend>${marks.map((which) => html`<li>${mark(which)} ${MARKS[which].meaning}</li> `)}</ul>`;
}

export function marksOf({ enforced, applied, claimed, pending, not_for_me }: BoardUnit): ReadonlyMap<string, Mark> {
  return new Map<string, Mark>([
    ...applied.map((node) => [node, "applied"] as const),
    ...claimed.map((node) => [node, "claimed"] as const),
    ...pending.map((one) => [one.node, enforced ? signOf(one) : "seen"] as const),
    ...not_for_me.map(({ node }) => [node, "none"] as const),
  ]);
}
