import type { ResourceField } from "../../../desired/schema/resource-fields.ts";

/** Renders the reference table for the keys of a file or one of its sections. */
export function fieldTable(fields: readonly ResourceField[]): string {
  return markdownTable(["Key", "Type", "Default", "Description"], fields.map(fieldRow));
}

function fieldRow({ key, kind, fallback, required, meaning }: ResourceField): readonly string[] {
  const requirement = required === "unless-absent" ? "**required** unless `state: absent`" : "**required**";
  return [inlineCode(key), kind, required ? requirement : fallback === null ? "–" : inlineCode(fallback), meaning];
}

export function markdownTable(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|").replaceAll("\n", " ")).join(" | ")} |`;
  return [line(heads), `|${heads.map(() => "---|").join("")}`, ...rows.map(line)].join("\n");
}

export function inlineCode(text: string): string {
  return `\`${text}\``;
}
