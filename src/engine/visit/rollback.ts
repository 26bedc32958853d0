import { abbreviateList } from "../../kit/text.ts";
import { withCause } from "../../model/node/failure-cause.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import type { UnitRollback } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { hasRunCommand } from "../../model/node/rollback-notes.ts";
import type { RollbackOutcome, UndoRecord } from "../../model/node/rollback-state.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { storedAttempts } from "../../plan/drift/stored-attempts.ts";
import { NOT_RECOVERED } from "../../resources/upgrade/upgrade-spec.ts";
import { undoDirectory } from "../../shell/undo/undo-directory.ts";
import type { CommandUnit, Unit, UpgradeUnit } from "../../units/contract.ts";
import type { Isolation } from "../isolation/isolation.ts";
import { restoreNeighbors } from "../isolation/restore-neighbors.ts";
import { withNotedHealth } from "../node/health-expectation.ts";
import { compareWithFacts, type ObservedNode, roleAndReleasedResourceQueries } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps, type ConvergeResult } from "./converge-node.ts";
import { describeLostHealth } from "./restored-health.ts";
import { waitForHealth } from "./waits.ts";

type Undoable = Pick<Unit, "id"> & Partial<Pick<UpgradeUnit, "recovery"> & Pick<CommandUnit, "reversal">>;

/** The time allowed for a rollback to run, in addition to `confirm_wait`. */
const ROLLBACK_TIME_MS = 120_000;

const WITHOUT_SYSTEMD =
  "it has no systemd: until this change was confirmed, a power loss could have locked rollcall out";

/** Brings back what a change has broken in other roles, and judges the node's health if it was rolled back. */
export async function judgeRollback<Ended extends Pick<ConvergeResult, "outcome" | "after">>(
  settled: Ended,
  { unit, isolation }: { readonly unit: Undoable; readonly isolation: Isolation | null },
  run: RunContext,
): Promise<Ended> {
  const restored = await restoreNeighbors(settled, isolation, run);
  return { ...restored, outcome: withRestoredHealth(restored.outcome, restored.after, unit, run) };
}

/**
 * Confirms a successful change that could have locked the controller out, and rolls back a failed one completely or not
 * at all. A rolled-back visit still counts as a failure.
 */
export async function settleChange(
  before: ObservedNode,
  ended: ConvergeResult,
  unit: Undoable & Pick<Unit, "onFailure">,
  othersFollow: boolean,
  run: RunContext,
): Promise<ConvergeResult> {
  const { outcome, after, undo } = ended;
  const { id } = unit;
  const [rollback = null] = ended.rollbacks;

  if (undo !== null) return { ...ended, outcome: withRollbackResult(outcome, undo, unit, run) };
  if (after === null) {
    const isLinkLost = outcome.outcome === "unknown" || outcome.outcome === "timed-out";
    const rollsBackByItself = isLinkLost && rollback?.guard?.until === "confirm";
    return rollsBackByItself ? awaitSelfRollback(ended, before, unit, run, ROLLBACK_TIME_MS) : ended;
  }

  const isArmed = after.facts.undone.get(id)?.state === "armed";
  if (outcome.outcome !== "converged") {
    const hasAutomaticRollback = rollback?.onFailure === true;
    if (hasAutomaticRollback && outcome.outcome !== "health-unknown")
      return openUnlessAnswered(await runRollback(ended, after, unit, run));

    const why = hasAutomaticRollback ? { withheld: "its health is unknown" } : {};
    const stays = { ...ended, outcome: withMessage(outcome, describeKeptChange({ ...ended, ...why }, unit, run)) };
    // Keep the failed change, provided that an operator can still log in to fix it.
    return isArmed ? confirmChange(stays, after, unit, run) : stays;
  }

  // Continue to other nodes only after confirming that this one still accepts new connections.
  const needsConfirmation = isArmed || (othersFollow && ended.acted);
  return needsConfirmation ? confirmChange(ended, after, unit, run) : ended;
}

