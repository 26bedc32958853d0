import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import { acceptPlan } from "./accept-comment.ts";
import { forwardAction } from "./action-comment.ts";
import { bumpPullRequest } from "./bump.ts";
import { renderCommandTable } from "./comment-answer.ts";
import { COMMAND_ROWS } from "./comment-command.ts";
import {
  type CiCommentPorts,
  type CommentEvent,
  postCommentReply,
  readCommentEvent,
  resultFromError,
  textCommandResult,
} from "./comment-event.ts";
import { type CommentOutcome, needsPullRequestOutcome, printedOutcome, refusedOutcome } from "./comment-outcome.ts";
import { COMMENT_SYNTAX, type CommandOfKind, type ValidCommand } from "./comment-syntax.ts";
import { forwardToReconcile, startReconcile } from "./dispatch-comment.ts";
import { recordFreeze } from "./freeze-comment.ts";
import { answerHistory } from "./history-comment.ts";
import { registerParcels } from "./register-comment.ts";
import { repostPlan } from "./repost-plan.ts";
import { prepareRevert } from "./revert-comment.ts";
import { requestRollback } from "./rollback-comment.ts";
import { prepareClaim, prepareNodeDown, prepareNodeUp } from "./roster-comment.ts";
import { recordSignals } from "./signal-comment.ts";
import { answerStatus } from "./status-comment.ts";

export interface CommentRequest {
  /**
   * The interval between scheduled runs in milliseconds, or null if unknown. A reposted plan needs it to match the
   * original.
   */
  readonly scheduleMs: number | null;
}

type Handler<Command> = (
  ports: CiCommentPorts,
  event: CommentEvent,
  command: Command,
  request: CommentRequest,
) => Promise<CommentOutcome>;

/** The handler for each kind of command in comment-syntax.ts. The author's write permission is already checked. */
const HANDLERS: { readonly [Kind in ValidCommand["kind"]]: Handler<CommandOfKind<Kind>> } = {
  help: showHelp,
  plan: onPullRequest((ports, event, _command, { scheduleMs }) => repostPlan(ports, event, scheduleMs)),
  bump: onPullRequest(bump),
  register: onPullRequest(registerParcels),
  accept: acceptPlan,
  status: answerStatus,
  history: answerHistory,
  signal: recordSignals,
  freeze: recordFreeze,
  unfreeze: recordFreeze,
  run: forwardToReconcile,
  restart: forwardAction,
  reboot: forwardAction,
  rollback: requestRollback,
  reconcile: startReconcile,
  revert: prepareRevert,
  down: prepareNodeDown,
  up: prepareNodeUp,
  claim: prepareClaim,
};

/**
 * Runs `ci comment`, which executes one `/rollcall` comment and replies at most once, even if the event is delivered twice. It
 * exits with 1 if GitHub or the observed state is unreachable, and 2 if the command is refused.
 */
export async function runCiComment(ports: CiCommentPorts, request: CommentRequest): Promise<CommandResult> {
  const event = await readCommentEvent(ports);
  if ("exitCode" in event) return event;
  await event.forge.react(event.comment, "eyes");
  if (event.command.kind === "plan" && event.command.live && event.onPullRequest) return askForLive(ports, event);
  const { headline, output, after, result, isRoutine } = await runCommand(ports, event, request);
  const reaction = await event.forge.react(event.comment, result.exitCode === EXIT.ok ? "+1" : "-1");
  if (isRoutine && result.exitCode === EXIT.ok && reaction.kind === "ok" && !event.hasTextBelow) return result;
  const notes = event.hasTextBelow ? ["Only the first line of your comment was read as the command."] : [];
  return postCommentReply(event, { to: event.comment, headline, output, after: [...after, ...notes] }, result);
}

async function runCommand(
  ports: CiCommentPorts,
  event: CommentEvent,
  request: CommentRequest,
): Promise<CommentOutcome> {
  const { command } = event;
  if (command.kind === "unclear")
    return refusedOutcome({ code: "unclear", message: command.message, hint: command.hint });

  try {
    const outcome = await (HANDLERS[command.kind] as Handler<ValidCommand>)(ports, event, command, request);
    return outcome.result.exitCode === EXIT.ok
      ? outcome
      : { ...outcome, after: [...outcome.after, usageNote(command)] };
  } catch (error) {
    return printedOutcome("The command failed:", resultFromError(error));
  }
}

/** Only the fleet can tell that a well-formed name is wrong, so every refusal shows the command's form. */
function usageNote(command: ValidCommand): string {
  const verb = command.kind === "signal" ? command.say : command.kind === "run" ? command.verb : command.kind;
  return `<sub>Usage: ${markdownCode(`/rollcall ${COMMENT_SYNTAX[verb].usage}`)}</sub>`;
}

/** Restricts a handler to comments on pull requests. */
function onPullRequest<Command extends ValidCommand>(handler: Handler<Command>): Handler<Command> {
  return async (ports, event, command, request) =>
    event.onPullRequest ? handler(ports, event, command, request) : needsPullRequestOutcome(command.kind);
}

async function showHelp(): Promise<CommentOutcome> {
  const result = textCommandResult(EXIT.ok, { answered: true, command: "help" }, "showed the commands");
  return { headline: "Commands you can use here:", output: null, after: [renderCommandTable(COMMAND_ROWS)], result };
}

async function bump(ports: CiCommentPorts, event: CommentEvent): Promise<CommentOutcome> {
  const { result, after } = await bumpPullRequest(ports, event);
  return { ...printedOutcome(result.exitCode === EXIT.ok ? "`bump`:" : "`bump` failed:", result), after };
}

/** Requests a live plan from the next job, which has the SSH key and posts the reply. */
async function askForLive(ports: CiCommentPorts, event: CommentEvent): Promise<CommandResult> {
  await ports.run.output("live", "true");
  return textCommandResult(
    EXIT.ok,
    { answered: false, live: true },
    `a live plan of #${event.number} follows in the next job`,
  );
}
