import type { CommentAnswer } from "../../../render/github/comment-answer.ts";
import { PLAIN } from "../../../render/text/colour.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../result.ts";

/** What a comment command did: the text of its reply, and the result of the job. */
export interface CommentOutcome extends Omit<CommentAnswer, "to"> {
  readonly result: CommandResult;
}

/** Replies with a headline and the result's own text. */
export function printedOutcome(headline: string, result: CommandResult): CommentOutcome {
  return { headline, output: result.text(PLAIN), after: [], result };
}

/** Replies that the command was refused before it changed anything. */
export function refusedOutcome(refusal: Refusal): CommentOutcome {
  return printedOutcome("Nothing was done.", refused(refusal, EXIT.refused));
}

/** Refuses a command that was written on an issue although it needs a pull request. */
export function needsPullRequestOutcome(verb: string): CommentOutcome {
  const message = `${verb} works on pull requests; this is an issue`;
  return refusedOutcome({ code: "unclear", message, hint: "comment on the pull request" });
}
