import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { ACTION_WINDOW_MS, isExpired } from "../../../plan/actions/action-logs.ts";
import { loadMergedState } from "../../../workspace/merged-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { OperatorAction } from "../../restarts/actions/contract.ts";
import { runActionCommand } from "../../restarts/actions/run-action-command.ts";
import { REBOOT_ACTION } from "../../restarts/reboot-action.ts";
import { restartAction } from "../../restarts/restart-action.ts";
import type { MainRunPorts } from "../../rollouts/main-run.ts";
import type { CiCommentPorts, CommentEvent } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome } from "./comment-outcome.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { dispatchFromComment } from "./dispatch-comment.ts";
import { RECONCILE_WORKFLOW } from "./dispatch-workflow.ts";

type ActionComment = CommandOfKind<"restart" | "reboot">;

/** The actions that a comment may request. Any other exists only on the command line. */
const ACTIONS: Readonly<Record<ActionComment["kind"], (command: ActionComment) => OperatorAction>> = {
  restart: ({ services }) => restartAction(services),
  reboot: () => REBOOT_ACTION,
};

export function isActionComment(command: { readonly kind: string } | null): command is ActionComment {
  return command !== null && Object.hasOwn(ACTIONS, command.kind);
}

/** Forwards the command to the reconcile workflow, together with the time of its comment. */
export async function forwardAction(
  ports: CiCommentPorts,
  event: CommentEvent,
  command: ActionComment,
): Promise<CommentOutcome> {
  const writtenAt = event.writtenAt ?? ports.clock.now().toISOString();
  const refusal = await refuseUnlistedOrLate(ports, command, writtenAt);
  if (refusal !== null) return printedOutcome("Nothing was done.", refusal);

  const { kind, unit, nodes, services, reason } = command;
  const words = [kind, ...(unit === null ? [] : [unit]), ...nodes, ...services.map((name) => `--service ${name}`)].join(
    " ",
  );
  const inputs = {
    instead: `${words} --reason "${reason.replace(/["\\]/g, "\\$&")}"`,
    answer_to: `${event.number} ${event.comment} ${event.author} ${writtenAt}`,
  };
  return dispatchFromComment(ports, event, words, RECONCILE_WORKFLOW, inputs, "The result will appear here.");
}

interface Request {
  /** The workflow's input `answer_to`, or null if a person started the workflow without it. */
  readonly answerTo: string | null;
  readonly author: string;
}

/** Runs a forwarded action. The checks are repeated, since the job may start late, or be started by hand. */
export async function runRequestedAction(
  ports: MainRunPorts,
  command: ActionComment,
  { answerTo, author }: Request,
): Promise<CommandResult> {
  const [, comment = "", , writtenAt] = answerTo?.split(" ") ?? [];
  const { kind, unit, nodes, reason } = command;
  if (!/^\d{1,20}$/.test(comment) || writtenAt === undefined) {
    // Only the comment's id tells a job that runs again from a new request.
    const hint = `write /rollcall ${kind} as a comment on an issue or pull request`;
    return refused({ code: "usage", message: `${kind} runs here only for a comment`, hint }, EXIT.usage);
  }

  const options = {
    action: ACTIONS[kind](command),
    unit,
    nodes,
    reason,
    comment,
    actor: author,
    holder: author,
    dryRun: false,
    fromStart: false,
  };
  return (await refuseUnlistedOrLate(ports, command, writtenAt)) ?? runActionCommand(ports, options);
}

/** Refuses a command that `github.allow_comments` does not list, or whose comment is too old. */
export async function refuseUnlistedOrLate(
  { repository, clock }: Pick<Ports, "repository" | "clock">,
  { kind }: ActionComment | CommandOfKind<"rollback">,
  writtenAt: string,
): Promise<CommandResult | null> {
  const merged = await loadMergedState(repository);
  if ("exitCode" in merged) return merged;
  if (merged.state.fleet.github?.allow_comments?.includes(kind) !== true) {
    const message = `this fleet does not allow ${kind} as a comment`;
    const hint = `merge github: { allow_comments: [${kind}] } in roster/fleet.yaml, or use the command line`;
    return refused({ code: "comment-not-allowed", message, hint }, EXIT.refused);
  }
  if (!isExpired(Date.parse(writtenAt), clock.now())) return null;

  const message = `the comment is more than ${ACTION_WINDOW_MS / 3_600_000} hours old`;
  return refused(
    { code: "request-expired", message, hint: `write a new comment if the ${kind} is still needed` },
    EXIT.refused,
  );
}
