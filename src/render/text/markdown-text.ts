import { visible } from "./printable.ts";

/**
 * GitHub would show the `:x:` of `root:x:0` as a picture. The minutes of a time are not an emoji, and a label such as
 * `role:web: …` stays intact because people copy the name from it.
 */
const EMOJI_START = /:(?!\d{1,2}:)(?!(?<=\w:)[\w-]+:(?: |$))(?=[a-z0-9_+-]+:)/g;

/**
 * Text that somebody else wrote, as plain words of a Markdown page on GitHub: it makes no link, image, table cell, HTML,
 * mention or reference, and stays one line (DESIGN §8). Not for the beginning of a line.
 */
export function markdownText(text: string): string {
  return unlinked(
    visible(text)
      .replace(EMOJI_START, ":\u200b")
      .replace(/[\\`*_[\]<>|~$&]/g, "\\$&"),
  );
}

/** What GitHub looks for in the page that is made already, an escape does not stop: there a character without width does. */
export function unlinked(text: string): string {
  return text
    .replace(/@(?=[A-Za-z0-9])/g, "@\u200b")
    .replace(/#(?=[0-9])/g, "#\u200b")
    .replace(/\bGH-(?=[0-9])/gi, (word) => `${word}\u200b`)
    .replace(/\b(https?|ftp):\/\//gi, "$1:\u200b//")
    .replace(/\bwww\./gi, "www\u200b.");
}

/** Lines that are safe to show already, in a fence that none of them can close. */
export function codeBlock(lines: readonly string[], language: string): readonly string[] {
  const longest = Math.max(2, ...lines.flatMap((line) => [...line.matchAll(/`+/g)].map(([ticks]) => ticks.length)));
  const fence = "`".repeat(longest + 1);
  return [`${fence}${language}`, ...lines, fence];
}

/** The same as code, in a fence that the text itself cannot close. Not for a cell of a table where it may hold a `|`. */
export function markdownCode(text: string): string {
  const shown = visible(text);
  const longest = Math.max(0, ...[...shown.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = "`".repeat(longest + 1);
  const edge = shown.startsWith("`") || shown.endsWith("`") ? " " : "";
  return shown === "" ? "" : `${fence}${edge}${shown}${edge}${fence}`;
}
