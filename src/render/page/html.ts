import { visible } from "../text/printable.ts";

/** Markup that may stand in a page as it is. Only {@link html} and {@link raw} make it. */
export interface Html {
  readonly markup: string;
}

type Part = Html | string | number | readonly Html[];

/** Markup with what it is filled with: text is escaped and its invisible characters are shown, whoever wrote it. */
export function html(pieces: TemplateStringsArray, ...parts: readonly Part[]): Html {
  return { markup: pieces.map((piece, index) => piece + markupOf(parts[index] ?? "")).join("") };
}

/** For texts of this program alone: style, script, numbers of a drawing. */
export function raw(markup: string): Html {
  return { markup };
}

export const EMPTY_HTML = raw("");

function markupOf(part: Part): string {
  if (typeof part === "number") return String(part);
  if (typeof part === "string") return visible(part).replace(/[&<>"']/g, (character) => ENTITIES[character] ?? "");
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
