import { abbreviateList } from "../../../kit/text.ts";
import { parseUnit } from "../../../model/unit.ts";
import type { RoleRollback } from "../../../plan/rollback/role-rollback.ts";
import { markdownCode } from "../../../render/text/markdown-text.ts";
import type { MainRunPorts } from "../../main-run.ts";
import { loadMergedState } from "../../merged-state.ts";
import { type CommandResult, EXIT, refused } from "../../result.ts";
import { recordRollback } from "../../rollback/record-rollback.ts";
import { runRecordedRollback } from "../../rollback/rollback.ts";
import { readRollouts } from "../../rollout/rollout-view.ts";
import { refreshMergeStatuses } from "../status/refresh-statuses.ts";
import { type CiCommentPorts, type CommentEvent, resultFromError } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome, refusedOutcome } from "./comment-outcome.ts";
import { pinMain, readCommentScope } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { dispatchFromComment } from "./dispatch-comment.ts";
import { RECONCILE_WORKFLOW } from "./dispatch-workflow.ts";
import { refuseUnlistedOrLate } from "./restart-comment.ts";
import { prepareRevert, type RevertPorts } from "./revert-comment.ts";
import { recordSignals } from "./signal-comment.ts";

type RollbackCommand = CommandOfKind<"rollback">;

/**
 * Records the rollback of roles, which also stops a run that is releasing them, and starts the job that carries it out. An
 * upgrade is rolled back by a signal instead.
 */
export async function requestRollback(
  given: CiCommentPorts,
  event: CommentEvent,
  command: RollbackCommand,
): Promise<CommentOutcome> {
  const { main, ports } = await pinMain(given);
  const { wanted, reversible, store } = await readRollouts(ports);
  const scope = await readCommentScope(ports, event, main, wanted);
  const listed = command.units.length > 0 ? command.units : (scope?.units ?? []);
  const roles = listed.filter((unit) => parseUnit(unit)?.kind === "role");
  if (roles.length === 0 || listed.some((unit) => reversible?.has(unit)))
    return signalUpgrades(ports, event, command, roles);
  const refusal = await refuseUnlistedOrLate(ports, command, event.writtenAt ?? ports.clock.now().toISOString());
  const merged = refusal ?? (await loadMergedState(ports.repository));
  if ("exitCode" in merged) {
    const revert = markdownCode(["/rollcall revert", ...command.units.slice(0, 1)].join(" "));
    return { ...printedOutcome("Nothing was done.", merged), after: [`${revert} prepares a pull request instead.`] };
  }
  if (command.units.length === 0 && scope?.merge === null && scope.replaced.size > 0)
    return refusedOutcome({
      code: "not-current",
      message: "this issue is about an earlier release",
      hint: "name the role",
    });
  const merge = roles.every((unit) => scope?.units.includes(unit)) ? scope?.merge : null;
  const units = await recordRollback(ports, merged, store, {
    ...command,
    units: command.units.length > 0 ? command.units : roles,
    reason: command.reason ?? "",
    comment: String(event.comment),
    pullRequest: merge ? { number: event.number, ...merge } : null,
    actor: event.author,
    runId: `comment-${event.comment}`,
  });
  if ("code" in units) return refusedOutcome(units);
  const words = ["rollback", ...units].join(" ");
  const inputs = { instead: words, answer_to: `${event.number} ${event.comment} ${event.author}` };
  const outcome = await dispatchFromComment(
    ports,
    event,
    words,
    RECONCILE_WORKFLOW,
    inputs,
    "The result will appear here.",
  );
  if (outcome.result.exitCode === EXIT.ok) return outcome;
  return {
    ...outcome,
    headline: "The rollback is recorded, but no run could be started. The next run carries it out.",
  };
}

async function signalUpgrades(
  ports: CiCommentPorts,
  event: CommentEvent,
  { units, reason, stage, without, allowsIrreversible }: RollbackCommand,
  roles: readonly string[],
): Promise<CommentOutcome> {
  if (stage !== null || without.length > 0 || allowsIrreversible)
    return refusedOutcome({
      code: "unclear",
      message: "only the rollback of a role takes these options",
      hint: "name the role",
    });
  const signal = { kind: "signal", say: "rollback", units, nodes: [], reason, acceptAlreadyTrue: false } as const;
  const outcome = await recordSignals(ports, event, signal);
  if (roles.length === 0) return outcome;
  const note = `Roles go back with a comment of their own: ${markdownCode(`/rollcall rollback ${roles.join(" ")} --reason "…"`)}`;
  return { ...outcome, after: [...outcome.after, note], isRoutine: false };
}

type Origin = Pick<CommentEvent, "number" | "comment">;

/** Runs in the job that has the SSH key. It records nothing, so starting that job by hand gains no right. */
export async function runRequestedRollback(
  ports: MainRunPorts,
  { units }: RollbackCommand,
  author: string,
): Promise<CommandResult> {
  const { plans } = await readRollouts(ports);
  const isRecorded = (id: string): boolean =>
    plans?.some(({ unit, rollback }) => unit.id === id && rollback?.pins.size) !== false;
  if (units.length > 0 && units.every(isRecorded))
    return runRecordedRollback(ports, { units, actor: author, holder: author });
  const hint = "write /rollcall rollback as a comment on an issue or pull request";
  return refused({ code: "usage", message: "no rollback of these roles is recorded", hint }, EXIT.usage);
}

/** Updates the statuses, and prepares the revert of the pull request that was rolled back. Returns paragraphs for the reply. */
export async function followUpRollback(
  ports: RevertPorts & Parameters<typeof refreshMergeStatuses>[0],
  { units }: RollbackCommand,
  { origin, author }: { readonly origin: Origin | null; readonly author: string },
): Promise<readonly string[]> {
  const { forge } = ports;
  await refreshMergeStatuses(ports, units);
  const plan = (await readRollouts(ports)).plans?.find(({ unit }) => units.includes(unit.id));
  const rollback = plan?.rollback;
  if (forge === null || origin === null || !rollback?.isHolding || rollback.request.pull_request !== origin.number)
    return [];
  const revert = await prepareRevert(
    ports,
    { ...origin, forge, author, onPullRequest: true },
    { kind: "revert", what: null, reason: rollback.request.reason },
  ).catch((error: unknown) => printedOutcome("", resultFromError(error)));
  if (revert.result.exitCode === EXIT.ok)
    return [
      `To end the hold, merge the revert. ${revert.headline}`,
      ...revert.after,
      ...adviseOnLaterEdits(rollback, plan?.unit.digest),
    ];
  return [`The revert could not be prepared. ${markdownCode("/rollcall revert")} says why.`];
}

/** The revert may undo what others have merged since the release, so it is then not the only way to end the hold. */
function adviseOnLaterEdits({ unit, request }: RoleRollback, roleDigest: string | undefined): readonly string[] {
  if (request.pins.every(({ from }) => from === null || from.unit_digest === roleDigest)) return [];
  const changed = markdownCode(abbreviateList(request.changed));
  const start = markdownCode(`/rollcall start ${unit}`);
  return [
    `The role was edited after the release. To keep later edits, merge a correction of ${changed} instead. If main is already correct, comment ${start}.`,
  ];
}