/** Leaves the visit open if the node may still have the failed change, so that the next run judges it and rolls it back. */
function openUnlessAnswered(ended: ConvergeResult): ConvergeResult {
  return ended.isUnreachable ? { ...ended, after: null, outcome: { ...ended.outcome, outcome: "unknown" } } : ended;
}

/** Has the node save the logs of a failure that it has not seen itself, and that is not rolled back. */
export async function withSavedLogs(ended: ConvergeResult, run: RunContext): Promise<ConvergeResult> {
  const { outcome, after, acted, undo, isUnreachable } = ended;
  const hasFailedAndStayed = outcome.outcome === "not-converged" && acted && undo === null;
  if (!hasFailedAndStayed || after === null || isUnreachable) return ended;

  const saved = await applySteps(after, [], run, { savesLogs: true, queries: NO_QUERIES });
  if (saved.kind === "failure") return ended;

  // This request read no resources. Only its fence and run are kept, so that the next request is not stale.
  const { fence, lastRun } = saved.after.facts;
  return { ...ended, after: { ...after, facts: { ...after.facts, fence, lastRun } } };
}

/**
 * Deletes the rollback data of a run from a node, unless another run has changed the node since. If this fails, the
 * unit's next change deletes it.
 */
export async function forgetRollbacks(
  target: NodeTarget,
  units: readonly string[],
  run: RunContext,
  runId: string = run.runId,
): Promise<void> {
  await run.transport.confirm(target, { units, runId, useNewConnection: false, forget: true });
}

async function confirmChange(
  ended: ConvergeResult,
  after: ObservedNode,
  unit: Undoable,
  run: RunContext,
): Promise<ConvergeResult> {
  const record = after.facts.undone.get(unit.id);
  const isArmed = record?.state === "armed";
  const visit = { units: [unit.id], runId: isArmed ? record.runId : run.runId, useNewConnection: true, forget: false };
  const answer = await run.transport.confirm(after.work.target, visit);
  if (answer.kind === "confirmed") {
    const isCovered = !isArmed || after.facts.identity.has.has("systemd");
    const outcome = isCovered ? ended.outcome : withMessage(ended.outcome, WITHOUT_SYSTEMD);
    return { ...ended, outcome };
  }

  if (answer.kind === "late") {
    const outcome = withMessage(
      ended.outcome,
      "no new connection confirmed the change within confirm_wait, so it may have blocked logins",
    );
    return awaitSelfRollback({ ...ended, outcome }, after, unit, run, 0);
  }

  const message = `since the change, new connections to the node fail: ${answer.message}`;
  const cutOff: ConvergeResult = { ...ended, outcome: { ...ended.outcome, outcome: "locked-out", message } };
  if (ended.rollbacks.length === 0 && !isArmed) return { ...cutOff, after: null };

  // The existing SSH connection survives a closed port, so it can still run the rollback.
  const back = await runRollback(cutOff, after, unit, run);
  if (back.isUnreachable) return awaitSelfRollback(cutOff, after, unit, run, ROLLBACK_TIME_MS);

  const again = await run.transport.confirm(after.work.target, visit);
  return again.kind === "failure" ? { ...cutOff, after: null } : back;
}

interface AppliedChange {
  readonly unit: Undoable;
  readonly rollback: UnitRollback | null;
  readonly withheld?: string | undefined;
}

/** Rolls back a change that succeeded at first but failed later, if the unit has automatic rollback. */
export async function rollBackAfterLateFailure(
  outcome: NodeOutcome,
  after: ObservedNode,
  { unit, rollback, withheld }: AppliedChange,
  run: RunContext,
): Promise<Pick<ConvergeResult, "outcome" | "after">> {
  const ended = { outcome, after, acted: true, rollbacks: rollback === null ? [] : [rollback], undo: null };
  if (rollback?.onFailure === true) {
    return runRollback(ended, withNotedHealth(after, rollback.notes ?? []), unit, run);
  }

  const attempts = storedAttempts(after.facts, unit.id);
  const ran = rollback?.commands?.filter((id) => attempts.some((notes) => hasRunCommand(notes, id)));
  return { outcome: withMessage(outcome, whyNotRolledBack(ran, withheld) ?? ""), after };
}

