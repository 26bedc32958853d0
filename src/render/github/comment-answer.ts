import { codeBlock, markdownCode, markdownText } from "../text/markdown-text.ts";

/** GitHub takes 65,536; an answer that long is one that nobody reads. */
const MAX_CHARACTERS = 20_000;

/** The first line of the one answer to a comment: the same event twice finds it. */
export function answerMark(comment: number): string {
  return `<!-- rollcall:answer to=${comment} -->`;
}

export interface CommentAnswer {
  /** The comment that is answered. */
  readonly to: number;
  /** One sentence of our own. */
  readonly headline: string;
  /** What a verb printed; untrusted words are in it. null: nothing. */
  readonly output: string | null;
  /** Markdown of our own after it: what follows, what to do. */
  readonly after: readonly string[];
}

/** The answer to a command in a comment (DESIGN §6). Nothing in `output` becomes Markdown, a mention or a mark. */
export function renderCommentAnswer({ to, headline, output, after }: CommentAnswer): string {
  const printed = output === null || output.trim() === "" ? [] : [printedLines(output)];
  return `${[`${answerMark(to)}\n${headline}`, ...printed, ...after].join("\n\n")}\n`;
}

export function renderCommandTable(rows: readonly { readonly usage: string; readonly does: string }[]): string {
  const lines = rows.map(({ usage, does }) => `| ${markdownCode(`/rollcall ${usage}`)} | ${markdownText(does)} |`);
  const units =
    "`UNIT` is `role:NAME`, or one rollout of it, `role:NAME@DIGEST`. One command per comment, in its first line.";
  return ["| command | does |", "|---|---|", ...lines, "", units].join("\n");
}

function printedLines(text: string): string {
  const shown =
    text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}\n… see the run's log for the rest` : text;
  return codeBlock(shown.trimEnd().split("\n"), "text").join("\n");
}
