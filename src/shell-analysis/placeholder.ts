import { type StepJudgement, stepJudgement } from "./verdict.ts";

const TAG = /\{\{-?[ \t]*(\.?[A-Za-z_][\w.[\]'-]*)[ \t]*(?:\|[^{}\n]*)?\}\}/g;
const GO_TEMPLATE = /^(\.|(end|else|println|break|continue)$)/;
const TAKES_GO_TEMPLATES = /\b(docker|podman|nerdctl|buildah|skopeo|go)\b|format|template/;

/** Finds a tag that a template engine should have filled in. Steps are not templates, so the node would get the braces as they are. */
export function unfilledPlaceholder(text: string): StepJudgement | undefined {
  if (!text.includes("{{")) return undefined;

  for (const line of commandLines(text)) {
    for (const { 0: tag, 1: name = "", index } of line.matchAll(TAG)) {
      if ((GO_TEMPLATE.test(name) && TAKES_GO_TEMPLATES.test(text)) || isSearchedFor(line.slice(0, index))) continue;
      return stepJudgement("prose", {
        reason: `${tag} is never substituted, because steps are not templates`,
        hint: "use the literal value, or ship the text as a payload file",
      });
    }
  }
  return undefined;
}

/**
 * Returns whether a template tag is the pattern of a `sed` substitution or a negated `grep`, which are legitimate uses.
 */
function isSearchedFor(before: string): boolean {
  return /\bs([/|#,@])(?:(?!\1).)*$/.test(before) || /! *grep [^;|&]*$/.test(before);
}

/** Returns a script's lines without comments and here-documents, which may contain another program's templates. */
function commandLines(text: string): readonly string[] {
  const lines: string[] = [];
  let delimiter: string | undefined;
  for (const line of text.split("\n")) {
    if (delimiter === undefined) {
      lines.push(line.replace(/(^|\s)#.*/, ""));
      delimiter = /<<-? *['"\\]?([A-Za-z_]\w*)/.exec(line)?.[1];
    } else if (line.trim() === delimiter) delimiter = undefined;
  }
  return lines;
}
