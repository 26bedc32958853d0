import { MergeHistory, WITHOUT_GITHUB } from "../../../engine/releases/merge-history.ts";
import { rollbackWords } from "../../../model/next-step.ts";
import { parseUnit } from "../../../model/unit.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import { loadMergedState, type MergedState } from "../../../workspace/merged-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { type RollbackOrder, recordRollback } from "../../rollback/record-rollback.ts";
import { commandOf } from "../../rollback/request/rollback-request.ts";
import { type RollbackPorts, runRecordedRollback, runRollbackCommand } from "../../rollback/rollback.ts";
import { unwrittenStore } from "../../rollouts/apply/preview-apply.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import { refreshMergeStatuses } from "../status/refresh-statuses.ts";
import { refuseUnlistedOrLate } from "./action-comment.ts";
import { type CiCommentPorts, type CommentEvent, resultFromError } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome, refusedOutcome } from "./comment-outcome.ts";
import { type CommentScope, pinMain, readCommentScope } from "./comment-scope.ts";
import { type CommandOfKind, isUnitOperand } from "./comment-syntax.ts";
import { dispatchFromComment } from "./dispatch-comment.ts";
import { RECONCILE_WORKFLOW } from "./dispatch-workflow.ts";
import { prepareRevert, type RevertPorts } from "./revert-comment.ts";
import { recordSignals } from "./signal-comment.ts";

type RollbackCommand = CommandOfKind<"rollback">;

/**
 * Records the rollback of roles, which also stops a run that is releasing them, and starts the job that carries it out. A
 * parcel is rolled back by a signal instead.
 */
export async function requestRollback(
  given: CiCommentPorts,
  event: CommentEvent,
  command: RollbackCommand,
): Promise<CommentOutcome> {
  const { main, ports } = await pinMain(given);
  const { wanted, units: declared, store } = await readRollouts(ports);
  const scope = await readCommentScope(ports, event, main, wanted);
  const listed = command.units.length > 0 ? command.units : (scope?.units ?? []);
  const roles = listed.filter((unit) => parseUnit(unit)?.kind === "role");
  const namesParcel = command.units.some((unit) => parseUnit(unit)?.kind === "parcel");
  if (roles.length === 0 || namesParcel || listed.some((unit) => declared.get(unit)?.kind === "upgrade"))
    return signalParcels(ports, event, command, roles);

  const refusal = await refuseUnlistedOrLate(ports, command, event.writtenAt ?? ports.clock.now().toISOString());
  const merged = refusal ?? (await loadMergedState(ports.repository));
  if ("exitCode" in merged) {
    const revert = markdownCode(["/rollcall revert", ...command.units.slice(0, 1)].join(" "));
    return { ...printedOutcome("Nothing was done.", merged), after: [`${revert} prepares a pull request instead.`] };
  }

  const order = orderOf(command, scope, merged, event);
  if ("code" in order) return refusedOutcome(order);

  // A dry run is refused here like the request itself, which saves a job.
  const units = await recordRollback(ports, merged, command.dryRun ? unwrittenStore(await store.read()) : store, order);
  if ("code" in units) return refusedOutcome(units);

  // The request has been checked, so its values are single words.
  const words = (command.dryRun ? rollbackWords(commandOf(order)) : ["rollback", ...units]).join(" ");
  const inputs = { instead: words, answer_to: `${event.number} ${event.comment} ${event.author}` };
  const outcome = await dispatchFromComment(
    ports,
    event,
    words,
    RECONCILE_WORKFLOW,
    inputs,
    "The result will appear here.",
  );
  if (outcome.result.exitCode === EXIT.ok || command.dryRun) return outcome;

  return {
    ...outcome,
    headline: "The rollback is recorded, but no run could be started. The next run carries it out.",
  };
}

function orderOf(
  command: RollbackCommand,
  scope: CommentScope | null,
  { state }: MergedState,
  { number, comment, author }: Origin & Pick<CommentEvent, "author">,
): RollbackOrder | Refusal {
  if (command.units.length === 0 && scope?.merge === null && scope.replaced.size > 0)
    return { code: "not-current", message: "this issue is about an earlier release", hint: "name the role" };

  const roles = scope?.units.filter((unit) => parseUnit(unit)?.kind === "role") ?? [];
  const units = command.units.length > 0 ? command.units : roles;
  const merge = units.every((unit) => roles.includes(unit)) ? scope?.merge : null;
  return {
    ...command,
    units,
    reason: command.reason ?? (command.dryRun ? "dry run" : ""),
    allowsSeveral: state.fleet.github?.allow_comments?.includes("rollback-to") === true,
    comment: String(comment),
    pullRequest: merge ? { number, ...merge } : null,
    actor: author,
    runId: `comment-${comment}`,
  };
}

