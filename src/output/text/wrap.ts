import { codePointLength, columnWidths } from "./columns.ts";

/** The width in columns to which terminal output is wrapped. */
export const PAGE_WIDTH = 120;

/** Truncates text to `width` code points, ending it with an ellipsis. */
export function clipToWidth(text: string, width: number): string {
  const letters = [...text];
  return letters.length > width ? `${letters.slice(0, width - 1).join("")}…` : text;
}

/** Wraps text between words into lines of at most `width` code points. A longer word gets its own line. */
export function wrapWords(text: string, width: number, firstWidth = width): readonly string[] {
  const lines: string[] = [];
  for (const word of wordsOf(text)) {
    const last = lines.at(-1);
    const room = lines.length === 1 ? firstWidth : width;
    if (last !== undefined && codePointLength(last) + 1 + codePointLength(word) <= room)
      lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}

const PROGRAM = "rollcall|git|gh|sh|sudo|ssh|ssh-keygen|ssh-keyscan|systemctl|journalctl|docker|sed|echo|export|cd";
/** After these words, the name of a program is the subject of a sentence. */
const VERB = "cannot|can|could|will|would|does|did|has|had|is|was|never|only|keeps|tracks|and|or|checkout,";
const COLOUR = String.raw`(?:\u001b\[\d+m)*`;
const ARGUMENTS = String.raw`(?:"[^"]*"|'[^']*'|(?![;,] |(?<! )\. | \(| and | +# ).)*`;
const MAPPING = String.raw`\{ [^{}]* \}`;

/** Matches a command up to the punctuation or comment that ends it, a mapping of YAML, or else one word. */
const WORD = new RegExp(
  `(?<=^| )(?:(?<=^|(?::|;|[Rr]un|then|or|[Ss]ee|with|[Aa]fter|in) )${COLOUR}(?:${PROGRAM}) (?!(?:${VERB}) )${ARGUMENTS}|${MAPPING})?[^ ]*`,
  "g",
);

/** Splits text into words. A command counts as one word, so that it stays on one line and can be pasted. */
function wordsOf(text: string): readonly string[] {
  return text.match(WORD) ?? [];
}

/** Like `columns`, but wraps the last cell at the page width. Returns the lines of each row. */
export function fittedColumns(rows: readonly (readonly string[])[], indent: string): readonly (readonly string[])[] {
  const widths = columnWidths(rows);
  return rows.map((row) => {
    const before = row
      .slice(0, -1)
      .map((cell, index) => cell.padEnd((widths[index] ?? 0) + cell.length - codePointLength(cell)));
    const start = [...before, ""].join("  ");

    // The last cell gets a minimum width, because very narrow wrapping is unreadable.
    const room = Math.max(PAGE_WIDTH - indent.length - codePointLength(start), NARROWEST);
    const below = " ".repeat(codePointLength(start));
    return wrapWords(row.at(-1) ?? "", room).map((line, index) =>
      `${indent}${index === 0 ? start : below}${line}`.trimEnd(),
    );
  });
}

const NARROWEST = 40;
