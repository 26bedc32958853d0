import { escapeUnprintable } from "../text/printable.ts";

/**
 * Matches a colon that GitHub would treat as the start of an emoji, as in `root:x:0`. Times and labels such as
 * `role:web:` are excluded, so that they can be copied.
 */
const EMOJI_START = /:(?!\d{1,2}:)(?!(?<=\w:)[\w-]+:(?: |$))(?=[a-z0-9_+-]+:)/g;

/**
 * Escapes untrusted text for GitHub Markdown, so that it stays on one line and creates no links, HTML or mentions. It
 * is not safe at the start of a line.
 */
export function markdownText(text: string): string {
  return disableAutolinks(
    escapeUnprintable(text)
      .replace(EMOJI_START, ":\u200b")
      .replace(/[\\`*_[\]<>|~$&]/g, "\\$&"),
  );
}

/**
 * Breaks mentions, references and URLs with a zero-width space, because GitHub links them even when they are escaped.
 */
export function disableAutolinks(text: string): string {
  return text
    .replace(/@(?=[A-Za-z0-9])/g, "@\u200b")
    .replace(/#(?=[0-9])/g, "#\u200b")
    .replace(/\bGH-(?=[0-9])/gi, (word) => `${word}\u200b`)
    .replace(/\b(https?|ftp):\/\//gi, "$1:\u200b//")
    .replace(/\bwww\./gi, "www\u200b.");
}

/** Wraps already sanitized lines in a code fence that none of them can close. */
export function codeBlock(lines: readonly string[], language: string): readonly string[] {
  const longest = Math.max(2, ...lines.flatMap((line) => [...line.matchAll(/`+/g)].map(([ticks]) => ticks.length)));
  const fence = "`".repeat(longest + 1);
  return [`${fence}${language}`, ...lines, fence];
}

/** Formats untrusted text as inline code that it cannot break out of. In a table cell, use `codeCell` instead. */
export function markdownCode(text: string): string {
  const shown = escapeUnprintable(text);
  const longest = Math.max(0, ...[...shown.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = "`".repeat(longest + 1);
  const edge = shown.startsWith("`") || shown.endsWith("`") ? " " : "";
  return shown === "" ? "" : `${fence}${edge}${shown}${edge}${fence}`;
}
