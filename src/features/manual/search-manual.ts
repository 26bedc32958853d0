import { type Section, sectionsOf } from "./sections.ts";

export interface Match {
  /** The argument that prints the section, such as `guides/ssh#host-keys`. */
  readonly page: string;
  readonly heading: string;
  readonly excerpt: string;
}

const EXCERPT_LENGTH = 140;

/** Returns the sections that have all the words, best first. A word also matches longer ones that start with it. */
export function searchManual(pages: ReadonlyMap<string, string>, query: string): readonly Match[] {
  const words = query.match(/[\p{L}\p{N}_-]+/gu) ?? [];
  const patterns = words.map((word) => new RegExp(`(?<![\\p{L}\\p{N}])${word}`, "iu"));
  const countIn = (text: string): number => patterns.filter((pattern) => pattern.test(text)).length;
  const found = [...pages].flatMap(([name, text]) =>
    sectionsOf(text).flatMap((section) => {
      const lines = readableLines(section);
      if (words.length === 0 || countIn([name, ...lines].join("\n")) < words.length) return [];
      const [best = ""] = lines.slice(1).toSorted((a, b) => countIn(b) - countIn(a));
      // A heading says what a section is about, and a guide is the likelier answer than a list of keys or codes.
      const score = 2 * countIn(`${name} ${section.heading}`) + countIn(best) + (name.startsWith("guides/") ? 1.5 : 0);
      const page = section.level === 1 ? name : `${name}#${section.anchor}`;
      return { score, match: { page, heading: section.heading, excerpt: excerptOf(best, patterns) } };
    }),
  );
  return found.toSorted((a, b) => b.score - a.score).map(({ match }) => match);
}

/** Returns the lines without the targets of links, and without those that are only markup. */
function readableLines({ lines }: Section): readonly string[] {
  return lines
    .filter((line) => /\w/.test(line) && !line.trimStart().startsWith("```"))
    .map((line) => line.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1").trim());
}

function excerptOf(line: string, patterns: readonly RegExp[]): string {
  const first = patterns.map((pattern) => line.search(pattern)).find((index) => index !== -1) ?? 0;
  const start = first < EXCERPT_LENGTH / 2 ? 0 : line.indexOf(" ", first - EXCERPT_LENGTH / 4) + 1;
  const rest = line.slice(start);
  const shown = rest.length > EXCERPT_LENGTH ? rest.slice(0, EXCERPT_LENGTH).replace(/ \S*$/, " …") : rest;
  return start === 0 ? shown : `… ${shown}`;
}
