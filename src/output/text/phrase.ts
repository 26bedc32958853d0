import { markdownCode, markdownText } from "../markdown/markdown-text.ts";
import { formatNodeNames } from "./node-names.ts";
import { escapeUnprintable } from "./printable.ts";
import { truncateText } from "./truncate-text.ts";

/** A piece of a line. Only `words` are rollcall's own; everything else is escaped when it is printed. */
type Part =
  | { readonly kind: "words" | "text" | "code" | "strong"; readonly value: string }
  | { readonly kind: "list"; readonly members: readonly Phrase[]; readonly max: number };

/** One line that can be printed as Markdown or as plain text. */
export type Phrase = readonly Part[];

/** Builds a phrase from a template. Interpolated strings are treated as untrusted text. */
export function phrase(literals: TemplateStringsArray, ...values: readonly (Phrase | string | number)[]): Phrase {
  return literals.flatMap((literal, index): Phrase => {
    const value = values[index] ?? [];
    const after: Phrase = typeof value === "object" ? value : [{ kind: "text", value: String(value) }];
    return literal === "" ? after : [{ kind: "words", value: literal }, ...after];
  });
}

export function code(value: string): Phrase {
  return [{ kind: "code", value }];
}

export function strong(value: string): Phrase {
  return [{ kind: "strong", value }];
}

/** Joins at most `max` members with commas, and counts the rest. */
export function list(members: readonly Phrase[], max = 8): Phrase {
  return [{ kind: "list", members, max }];
}

export function joinPhrases(phrases: readonly Phrase[], separator: string): Phrase {
  return phrases.flatMap(
    (phrase, index): Phrase => (index === 0 ? phrase : [{ kind: "words", value: separator }, ...phrase]),
  );
}

export function pullRequestLink(number: number): Phrase {
  return [{ kind: "words", value: `#${number}` }];
}

/** Names nodes, with their number if ranges or omissions hide it. */
export function nodeNames(nodes: readonly string[]): Phrase {
  const names = code(formatNodeNames(nodes));
  return nodes.length > 3 ? phrase`${nodes.length} nodes (${names})` : names;
}

/** The limits of a shortened comment. */
interface PhraseLimits {
  readonly characters: number;
  readonly lines: number;
}

export function phraseMarkdown(parts: Phrase, limits: PhraseLimits): string {
  return parts
    .map((part) => {
      if (part.kind === "list")
        return formatList(part.members, Math.min(part.max, Math.max(1, limits.lines)), (phrase) =>
          phraseMarkdown(phrase, limits),
        );
      if (part.kind === "words") return part.value;
      const value = truncateText(part.value, limits.characters);
      if (part.kind === "code") return markdownCode(value);
      return part.kind === "strong" ? `**${markdownText(value)}**` : markdownText(value);
    })
    .join("");
}

export function phraseText(parts: Phrase): string {
  return parts
    .map((part) =>
      part.kind === "list" ? formatList(part.members, part.max, phraseText) : escapeUnprintable(part.value),
    )
    .join("");
}

function formatList(members: readonly Phrase[], max: number, format: (member: Phrase) => string): string {
  const shown = members.slice(0, max).map(format).join(", ");
  return members.length > max ? `${shown} and ${members.length - max} more` : shown;
}
