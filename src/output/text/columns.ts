/** The maximum column width. Longer cells overflow, so that one long path does not push other rows off the screen. */
const WIDEST = 60;

/** Aligns rows into columns separated by two spaces. Widths are measured in code points. */
export function alignColumns(rows: readonly (readonly string[])[], indent = ""): string[] {
  const widths = columnWidths(rows);
  return rows.map((row) => {
    const cells = row.map((cell, index) =>
      index === row.length - 1 ? cell : cell + " ".repeat(Math.max(0, (widths[index] ?? 0) - codePointLength(cell))),
    );
    return `${indent}${cells.join("  ")}`.trimEnd();
  });
}

export function columnWidths(rows: readonly (readonly string[])[]): readonly number[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, index) => {
      widths[index] = Math.max(widths[index] ?? 0, Math.min(codePointLength(cell), WIDEST));
    });
  }
  return widths;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: colour codes start with the escape character
const COLOUR_CODE = /\u001b\[\d+m/g;

/** Returns the length of a string in code points, without its colour codes. */
export function codePointLength(cell: string): number {
  return /^[ -~]*$/.test(cell) ? cell.length : [...withoutColours(cell)].length;
}

export function withoutColours(text: string): string {
  return text.replace(COLOUR_CODE, "");
}
