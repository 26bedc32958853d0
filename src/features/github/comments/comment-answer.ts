import { codeBlock, markdownCode } from "../../../output/markdown/markdown-text.ts";

/** The maximum length of command output in a reply. It is well below GitHub's limit of 65,536, for readability. */
const MAX_CHARACTERS = 20_000;

/** Returns the hidden marker of the reply to a comment, by which a redelivered event finds it. */
export function replyMarker(comment: number): string {
  return `<!-- rollcall:answer to=${comment} -->`;
}

export interface CommentAnswer {
  /** The ID of the comment being answered. */
  readonly to: number;
  /** A one-sentence headline in trusted Markdown. */
  readonly headline: string;
  /** The command's output, which may contain untrusted text, or null if there is none. */
  readonly output: string | null;
  /** Trusted Markdown paragraphs to show after the output. */
  readonly after: readonly string[];
}

/**
 * Renders the reply to a comment command. `output` goes into a code block, so it cannot inject Markdown, mentions or
 * markers.
 */
export function renderCommentAnswer({ to, headline, output, after }: CommentAnswer): string {
  const printed = output === null || output.trim() === "" ? [] : [printedLines(output)];
  return `${[`${replyMarker(to)}\n${headline}`, ...printed, ...after].join("\n\n")}\n`;
}

export function renderCommandTable(rows: readonly { readonly usage: string; readonly does: string }[]): string {
  const lines = rows.map(({ usage, does }) => `| ${markdownCode(`/rollcall ${usage}`)} | ${does} |`);
  const units =
    "`UNIT` is `role:NAME`, or one rollout of it, `role:NAME@DIGEST`. Without one, a command applies to this merged pull request or rollout issue. One command per comment, in its first line.";
  return ["| command | does |", "|---|---|", ...lines, "", units].join("\n");
}

function printedLines(text: string): string {
  const shown =
    text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}\n… see the run's log for the rest` : text;
  return codeBlock(shown.trimEnd().split("\n"), "text").join("\n");
}