async function signalParcels(
  ports: CiCommentPorts,
  event: CommentEvent,
  { units: operands, reason, to, stage, without, allowsIrreversible, dryRun }: RollbackCommand,
  roles: readonly string[],
): Promise<CommentOutcome> {
  if (to !== null || stage !== null || without.length > 0 || dryRun)
    return refusedOutcome({
      code: "unclear",
      message: "only the rollback of a role takes these options",
      hint: "name the role",
    });

  const units = operands.filter(isUnitOperand);
  const nodes = operands.filter((operand) => !isUnitOperand(operand));
  const signal = { kind: "signal", say: "rollback", units, nodes, reason, acceptAlreadyTrue: false } as const;
  const outcome = await recordSignals(ports, event, {
    ...signal,
    ...(allowsIrreversible && { allowIrreversible: true }),
  });
  if (roles.length === 0) return outcome;

  const note = `Roles go back with a comment of their own: ${markdownCode(`/rollcall rollback ${roles.join(" ")} --reason "…"`)}`;
  return { ...outcome, after: [...outcome.after, note], isRoutine: false };
}

type Origin = Pick<CommentEvent, "number" | "comment">;

interface Request {
  /** Null for a workflow that was started by hand. */
  readonly origin: Origin | null;
  readonly author: string;
}

/** Runs in the job that has the SSH key. It records nothing, so starting that job by hand gains no right. */
export async function runRequestedRollback(
  ports: RollbackPorts & Pick<Ports, "forge">,
  command: RollbackCommand,
  { origin, author }: Request,
): Promise<CommandResult> {
  const { units } = command;
  if (command.dryRun && origin !== null) return previewRollback(ports, command, { ...origin, author });
  const { plans } = await readRollouts(ports);
  const isRecorded = (id: string): boolean =>
    plans?.some(({ unit, rollback }) => unit.id === id && rollback?.pins.size) !== false;
  if (units.length > 0 && units.every(isRecorded) && !command.dryRun)
    return runRecordedRollback(ports, { units, actor: author, holder: author, preparesRevert: origin !== null });
  const hint = "write /rollcall rollback as a comment on an issue or pull request";
  return refused({ code: "usage", message: "no rollback of these roles is recorded", hint }, EXIT.usage);
}

async function previewRollback(
  given: RollbackPorts & Pick<Ports, "forge">,
  command: RollbackCommand,
  request: Origin & Pick<CommentEvent, "author">,
): Promise<CommandResult> {
  const { main, ports } = await pinMain(given);
  const merged = await loadMergedState(ports.repository);
  if ("exitCode" in merged) return merged;
  const merges = new MergeHistory({ ...ports, forge: ports.forge ?? WITHOUT_GITHUB }, main);
  const merge = await merges.mergeOf(request.number);
  const scope = merge && { merge, units: await merges.unitsOf(merge), replaced: new Map() };
  const order = orderOf(command, scope, merged, request);
  if ("code" in order) return refused(order, EXIT.refused);
  return runRollbackCommand(ports, { ...order, dryRun: true, holder: request.author });
}

/** Updates the statuses, and prepares the revert of what was rolled back. Returns paragraphs for the reply. */
export async function followUpRollback(
  ports: RevertPorts & Parameters<typeof refreshMergeStatuses>[0],
  { units, dryRun }: RollbackCommand,
  { origin, author }: Request,
): Promise<readonly string[]> {
  const { forge } = ports;
  if (dryRun) return [];

  await refreshMergeStatuses(ports, units);
  const { plans } = await readRollouts(ports);
  const rollback = plans?.find(({ unit, rollback }) => units.includes(unit.id) && rollback?.isHolding)?.rollback;
  if (forge === null || origin === null || rollback === undefined) return [];

  const revert = await prepareRevert(
    ports,
    { ...origin, forge, author, onPullRequest: false },
    { kind: "revert", what: rollback.unit, reason: rollback.request.reason, followsRollback: true },
  ).catch((error: unknown) => printedOutcome("", resultFromError(error)));

  // If no branch was needed, there is no output, and the headline does not name the revert.
  const lead = revert.output === null ? "**The revert:** " : "";
  if (revert.result.exitCode === EXIT.ok) return [`${lead}${revert.headline}`, ...revert.after];
  return [`The revert could not be prepared. ${markdownCode(`/rollcall revert ${rollback.unit}`)} says why.`];
}
