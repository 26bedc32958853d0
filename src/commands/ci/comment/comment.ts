import { type CommentAnswer, renderCommandTable } from "../../../render/github/comment-answer.ts";
import { PLAIN } from "../../../render/text/colour.ts";
import { markdownCode, markdownText } from "../../../render/text/markdown-text.ts";
import type { Ports } from "../../ports.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../result.ts";
import { runRolloutStatus } from "../../rollout/rollout-read.ts";
import { type OperatorCommand, runRolloutSignal } from "../../rollout/rollout-signal.ts";
import { readRollouts } from "../../rollout/rollout-view.ts";
import type { PostCommentResult } from "../plan/post-plan.ts";
import { type PullRequestPorts, planAndReport } from "../plan/pull-request.ts";
import { bumpPullRequest } from "./bump.ts";
import { COMMAND_ROWS, type CommentCommand } from "./comment-command.ts";
import {
  type CommentEvent,
  failedCommentResult,
  postCommentReply,
  readCommentEvent,
  resultFromError,
  textCommandResult,
  trialMergeOf,
} from "./comment-event.ts";
import { dispatchWorkflow, RECONCILE_WORKFLOW } from "./dispatch-workflow.ts";

export type CiCommentPorts = PullRequestPorts & Pick<Ports, "store" | "branch">;

export interface CommentRequest {
  /**
   * The interval between scheduled runs in milliseconds, or null if unknown. A reposted plan needs it to match the
   * original.
   */
  readonly scheduleMs: number | null;
}

/** The rollout signals after which a reconcile run must be started. */
const MOVES_ON: ReadonlySet<OperatorCommand["say"]> = new Set([
  "resume",
  "force",
  "skip",
  "retry",
  "start",
  "approve-canary",
  "promote",
]);

/**
 * Runs `ci comment`, which executes one `/rollcall` comment and replies once, even if the event is delivered twice. It
 * exits with 1 if GitHub or the observed state is unreachable, and 2 if the command is refused.
 */
export async function runCiComment(ports: CiCommentPorts, request: CommentRequest): Promise<CommandResult> {
  const event = await readCommentEvent(ports);
  if ("exitCode" in event) return event;
  await event.forge.react(event.comment, "eyes");
  if (event.command.kind === "plan" && event.command.live) return askForLive(ports, event);
  const outcome = await runCommand(ports, event, request);
  const { exitCode } = outcome.result;
  await event.forge.react(event.comment, exitCode === EXIT.ok ? "+1" : "-1");
  const { headline, output, after, result } = outcome;
  return postCommentReply(event, { to: event.comment, headline, output, after }, result);
}

interface Outcome extends Omit<CommentAnswer, "to"> {
  readonly result: CommandResult;
}

async function runCommand(ports: CiCommentPorts, event: CommentEvent, request: CommentRequest): Promise<Outcome> {
  const { command } = event;
  try {
    switch (command.kind) {
      case "help": {
        const result = textCommandResult(EXIT.ok, { answered: true, command: "help" }, "showed the commands");
        return {
          headline: "Commands you can use here:",
          output: null,
          after: [renderCommandTable(COMMAND_ROWS)],
          result,
        };
      }
      case "unclear":
        return unclear(command);
      case "plan":
        return event.onPullRequest ? await repostPlan(ports, event, request) : notHere("plan");
      case "status":
        return printed(`\`status\` of ${markdownCode(command.unit)}:`, await runRolloutStatus(ports, command.unit));
      case "run":
        return await forwardToReconcile(ports, event, command);
      case "bump": {
        if (!event.onPullRequest) return notHere("bump");
        const { result, after } = await bumpPullRequest(ports, event);
        return { ...printed(result.exitCode === EXIT.ok ? "`bump`:" : "`bump` failed:", result), after };
      }
      case "word":
        return await recordSignal(ports, event, command);
    }
  } catch (error) {
    return printed("The command failed:", resultFromError(error));
  }
}

