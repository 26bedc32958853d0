import type { Authorship } from "../../../desired/edit/node-statements.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { mayWrite } from "../../../model/github/forge.ts";
import type { Hint } from "../../../model/next-step.ts";
import { markdownText } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { Clock } from "../../../ports/clock.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { ParcelSigner } from "../../../ports/parcel-signatures.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { PullRequestPorts } from "../plan/pull-request.ts";
import { type PlanSubject, type SubjectPorts, trialMergeSubject } from "../plan/pull-request-subject.ts";
import { type CommentAnswer, renderCommentAnswer, replyMarker } from "./comment-answer.ts";
import { type CommentCommand, hasTextBelowCommand, parseCommentCommand } from "./comment-command.ts";

/** The ports of the job that answers comments. It has no key to any node. */
export type CiCommentPorts = PullRequestPorts &
  Pick<Ports, "store" | "branch" | "history" | "signatures"> & { readonly signer: ParcelSigner };

export type CommentPorts = Pick<Ports, "event" | "run" | "forge" | "forgeProblem">;

/** A comment command from an authorized user that has not been answered yet. */
export interface CommentEvent {
  readonly forge: Forge;
  readonly command: CommentCommand;
  readonly comment: number;
  /** True if the comment has further lines, which are not part of the command. */
  readonly hasTextBelow: boolean;
  /** The number of the issue or pull request that has the comment. */
  readonly number: number;
  readonly onPullRequest: boolean;
  readonly author: string;
  /** When the comment was written (RFC 3339), or null if the event omits it. */
  readonly writtenAt: string | null;
}

/**
 * Returns the event's command if it is a new, unanswered comment from a person with write permission. Otherwise it
 * returns the final result of the job.
 */
export async function readCommentEvent(ports: CommentPorts): Promise<CommentEvent | CommandResult> {
  const { event } = ports;
  if (event.name !== "issue_comment")
    return nothingToDoResult(event.name === "unknown" ? event.why : `the event is ${event.name}`);

  const { action, issue, comment, sender } = event.payload;
  if (action !== "created") return nothingToDoResult(`the comment was ${action}; only a new comment is a command`);

  const { user } = comment;
  if (user === null || isBot(user) || (sender !== undefined && isBot(sender)))
    return nothingToDoResult("a bot wrote it");

  const command = parseCommentCommand(comment.body ?? "");
  if (command === null) return nothingToDoResult("it is not a command");

  const { forge } = ports;
  if (forge === null) return failedCommentResult("no-forge", ports.forgeProblem, "set it, and run the job again");

  const author = user.login;
  const details = {
    forge,
    command,
    comment: comment.id,
    hasTextBelow: hasTextBelowCommand(comment.body ?? ""),
    number: issue.number,
    author,
    writtenAt: comment.created_at ?? null,
  };

  const before = await forge.findComment(issue.number, replyMarker(comment.id));
  if (before.kind === "failed")
    return failedCommentResult(before.code, before.message, `${before.hint}; then run this job again`);
  if (before.value !== null) return nothingToDoResult(`it was answered: ${before.value.url}`);

  const permission = await forge.permission(author);
  if (permission.kind === "failed") {
    const hint = `nothing was done: GitHub did not report the permission of ${author}; run this job again`;
    return failedCommentResult(permission.code, permission.message, hint);
  }
  if (mayWrite(permission.value)) return { ...details, onPullRequest: issue.pull_request !== undefined };

  const headline = `Commands need write permission on this repository; ${markdownText(author)} has ${permission.value === "none" ? "none" : permission.value}.`;
  await forge.react(comment.id, "-1");

  const answer = { to: comment.id, headline, output: null, after: [] };
  return postCommentReply(
    { forge, number: issue.number },
    answer,
    textCommandResult(EXIT.ok, { answered: true, allowed: false }, headline),
  );
}

/** Posts the reply to a comment. If that fails, the job fails and prints the reply instead. */
export async function postCommentReply(
  { forge, number }: Pick<CommentEvent, "forge" | "number">,
  answer: CommentAnswer,
  result: CommandResult,
): Promise<CommandResult> {
  const created = await forge.createComment(number, renderCommentAnswer(answer));
  if (created.kind === "ok") return result;
  const { code, message, hint } = created;
  return {
    exitCode: EXIT.failed,
    document: { ok: false, error: { code, message, hint }, outcome: result.document },
    text: (paint) =>
      `${result.text(paint)}${refused({ code, message: `the answer could not be posted: ${message}`, hint: `${hint}; the result is printed above` }, EXIT.failed).text(paint)}`,
  };
}

/** Returns who asked for a change and when, as the fleet's files record it. */
export function authorshipOf({ author }: Pick<CommentEvent, "author">, clock: Clock): Authorship {
  return { by: author, at: `${clock.now().toISOString().slice(0, 19)}Z` };
}

export function textCommandResult(exitCode: number, document: object, text: string): CommandResult {
  return { exitCode, document, text: () => (text.endsWith("\n") ? text : `${text}\n`) };
}

export function nothingToDoResult(why: string): CommandResult {
  return textCommandResult(EXIT.ok, { answered: false, why }, `nothing to do: ${why}`);
}

export function failedCommentResult(code: string, message: string, hint: Hint): CommandResult {
  return refused({ code, message, hint }, EXIT.failed);
}

/** Converts an expected error into a result that can be posted as a reply. Any other error is a bug and is rethrown. */
export function resultFromError(error: unknown): CommandResult {
  if (!(error instanceof ExpectedError)) throw error;
  return failedCommentResult(error.code, error.message, `${error.hint}; then comment again`);
}

/**
 * Returns the trial merge of an open pull request, or a failure. `onMain` is the hint to show if it is no longer open.
 */
export async function trialMergeOf(
  { forge, number }: CommentEvent,
  commits: SubjectPorts["commits"],
  onMain: Hint,
): Promise<PlanSubject | CommandResult> {
  const pull = await forge.pullRequest(number);
  if (pull.kind === "failed") return failedCommentResult(pull.code, pull.message, `${pull.hint}; then comment again`);
  if (pull.value.state !== "open") return failedCommentResult("not-open", `it is ${pull.value.state}`, onMain);
  const change = await trialMergeSubject(pull.value, commits);
  if (change.kind === "refused") return refused(change.refusal, EXIT.failed);
  if (change.kind === "nothing")
    return failedCommentResult("no-change", change.why, "resolve its conflicts if it has any");
  return change.subject;
}

function isBot({ login, type }: { readonly login: string; readonly type?: string | undefined }): boolean {
  return type === "Bot" || login.endsWith("[bot]");
}
