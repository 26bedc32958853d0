import { escapeUnprintable } from "../../../output/text/printable.ts";

/** Markup that is safe to insert into a page. Only {@link html} and {@link raw} create it. */
export interface Html {
  readonly markup: string;
}

type Part = Html | string | number | readonly Html[];

/** A template tag that builds markup, escaping every interpolated string and revealing invisible characters. */
export function html(pieces: TemplateStringsArray, ...parts: readonly Part[]): Html {
  return { markup: pieces.map((piece, index) => piece + markupOf(parts[index] ?? "")).join("") };
}

/**
 * Marks a string as safe markup without escaping it. Use it only for rollcall's own text, such as styles and scripts.
 */
export function rawHtml(markup: string): Html {
  return { markup };
}

export const EMPTY_HTML = rawHtml("");

function markupOf(part: Part): string {
  if (typeof part === "number") return String(part);
  if (typeof part === "string")
    return escapeUnprintable(part).replace(/[&<>"']/g, (character) => ENTITIES[character] ?? "");
  if (isList(part)) return part.map(({ markup }) => markup).join("");
  return part.markup;
}

function isList(part: Html | readonly Html[]): part is readonly Html[] {
  return Array.isArray(part);
}

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};