/** Forwards the command to the reconcile workflow, which has the SSH key and later edits the reply with the result. */
async function forwardToReconcile(
  ports: CiCommentPorts,
  { forge, number, comment, author }: CommentEvent,
  { verb, about }: Extract<CommentCommand, { kind: "run" }>,
): Promise<Outcome> {
  const words = [verb, ...about].join(" ");
  const inputs = { instead: words, answer_to: `${number} ${comment} ${author}` };
  const started = await dispatchWorkflow(ports, forge, RECONCILE_WORKFLOW, { inputs });
  const result = textCommandResult(EXIT.ok, { answered: true, command: words }, `${words} was handed on`);
  return {
    headline: `${markdownCode(words)}: ${started} The result will stand here.`,
    output: null,
    after: [],
    result,
  };
}

async function recordSignal(
  ports: CiCommentPorts,
  { comment, author, forge }: CommentEvent,
  command: Extract<CommentCommand, { kind: "word" }>,
): Promise<Outcome> {
  const { kind: _kind, ...asked } = command;
  const runId = `comment-${comment}`;
  const title = `${markdownCode(`${asked.say} ${asked.unit}`)}`;
  const { store } = await readRollouts(ports);
  // Skip a comment that was already recorded, because applying `force` twice could open a second gate.
  if ((await store.read()).observed.paths.some((path) => path.endsWith(`/${runId}.jsonl`))) {
    const result = textCommandResult(
      EXIT.ok,
      { answered: true, recorded: false, why: "recorded before" },
      "it was recorded before",
    );
    return { headline: `${title} was already recorded from this comment.`, output: null, after: [], result };
  }
  const result = await runRolloutSignal(ports, { ...asked, by: author, runId });
  if (result.exitCode !== EXIT.ok) return printed(`${title} was refused:`, result);
  const recorded = (result.document as { readonly recorded?: boolean }).recorded === true;
  const outcome = printed(recorded ? `${title} is recorded.` : `${title}: there was nothing to record.`, result);
  if (!MOVES_ON.has(asked.say)) return outcome;
  return { ...outcome, after: [await dispatchWorkflow(ports, forge, RECONCILE_WORKFLOW)] };
}

/** Requests a live plan from the next job, which has the SSH key and posts the reply. */
async function askForLive(ports: CiCommentPorts, event: CommentEvent): Promise<CommandResult> {
  if (!event.onPullRequest) {
    const { result, ...answer } = notHere("plan");
    await event.forge.react(event.comment, "-1");
    return postCommentReply(event, { to: event.comment, ...answer }, result);
  }
  await ports.run.output("live", "true");
  return textCommandResult(
    EXIT.ok,
    { answered: false, live: true },
    `a live plan of #${event.number} follows in the next job`,
  );
}

/** Recomputes and reposts the plan of the pull request from its trial merge. */
async function repostPlan(
  ports: CiCommentPorts,
  event: CommentEvent,
  { scheduleMs }: CommentRequest,
): Promise<Outcome> {
  const change = await trialMergeOf(event, ports.commits, "rollcall plan, on main");
  if ("exitCode" in change) return printed(NO_PLAN, change);
  const result = await planAndReport(ports, change, { fromRun: true, scheduleMs });
  const { comment } = result.document as { readonly comment?: PostCommentResult };
  if (comment === undefined) return printed(NO_PLAN, result);
  if (comment.kind === "failed")
    return printed(NO_PLAN, failedCommentResult("not-posted", comment.problem, "comment again"));
  const headline =
    comment.kind === "posted"
      ? `[The plan](${comment.url}) was posted again.`
      : `The plan was not posted: ${markdownText(comment.why)}.`;
  return { headline, output: null, after: [], result };
}

const NO_PLAN = "No new plan:";

function notHere(verb: string): Outcome {
  return unclear({ message: `${verb} works on pull requests; this is an issue`, hint: "comment on the pull request" });
}

function unclear({ message, hint }: Omit<Refusal, "code">): Outcome {
  const result = refused({ code: "unclear", message, hint }, EXIT.refused);
  return { headline: "Nothing was done.", output: result.text(PLAIN), after: [], result };
}

function printed(headline: string, result: CommandResult): Outcome {
  return { headline, output: result.text(PLAIN), after: [], result };
}