async function runRollback(
  ended: ConvergeResult,
  after: ObservedNode,
  unit: Undoable,
  run: RunContext,
): Promise<ConvergeResult> {
  const goBack = () => applySteps(after, [], run, { rollBack: unit.id, savesLogs: true });
  const first = await goBack();
  // Retry once, since only the reply may have been lost and rollbacks are idempotent.
  const taken = first.kind === "failure" ? await goBack() : first;
  if (taken.kind === "failure") {
    const outcome = withMessage(ended.outcome, `its rollback was not reported: ${taken.message}`);
    return { ...ended, outcome, isUnreachable: true };
  }

  const undo = taken.undo ?? { result: "undo-failed", why: "the node reported no result" };
  return { ...ended, outcome: withRollbackResult(ended.outcome, undo, unit, run), after: taken.after, undo };
}

/** Waits for a node that rolls back an unconfirmed change by itself, and reads the result. */
async function awaitSelfRollback(
  ended: ConvergeResult,
  { work, facts }: ObservedNode,
  unit: Undoable,
  run: RunContext,
  moreMs: number,
): Promise<ConvergeResult> {
  const startedAt = run.clock.now();
  const withinMs = Math.min(moreMs + (ended.rollbacks[0]?.guard?.waitMs ?? 0), work.target.visitTimeoutMs);
  const answer = await run.transport.observe(work.target, roleAndReleasedResourceQueries(work, facts), {
    until: "answered",
    withinMs,
  });
  if (answer.kind === "failure") return { ...ended, after: null };

  const after = compareWithFacts(work, answer.facts, startedAt, run.clock.now());
  const undo = resultOf(after.facts.undone.get(unit.id));
  if (undo === null) return { ...ended, after: null };

  // The node answers before its services have recovered.
  const wait = waitForHealth(work, [...(work.health?.passed ?? [])]);
  const waited = describeLostHealth(after, run) === null ? null : await applySteps(after, [], run, wait);
  const outcome = withRollbackResult(ended.outcome, undo, unit, run);
  return { ...ended, outcome, after: waited?.kind === "done" ? waited.after : after, undo };
}

/**
 * Returns the outcome of a rollback that the node ran by itself after the controller died during this same change, or
 * null if the change should be retried. An upgrade that was rolled back this way is retried, since it did not fail.
 */
export function unattendedRollbackOutcome(
  unit: Unit,
  digest: string,
  observed: ObservedNode,
  earlier: Marker | undefined,
  run: RunContext,
): NodeOutcome | null {
  const { facts, work } = observed;
  const record = facts.undone.get(unit.id);
  const isOfThisChange = earlier?.result === "begun" && earlier.digest === digest && earlier.run_id === record?.runId;
  if (record === undefined || !isOfThisChange || record.state === "stays") return null;
  if (unit.kind === "upgrade" && record.state !== "undo-failed") return null;

  const node = work.node.name;
  if (record.state === "undoing")
    return {
      node,
      outcome: "busy",
      message: "it is rolling back a change that was not confirmed; try again in a minute",
    };

  const undo = resultOf(record);
  if (undo === null) return null;

  const message = "the run that changed it ended or lost its connection, and the change was not confirmed";
  return withRollbackResult({ node, outcome: "failed", message }, undo, unit, run);
}

function resultOf(record: UndoRecord | undefined): RollbackOutcome | null {
  if (record === undefined) return null;
  const { state, why } = record;
  return state === "armed" || state === "undoing" || state === "confirmed" ? null : { result: state, why };
}

