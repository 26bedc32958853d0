import { abbreviateList } from "../../kit/text.ts";
import { firstAdvice } from "../../model/combine-advice.ts";
import { type Advice, type NextStep, RECONCILE } from "../../model/next-step.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { isActionUnit } from "../../model/operator-action.ts";
import { parseUnit } from "../../model/unit.ts";
import { isContinuousUnit } from "../../units/kinds.ts";
import { READ_RESULT, redirectToRevert, redirectToRollback } from "../record/return-advice.ts";
import type { RequestedSignal, Rollout, SignalCheckResult } from "./rollout.ts";
import type { RolloutDraft } from "./rollout-draft.ts";

type Refused = Extract<SignalCheckResult, { allowed: false }>;

/** Returns whether a rollout accepts a signal now. The CLI and the log replay both use this check. */
export function checkSignal(rollout: Rollout | null, wanted: RequestedSignal): SignalCheckResult {
  if (rollout === null) return refuse("no-rollout", "there is no rollout yet", [RECONCILE]);
  return GUARDS[wanted.signal](rollout, wanted) ?? { allowed: true };
}

const GUARDS: Readonly<
  Record<RequestedSignal["signal"], (rollout: Rollout, wanted: RequestedSignal) => Refused | null>
> = {
  // A finished rollout accepts pause and cancel too, because they also block later versions.
  pause: (rollout) => (rollout.hold === null ? null : wrongState(rollout, "pause")),
  cancel: (rollout) => (rollout.hold?.signal !== "cancel" ? null : wrongState(rollout, "cancel")),
  resume: (rollout, { acceptAlreadyTrue }) => {
    const isInconclusive = [...rollout.failures.values()].some(({ outcome }) => outcome === "inconclusive");
    if (acceptAlreadyTrue && isInconclusive) return null;
    if (acceptAlreadyTrue)
      return refuse(
        "not-inconclusive",
        "no node was already as declared: there is nothing to accept",
        nextSignal(rollout),
      );
    return rollout.hold?.signal === "pause" ? null : wrongState(rollout, "resume");
  },
  retry: (rollout, { nodes }) => {
    const known = new Set([...namesToRetry(rollout), ...rollout.skipped]);
    if (nodes.length === 0 && rollout.failures.size + rollout.openVisits.size === 0)
      return refuse("nothing-failed", "no node has failed", nextSignal(rollout));
    const wrong = nodes.find((node) => !known.has(node));
    return wrong === undefined ? null : refuse("wrong-node-state", `${wrong} has not failed`, nodesHint(rollout));
  },
  skip: (rollout, { nodes }) => {
    // Roles and agents are fixed in git, so they have no gate for `force` or `skip` to bypass.
    if (isContinuousUnit(rollout.unit))
      return refuse("parcels-only", "only parcels skip nodes", [{ do: "decline", node: "NODE", unit: rollout.unit }]);
    if (nodes.length === 0) return refuse("node-missing", "skip needs node names", nodesHint(rollout));
    const wrong = nodes.find((node) => !rollout.nodes.has(node) && !rollout.failures.has(node));
    if (wrong !== undefined) return refuse("unknown-node", `${wrong} is not in any wave`, nodesHint(rollout));
    const done = nodes.find((node) => rollout.nodes.get(node)?.state === "succeeded");
    return done === undefined ? null : refuse("wrong-node-state", `${done} already has it`, nodesHint(rollout));
  },
  force: (rollout, wanted) => {
    if (isContinuousUnit(rollout.unit))
      return refuse("parcels-only", "only parcels have a gate to force", nextSignal(rollout));
    return rollout.forced || (rollout.failures.size === 0 && !hasUnapprovedClaim(rollout, wanted))
      ? refuse("no-gate", "no gate holds it back", nextSignal(rollout))
      : null;
  },
  rollback: (rollout, { nodes }) => {
    if (parseUnit(rollout.unit)?.kind === "role")
      return refuse("revert-instead", "this signal is for parcels", [
        redirectToRollback(rollout.unit),
        redirectToRevert(rollout.unit),
      ]);
    if (isContinuousUnit(rollout.unit))
      return refuse("revert-instead", "it is rolled back through git", [redirectToRevert(rollout.unit)]);
    if (rollout.rolledBack === null) return null;

    const covered = rollout.rolledBack.nodes;
    const addsNodes = covered.length > 0 && (nodes.length === 0 || nodes.some((node) => !covered.includes(node)));
    return addsNodes ? null : wrongState(rollout, "rollback");
  },
  "approve-canary": (rollout, wanted) => {
    if (hasUnapprovedClaim(rollout, wanted)) return null;
    if (rollout.strategy !== "canary") return refuse("no-gate", "it has no canary to approve", nextSignal(rollout));
    if (rollout.approved) return refuse("no-gate", "its canary is approved already", nextSignal(rollout));
    const isDone = [...rollout.nodes.values()].some(({ state }) => state === "succeeded");
    return isDone ? null : refuse("canary-not-done", "its canary has not succeeded yet", nextSignal(rollout));
  },
};

function hasUnapprovedClaim({ succeeded, approvedNodes }: Rollout, { mayBeClaimed }: RequestedSignal): boolean {
  return mayBeClaimed === true && succeeded.size > approvedNodes.size;
}

