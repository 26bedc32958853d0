import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { Ports, RunFactory } from "../../../workspace/ports.ts";
import { type Selection, WHOLE_FLEET } from "../../../workspace/selectors.ts";
import { runAudit } from "../../audit/audit.ts";
import { runCheck } from "../../audit/check.ts";
import { runApply } from "../../rollouts/apply/apply.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import { reportStageDeployments } from "../merge/stage-deployments.ts";
import { postPlan } from "../plan/post-plan.ts";
import type { ReplanPort } from "../plan/replan-overlaps.ts";
import { describeHolds } from "../status/find-holds.ts";
import { unsettledUnits } from "../status/merge-statuses.ts";
import { refreshMergeStatuses } from "../status/refresh-statuses.ts";
import { isActionComment, runRequestedAction } from "./action-comment.ts";
import { renderCommentAnswer, replyMarker } from "./comment-answer.ts";
import { parseCommentCommand } from "./comment-command.ts";
import { resultFromError } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome } from "./comment-outcome.ts";
import { type CommandOfKind, isUnitOperand, type ValidCommand } from "./comment-syntax.ts";
import { type KeepCommentPorts, prepareKeep } from "./keep-comment.ts";
import { describeHandEdits, repairedExceptWaiting } from "./node-replies.ts";
import { followUpRollback, runRequestedRollback } from "./rollback-comment.ts";

interface RequestedCommand {
  /** The command to run, such as `apply web-01 web-02` or `check role:edge`. */
  readonly instead: string;
  /** The requesting comment as `ISSUE COMMENT AUTHOR [TIME]`, or null if the workflow was started manually. */
  readonly answerTo: string | null;
  readonly actor: string;
}

type Work<Given> = (work: (given: Given) => Promise<CommandResult>) => Promise<CommandResult>;

/** The two ways to connect to nodes. With the second, the work stops at a safe point when the job is canceled. */
interface Connections {
  readonly overNodes: Work<RunFactory>;
  readonly untilInterrupted: Work<Pick<Ports, "open" | "interrupted">>;
}

type AskedPorts = Omit<KeepCommentPorts, "open"> & ReplanPort & Pick<Ports, "recheck" | "history">;

/**
 * Runs `ci reconcile --instead`, which executes a comment's `apply`, `check`, `audit`, `keep`, `restart`, `reboot` or
 * `rollback` in the job that has the SSH key. A failure to post the reply does not change the exit code.
 */
export async function runRequestedCommand(
  ports: AskedPorts,
  { instead, answerTo, actor }: RequestedCommand,
  { overNodes, untilInterrupted }: Connections,
): Promise<CommandResult> {
  const command = parseCommentCommand(`/rollcall ${instead}`);
  if (command?.kind !== "run" && command?.kind !== "rollback" && !isActionComment(command)) {
    const hint = "write apply, check or audit with a unit or nodes, or keep with a node and an item: apply web-01";
    return refused({ code: "usage", message: `this workflow cannot run ${JSON.stringify(instead)}`, hint }, EXIT.usage);
  }

  const [number, comment] = answerTo?.split(" ").map(Number) ?? [];
  const origin = number === undefined || comment === undefined ? null : { number, comment };
  const author = requestAuthorOf({ answerTo, actor });
  const movesVersions = command.kind === "rollback" || (command.kind === "run" && command.verb === "apply");
  // If observed state cannot be read, the command itself says so.
  const before = movesVersions ? await readRollouts(ports).catch(() => null) : null;
  let prepared: CommentOutcome | undefined;

  let notes: readonly string[] = [];
  const running =
    command.kind !== "run"
      ? untilInterrupted((nodes) =>
          command.kind === "rollback"
            ? runRequestedRollback({ ...ports, ...nodes }, command, { origin, author })
            : runRequestedAction({ ...ports, ...nodes }, command, { answerTo, author }),
        )
      : overNodes(async (open) => {
          if (command.verb !== "keep") {
            const ran = await runOnNodes(ports, open, command, author);
            if (command.verb === "check") notes = await describeHandEdits({ ...ports, open }, ran);
            if (command.verb === "apply" && ran.exitCode !== EXIT.ok) {
              const { unit, nodes } = selectionOf(command.about);
              notes = await describeHolds(ports, unit === null ? [] : [unit], nodes);
            }
            return ran;
          }

          const [node = "", item = ""] = command.about;
          prepared = await prepareKeep({ ...ports, open }, { node, item }, { author, origin });
          return prepared.result;
        });
  const ran = await running.catch(resultFromError);
  if (command.kind === "rollback") notes = await followUpRollback(ports, command, { origin, author });

  // A failure is shown from `ran`, in which secrets are masked.
  const { headline, output, after, result } =
    prepared !== undefined && ran.exitCode === EXIT.ok
      ? { ...prepared, result: ran }
      : outcomeOf(instead, command, ran);
  const answer = renderCommentAnswer({ to: origin?.comment ?? 0, headline, output, after: [...after, ...notes] });
  await ports.run.summary(answer);

  if (origin !== null) await postResult(ports, origin.number, origin.comment, answer);
  if (before?.state?.fleet.github?.deployments) await reportStageDeployments(ports, before.observedState.states);
  await ports.replan?.(command.kind === "rollback" && !command.dryRun ? command.units : []);
  return result;
}