/**
 * Adds the result of a rollback to a failed outcome. If the rollback failed, the message includes the unit's `recovery`
 * instructions.
 */
function withRollbackResult(
  failed: NodeOutcome,
  { result, why }: RollbackOutcome,
  { recovery }: Undoable,
  { secrets }: RunContext,
): NodeOutcome {
  if (result === "undone") return failed.outcome === "not-fetched" ? failed : { ...failed, outcome: "rolled-back" };

  const reason = secrets.redact(why);
  if (result === "stays") return withMessage({ ...failed, outcome: "failed" }, `not rolled back: ${reason}`);

  const words = [`its rollback failed: ${reason}`, ...(recovery === undefined ? [] : [recovery])].join("; ");
  return withMessage({ ...failed, outcome: "failed-rollback" }, words);
}

/** Turns `rolled-back` into `failed-rollback` if something that was healthy before the change has not recovered. */
function withRestoredHealth(
  outcome: NodeOutcome,
  after: ObservedNode | null,
  { recovery }: Undoable,
  run: RunContext,
): NodeOutcome {
  const lost = outcome.outcome === "rolled-back" && after !== null ? describeLostHealth(after, run) : null;
  if (lost === null) return outcome;

  // This comes first, because long messages are cut.
  const words = [`restored, still unhealthy: ${lost}`, ...(recovery === undefined ? [] : [recovery])];
  const message = [...words, `the change had failed with: ${outcome.message}`].join("; ");
  return withCause({ ...outcome, outcome: "failed-rollback", message }, { isForwardOnly: true });
}

/**
 * Words the outcome of an upgrade's `rollback parcel:ID` that failed. If it was undone, `rolled-back` would say the
 * opposite. If the old files were already in place, the earlier rollback is the one that has failed.
 */
export function withFailedReversal(ended: ConvergeResult, unit: Unit): ConvergeResult {
  const { outcome, after } = ended;
  if (unit.kind !== "upgrade") return ended;
  if (outcome.outcome === "rolled-back")
    return { ...ended, outcome: withMessage({ ...outcome, outcome: "failed" }, "the node still has the upgrade") };

  const isDown = after?.entries.some(({ finding }) => finding.reasons.includes(NOT_RECOVERED)) === true;
  if (outcome.outcome !== "not-converged" || !isDown) return ended;
  const message = `restored, but the service is down or unhealthy; ${unit.recovery}; start it before you retry`;
  return { ...ended, outcome: { ...outcome, outcome: "failed-rollback", message } };
}

/** Says why a failed change stays, or how to roll it back. */
function describeKeptChange(
  { rollbacks: [rollback], irreversible, withheld }: ConvergeResult,
  { onFailure, reversal }: Undoable & Pick<Unit, "onFailure">,
  run: RunContext,
): string {
  const why = whyNotRolledBack(irreversible, withheld);
  if (why !== null || rollback === undefined || onFailure !== "print") return why ?? "";
  return reversal === "runs" ? "not rolled back yet" : manualRollbackHint(rollback, run);
}

function whyNotRolledBack(commands: readonly string[] = [], withheld?: string): string | null {
  if (commands.length === 0) return withheld === undefined ? null : `not rolled back, because ${withheld}`;
  const names = abbreviateList(commands.map((id) => `\`${id}\``));
  return `not rolled back, because ${names} ran and ${commands.length === 1 ? "has" : "have"} no undo`;
}

function manualRollbackHint({ unit }: UnitRollback, { runId }: RunContext): string {
  return `to roll back, as root on the node: sh ${STATE_DIRECTORY}/${undoDirectory(unit)}/*-${runId}/do`;
}

function withMessage(outcome: NodeOutcome, more: string): NodeOutcome {
  return { ...outcome, message: [outcome.message, more].filter((part) => part !== "").join("; ") };
}
