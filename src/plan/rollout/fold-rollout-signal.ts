import { abbreviateList } from "../../kit/text.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { parseUnit } from "../../model/unit.ts";
import { isContinuous } from "../../units/kinds.ts";
import type { Rollout, SignalAnswer, WantedSignal } from "./rollout.ts";
import type { RolloutDraft } from "./rollout-draft.ts";

type Refused = Extract<SignalAnswer, { allowed: false }>;

/** May a rollout take this signal now (DESIGN §3.4)? The reducer and the command that sends it ask the same. Pure. */
export function signalAnswer(rollout: Rollout | null, wanted: WantedSignal): SignalAnswer {
  if (rollout === null) return refuse("no-rollout", "there is no rollout yet", "rollcall reconcile");
  return GUARDS[wanted.signal](rollout, wanted) ?? { allowed: true };
}

const GUARDS: Readonly<Record<WantedSignal["signal"], (rollout: Rollout, wanted: WantedSignal) => Refused | null>> = {
  // One that is over takes them too: they hold the versions that main has next.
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
    // What is kept is mended in git: it has no gate that `force` or `skip` could pass.
    if (isContinuous(rollout.unit))
      return refuse("parcels-only", "only parcels skip nodes", `rollcall node decline NODE ${rollout.unit}`);
    if (nodes.length === 0) return refuse("node-missing", "skip needs node names", nodesHint(rollout));
    const wrong = nodes.find((node) => !rollout.nodes.has(node) && !rollout.failures.has(node));
    if (wrong !== undefined) return refuse("unknown-node", `${wrong} is not in any wave`, nodesHint(rollout));
    const done = nodes.find((node) => rollout.nodes.get(node)?.state === "succeeded");
    return done === undefined ? null : refuse("wrong-node-state", `${done} already has it`, nodesHint(rollout));
  },
  force: (rollout, wanted) => {
    if (isContinuous(rollout.unit))
      return refuse("parcels-only", "only parcels have a gate to force", nextSignal(rollout));
    return rollout.forced || (rollout.failures.size === 0 && !hasUnapprovedClaim(rollout, wanted))
      ? refuse("no-gate", "no gate holds it back", nextSignal(rollout))
      : null;
  },
  rollback: (rollout) => {
    if (isContinuous(rollout.unit))
      return refuse("revert-instead", "it is rolled back through git", `rollcall revert ${rollout.unit}`);
    return rollout.rolledBack === null ? null : wrongState(rollout, "rollback");
  },
  "approve-canary": (rollout, wanted) => {
    if (hasUnapprovedClaim(rollout, wanted)) return null;
    if (rollout.strategy !== "canary") return refuse("no-gate", "it has no canary to approve", nextSignal(rollout));
    if (rollout.approved) return refuse("no-gate", "its canary is approved already", nextSignal(rollout));
    const isDone = [...rollout.nodes.values()].some(({ state }) => state === "succeeded");
    return isDone ? null : refuse("canary-not-done", "its canary has not succeeded yet", nextSignal(rollout));
  },
};

function hasUnapprovedClaim({ succeeded, approvedNodes }: Rollout, { mayBeClaimed }: WantedSignal): boolean {
  return mayBeClaimed === true && succeeded.size > approvedNodes.size;
}

/** Who failed, or may have been cut off. */
export function namesToRetry({ failures, openVisits }: Pick<Rollout, "failures" | "openVisits">): readonly string[] {
  return [...new Set([...failures.keys(), ...[...openVisits.values()].map(({ node }) => node)])];
}

type SignalEvent = Extract<RolloutEvent, { event: "signal" }>;

/** What an allowed signal does. */
export function applySignal(draft: RolloutDraft, event: SignalEvent): void {
  const { signal, nodes, reason, actor, at } = event;
  const bypassed = (gate: string) => draft.escapes.push({ gate, reason: reason ?? "", by: actor, at });
  switch (signal) {
    case "pause":
    case "cancel": {
      const said = reason === null ? "" : `: ${reason}`;
      draft.hold = { signal, detail: `${signal === "pause" ? "paused" : "canceled"} by ${actor}${said}` };
      return;
    }
    case "resume":
      draft.hold = null;
      if (!event.accept_already_true) return;
      for (const { node, outcome } of [...draft.failures.values()])
        if (outcome === "inconclusive") rollBack(draft, node);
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
      Object.assign(draft, { hold: null, forced: false, rolledBack: { by: actor, at, reason: reason ?? "" } });
      return;
  }
}

function retry(draft: RolloutDraft, nodes: readonly string[]): void {
  for (const node of nodes.length === 0 ? namesToRetry(draft) : nodes) rollBack(draft, node);
}

/** It is due again. */
function rollBack(draft: RolloutDraft, node: string): void {
  draft.failures.delete(node);
  for (const [address, open] of draft.openVisits) if (open.node === node) draft.openVisits.delete(address);
  draft.skipped.delete(node);
  draft.due.add(node);
}

/** A bypass of a gate is taken only with a reason (DESIGN §2, escape). */
export function needsReason({
  signal,
  acceptAlreadyTrue,
}: Pick<WantedSignal, "signal" | "acceptAlreadyTrue">): boolean {
  return signal === "force" || signal === "skip" || (signal === "resume" && acceptAlreadyTrue);
}

function wrongState(rollout: Rollout, signal: string): Refused {
  return refuse("wrong-state", `it is ${rollout.state}, so ${signal} changes nothing`, nextSignal(rollout));
}

function nodesHint({ unit }: Rollout): string {
  return `rollcall rollout nodes ${unit}`;
}

/** The signal that moves a rollout on; empty: it needs none. */
export function wayOn({ unit, hold, state, reason }: Rollout): string {
  if (hold !== null) return `rollcall rollout ${hold.signal === "pause" ? "resume" : "start"} ${unit}`;
  if (reason?.code === "inconclusive") return acceptCommand(unit);
  return state === "failed" || reason?.code === "health-unknown" ? `rollcall rollout retry ${unit}` : "";
}

export function acceptCommand(unit: string): string {
  return `rollcall rollout resume ${unit} --accept-already-true --reason "…"`;
}

function nextSignal(rollout: Rollout): string {
  return wayOn(rollout) || `rollcall rollout status ${rollout.unit}`;
}

function refuse(code: string, message: string, hint: string): Refused {
  return { allowed: false, code, message, hint };
}

/** For a parcel that undoes what another unit keeps: the same again would undo it on the next node. */
export function withdrawCommand(unit: string): string {
  return `rollcall parcel withdraw ${parseUnit(unit)?.name} --reason "…"`;
}