/** Returns the nodes that failed or that the change may have cut off. */
export function namesToRetry({ failures, openVisits }: Pick<Rollout, "failures" | "openVisits">): readonly string[] {
  return [...new Set([...failures.keys(), ...[...openVisits.values()].map(({ node }) => node)])];
}

type SignalEvent = Extract<RolloutEvent, { event: "signal" }>;

/** The reason of the pause with which a run makes a parcel wait for `rollout start`. */
export const MANUAL_START = "start: manual";

/** Applies an accepted signal to a rollout's state. */
export function applySignal(draft: RolloutDraft, event: SignalEvent): void {
  const { signal, nodes, reason, actor, at } = event;
  const bypassed = (gate: string) => draft.escapes.push({ gate, reason: reason ?? "", by: actor, at });
  switch (signal) {
    case "pause":
    case "cancel":
      draft.hold = holdOf(signal, event, draft);
      return;
    case "resume":
      draft.hold = null;
      if (!event.accept_already_true) return;
      for (const { node, outcome } of [...draft.failures.values()])
        if (outcome === "inconclusive") markDueAgain(draft, node);
      draft.acceptsAlreadyTrue = true;
      bypassed("already-true");
      return;
    case "retry":
      retry(draft, nodes);
      return;
    case "skip":
      for (const node of nodes) draft.skipped.add(node);
      bypassed(`skip ${abbreviateList(nodes, 5)}`);
      return;
    case "force":
      draft.forced = true;
      bypassed(draft.rolledBack === null ? "proof" : "edited-files");
      if (draft.rolledBack !== null) retry(draft, []);
      return;
    case "approve-canary":
      draft.approved = true;
      draft.approvedNodes = new Set(draft.succeeded.keys());
      return;
    case "rollback":
      requestRollback(draft, event);
      return;
  }
}

function holdOf(signal: "pause" | "cancel", { reason, actor }: SignalEvent, { wave }: RolloutDraft): Rollout["hold"] {
  if (signal === "pause" && reason === MANUAL_START && wave === 0)
    return { signal, detail: `it has ${MANUAL_START}`, awaitsStart: true };

  const suffix = reason === null ? "" : `: ${reason}`;
  return { signal, detail: `${signal === "pause" ? "paused" : "canceled"} by ${actor}${suffix}` };
}

/** A request for further nodes adds them, and one without nodes covers all. */
function requestRollback(draft: RolloutDraft, { nodes, reason, actor, group, at }: SignalEvent): void {
  const covered = nodes.length === 0 ? [] : [...(draft.rolledBack?.nodes ?? []), ...nodes];
  const rolledBack = { by: group ?? actor, at, reason: reason ?? "", nodes: covered };
  Object.assign(draft, { hold: null, forced: false, rolledBack });
}

function retry(draft: RolloutDraft, nodes: readonly string[]): void {
  for (const node of nodes.length === 0 ? namesToRetry(draft) : nodes) markDueAgain(draft, node);
}

/** Clears a node's failure, unfinished visit and skip, so that it is due again. */
function markDueAgain(draft: RolloutDraft, node: string): void {
  draft.failures.delete(node);
  for (const [address, open] of draft.openVisits) if (open.node === node) draft.openVisits.delete(address);
  draft.skipped.delete(node);
  draft.due.add(node);
}

/** Returns whether a signal bypasses a gate, and so requires a reason. */
export function needsReason({
  signal,
  acceptAlreadyTrue,
}: Pick<RequestedSignal, "signal" | "acceptAlreadyTrue">): boolean {
  return signal === "force" || signal === "skip" || (signal === "resume" && acceptAlreadyTrue);
}

function wrongState(rollout: Rollout, signal: string): Refused {
  return refuse("wrong-state", `it is ${rollout.state}, so ${signal} changes nothing`, nextSignal(rollout));
}

function nodesHint({ unit }: Rollout): Advice {
  return [{ do: "list-nodes", unit }];
}

/** Returns the command that unblocks a rollout, if it needs one. */
export function unblockAdvice({ unit, hold, state, reason }: Rollout): Advice {
  // No signal continues a restart.
  if (isActionUnit(unit)) return [];
  if (hold !== null) return [endHoldStep(unit, hold)];
  if (reason?.code === "inconclusive") return [acceptAlreadyTrueStep(unit)];
  if (reason?.code === "no-answer") return [READ_RESULT];
  return state === "failed" || reason?.code === "health-unknown" ? [{ do: "retry", unit }] : [];
}

export function endHoldStep(unit: string, { signal, awaitsStart }: NonNullable<Rollout["hold"]>): NextStep {
  return { do: signal === "pause" && !awaitsStart ? "resume" : "start", unit };
}

export function acceptAlreadyTrueStep(unit: string): NextStep {
  return { do: "resume", unit, acceptsAlreadyTrue: true, needsReason: true };
}

function nextSignal(rollout: Rollout): Advice {
  return firstAdvice(unblockAdvice(rollout), [{ do: "show-status", unit: rollout.unit }]);
}

function refuse(code: string, message: string, advice: Advice): Refused {
  return { allowed: false, code, message, advice };
}
