import type { Paint } from "./colour.ts";
import { alignColumns, codePointLength, columnWidths } from "./columns.ts";
import { escapeUnprintable } from "./printable.ts";
import { wrapWords } from "./wrap.ts";

export interface TableRow {
  readonly cells: readonly string[];
  readonly colour?: Paint["red"] | undefined;
}

/** Escapes and aligns rows, without their empty columns. In a narrow terminal, cells continue below themselves. */
export function fitTable(rows: readonly TableRow[], { width }: Pick<Paint, "width">, indent = ""): readonly string[] {
  const isFilled = columnWidths(rows.map(({ cells }) => cells)).map((own) => own > 0);
  const table = rows.map(({ cells }) =>
    cells.filter((_, index) => isFilled[index]).map((cell) => escapeUnprintable(cell)),
  );
  const widths = width === undefined ? [] : narrowColumns(table, width - indent.length);

  const lines = table.flatMap((cells, row) => {
    const parts = cells.map((cell, index) => wrapCell(cell, widths[index] ?? Number.POSITIVE_INFINITY));
    const length = Math.max(...parts.map((own) => own.length));
    return Array.from({ length }, (_, line) => ({
      cells: parts.map((own) => own[line] ?? ""),
      colour: rows[row]?.colour,
    }));
  });
  return alignColumns(lines.map(({ cells }) => cells)).map(
    (line, index) => indent + (lines[index]?.colour?.(line) ?? line),
  );
}

/** Breaks after commas where it can, so that a service stays beside its tag. */
function wrapCell(cell: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const item of cell.split(/(?<=,) /)) {
    const joined = `${lines.at(-1)} ${item}`;
    if (lines.length > 0 && codePointLength(joined) <= width) lines[lines.length - 1] = joined;
    else lines.push(...wrapWords(item, width));
  }
  return lines;
}

/** Takes from the widest column until the table fits, but splits no word. */
function narrowColumns(table: readonly (readonly string[])[], room: number): readonly number[] {
  const longestWord = (cell: string): string =>
    cell.split(" ").sort((a, b) => codePointLength(b) - codePointLength(a))[0] ?? "";
  const least = columnWidths(table.map((cells) => cells.map(longestWord)));
  const columns = columnWidths(table).map((width, index) => ({ width, least: least[index] ?? 0 }));

  for (let total = columns.reduce((sum, { width }) => sum + width + 2, -2); total > room; total--) {
    const [widest] = columns.filter(({ width, least }) => width > least).sort((a, b) => b.width - a.width);
    if (widest === undefined) break;
    widest.width -= 1;
  }
  return columns.map(({ width }) => width);
}
