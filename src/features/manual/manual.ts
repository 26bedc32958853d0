import { findClosestName } from "../../desired/schema/nearest.ts";
import { baseName } from "../../kit/paths.ts";
import { formatCommand, type Hint, recommendCommand } from "../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { Paint } from "../../output/text/colour.ts";
import { type Match, searchManual } from "./search-manual.ts";
import { sectionsOf, sectionText } from "./sections.ts";

type Pages = ReadonlyMap<string, string>;

const INDEX = "README";
const MAX_MATCHES = 10;

/** Runs `manual`, which prints the index, a page or a section, or else searches for the words. */
export function runManual(pages: Pages, words: readonly string[]): CommandResult {
  if (pages.size === 0) return unknownPage("this build of rollcall has no manual", "read docs/ in its repository");

  const query = words.length === 0 ? INDEX : words.join(" ");
  const [path = "", anchor] = query.split("#");
  const [name, ...others] = pagesNamed(path, pages);
  if (name !== undefined) return printPage(name, pages.get(name) ?? "", anchor, others);

  const isPath = /^(\.\.|docs|guides|reference)\/|\.md$/.test(path);
  const matches = isPath ? [] : searchManual(pages, query);
  if (matches.length > 0) return printMatches(matches);

  const near = nearPages(nameOf(path), pages);
  return unknownPage(
    isPath ? `the manual has no page ${path}` : `the manual has no page or section with: ${query}`,
    near.length > 0
      ? `near pages: ${near.join(", ")}`
      : [{ ...recommendCommand("manual"), before: "try other words, or read the index: " }],
  );
}

/** Reduces a path, as a link writes it, to a name. */
function nameOf(path: string): string {
  return path.replace(/^(\.\.?\/)*(docs\/|\.github\/)?/, "").replace(/\.md$/, "");
}

/** Returns the pages whose name ends like the path: an exact one first, and then guides before the reference. */
function pagesNamed(path: string, pages: Pages): readonly string[] {
  const wanted = `/${nameOf(path).toLowerCase()}`;
  return [...pages.keys()]
    .filter((name) => [wanted, `${wanted}/readme`].some((end) => `/${name.toLowerCase()}`.endsWith(end)))
    .toSorted((a, b) => a.length - b.length);
}

function nearPages(wanted: string, pages: Pages): readonly string[] {
  const parts = [baseName(wanted), ...baseName(wanted).split(/[- ]/)];
  return [...pages.keys()]
    .filter((name) => !name.startsWith("decisions/"))
    .filter((name) => {
      const candidates = [baseName(name), ...baseName(name).split("-")];
      return parts.some((part) => part.length > 2 && findClosestName(part, candidates) !== undefined);
    });
}

function printPage(name: string, page: string, anchor: string | undefined, others: readonly string[]): CommandResult {
  const text = anchor === undefined ? page : sectionText(page, anchor);
  if (text === undefined) {
    const anchors = sectionsOf(page).map((section) => `#${section.anchor}`);
    return unknownPage(`${name} has no section ${anchor}`, `its sections: ${anchors.join(", ")}`);
  }

  const note =
    name === INDEX
      ? `${formatCommand("manual", "PAGE")} prints the target of a link, and ${formatCommand("manual", "WORDS")} searches all pages.`
      : `Other pages of that name: ${others.join(", ")}`;

  return {
    exitCode: EXIT.ok,
    document: { ok: true, page: name, text, matches: [] },
    text: (paint) => (name === INDEX || others.length > 0 ? `${text}\n${paint.dim(note)}\n` : text),
  };
}

function printMatches(all: readonly Match[]): CommandResult {
  const matches = all.slice(0, MAX_MATCHES);
  const more = all.length > matches.length ? [`and ${all.length - matches.length} more; add a word to narrow it`] : [];
  const linesOf = ({ page, excerpt }: Match, paint: Paint): string =>
    `${paint.cyan(formatCommand("manual", page))}\n  ${excerpt}`;
  return {
    exitCode: EXIT.ok,
    document: { ok: true, page: null, text: null, matches },
    text: (paint) => [...matches.map((match) => linesOf(match, paint)), ...more, ""].join("\n"),
  };
}

function unknownPage(message: string, hint: Hint): CommandResult {
  return refused({ code: "unknown-page", message, hint }, EXIT.usage);
}
