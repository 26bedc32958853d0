import { COMMENT_PAINT } from "../../../output/markdown/comment-advice.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { CommentAnswer } from "./comment-answer.ts";

/** What a comment command did: the text of its reply, and the result of the job. */
export interface CommentOutcome extends Omit<CommentAnswer, "to"> {
  readonly result: CommandResult;
  /** True if the command did just what it says, so that a reaction is enough. A reply would notify every subscriber. */
  readonly isRoutine?: boolean;
}

/** Replies with a headline and the result's own text. With `startsRun`, the reply says itself how the next run begins. */
export function printedOutcome(headline: string, result: CommandResult, startsRun = false): CommentOutcome {
  return { headline, output: result.text({ ...COMMENT_PAINT, startsRun }), after: [], result };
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

/** Joins the results for several units. The first failure decides the exit code and the document. */
export function joinResults(results: readonly CommandResult[]): CommandResult {
  const main = results.find(({ exitCode }) => exitCode !== EXIT.ok) ?? results[0];
  return {
    exitCode: main?.exitCode ?? EXIT.ok,
    document: { ...(main?.document as object), results: results.map(({ document }) => document) },
    text: (paint) => [...new Set(results.map(({ text }) => text(paint)))].join(""),
  };
}
