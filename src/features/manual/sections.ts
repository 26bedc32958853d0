/** The text from one heading of a Markdown page to the next. */
export interface Section {
  readonly heading: string;
  readonly level: number;
  /** The heading as a link names it. */
  readonly anchor: string;
  /** Its lines, starting with the heading. */
  readonly lines: readonly string[];
}

export function sectionsOf(page: string): readonly Section[] {
  const sections: (Section & { readonly lines: string[] })[] = [];
  let isCode = false;
  for (const line of page.split("\n")) {
    if (line.trimStart().startsWith("```")) isCode = !isCode;
    const [, marks, heading] = (isCode ? null : /^(#+) (.*)/.exec(line)) ?? [];
    if (marks !== undefined && heading !== undefined)
      sections.push({ heading, level: marks.length, anchor: anchorOf(heading), lines: [] });
    sections.at(-1)?.lines.push(line);
  }
  return sections;
}

/** Returns the text of a section with its subsections, or undefined if the page has no such anchor. */
export function sectionText(page: string, anchor: string): string | undefined {
  const sections = sectionsOf(page);
  const start = sections.findIndex((section) => section.anchor === anchor);
  const level = sections[start]?.level;
  if (level === undefined) return undefined;
  const end = sections.findIndex((section, index) => index > start && section.level <= level);
  const lines = sections.slice(start, end === -1 ? undefined : end).flatMap((section) => section.lines);
  return `${lines.join("\n").trimEnd()}\n`;
}

function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\w -]/g, "")
    .replaceAll(" ", "-");
}