function outcomeOf(asked: string, command: ValidCommand, result: CommandResult): CommentOutcome {
  const isRepair = command.kind === "run" && command.verb === "apply" && !command.about.some(isUnitOperand);
  const isUnchanged =
    command.kind === "rollback" && (result.document as { already_returned?: boolean }).already_returned;
  const done = isUnchanged ? "changed nothing" : "is done";
  const ended = result.exitCode === EXIT.ok ? done : `ended with exit code ${result.exitCode}`;
  return (
    (isRepair ? repairedExceptWaiting(result) : null) ?? printedOutcome(`${markdownCode(asked)} ${ended}:`, result)
  );
}

async function runOnNodes(
  ports: AskedPorts,
  open: RunFactory,
  { verb, about }: CommandOfKind<"run">,
  actor: string,
): Promise<CommandResult> {
  const wanted = selectionOf(about);
  if (verb === "audit") return runAudit({ ...ports, open }, wanted);
  if (verb === "check") return runCheck({ ...ports, open }, { ...wanted, diff: false });

  const unfinished = unsettledUnits((await readRollouts(ports)).plans ?? []);
  const options = { dryRun: false, allowUnmerged: false, reason: null, diff: false };
  const result = await runApply(
    ports.repository,
    open,
    { ...wanted, ...options },
    { store: ports.store, signatures: ports.signatures, actor },
  );

  if (unfinished.length > 0) await refreshMergeStatuses(ports, unfinished);
  return result;
}

/**
 * Returns the user to record. The comment's author is trusted only if a bot started the workflow, since a person could
 * enter any name.
 */
export function requestAuthorOf({ answerTo, actor }: Pick<RequestedCommand, "answerTo" | "actor">): string {
  const author = answerTo?.split(" ")[2];
  return actor.endsWith("[bot]") ? (author ?? actor) : actor;
}

/** Posts the result by editing the reply that announced the start of the run. */
async function postResult({ forge, run }: AskedPorts, issue: number, to: number, answer: string): Promise<void> {
  if (forge === null) return;
  const found = await forge.findComment(issue, replyMarker(to));
  const posting = await postPlan(forge, issue, answer, found.kind === "ok" ? found.value : null);
  if (posting.kind === "failed") run.annotate({ level: "warning", text: `the answer: ${posting.problem}` });
}

function selectionOf(about: readonly string[]): Selection {
  const nodes = about.filter((operand) => !isUnitOperand(operand));
  return { ...WHOLE_FLEET, unit: about.find(isUnitOperand) ?? null, nodes };
}
