import { plural } from "../../kit/text.ts";
import { type Advice, RECONCILE } from "../../model/next-step.ts";
import { unblockAdvice } from "../rollout/fold-rollout-signal.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { auditAdvice } from "./authority.ts";
import type { PendingCause, PendingTargetContext } from "./pending-target-context.ts";
import { earliestDiscovery, summarizeDriftItems } from "./summarize-drift-items.ts";

/** Explains a pending target by its rollout's state, such as paused or not started, when no other reason applies. */
export function rolloutCause(behind: PendingTargetContext): PendingCause {
  const { unit, target, node, rollout, held, damage } = behind;
  const idle = target.action === "release" ? "leaving" : "due";
  if (!unit.enforced) return { reason: idle, ...onlyObserved(behind) };
  if (damage !== null) return { reason: "paused", since: rollout?.lastAt ?? null, ...damage };
  if (held !== null) {
    const reason = held.hold.signal === "cancel" ? "canceled" : "paused";
    return {
      reason,
      since: held.lastAt,
      detail: describeStoppedRollout(held),
      ownDetail: "",
      advice: unblockAdvice(held),
    };
  }

  const begin: PendingCause = { reason: idle, since: null, detail: "", advice: [RECONCILE] };
  if (rollout === null) return begin;
  if (rollout.skipped.has(node.name))
    return { ...begin, detail: "skipped by an operator", advice: [{ do: "retry", unit: unit.id, nodes: [node.name] }] };
  if (rollout.state !== "failed") return begin;

  return {
    reason: "paused",
    since: rollout.lastAt,
    detail: describeStoppedRollout(rollout),
    ownDetail: "",
    advice: unblockAdvice(rollout),
  };
}

/** Describes a stopped rollout, in the same words for all of its nodes. */
function describeStoppedRollout({ state, reason }: Pick<Rollout, "state" | "reason">): string {
  if (reason?.code === "no-answer") return `the rollout waits: ${reason.detail}`;
  return `the rollout is ${state}${reason === null ? "" : `: ${reason.detail}`}`;
}

/** Describes an observe-only unit by what the node's last check found. */
function onlyObserved({ node, compared }: PendingTargetContext): Omit<PendingCause, "reason"> {
  const advice: Advice = [{ do: "check", nodes: [node.name] }];
  if (compared === null)
    return { since: null, detail: "not observed since the declaration changed", advice: auditAdvice(node.name) };
  if (compared.length === 0) return { since: null, detail: "as declared", advice };
  const detail = `${plural(compared.length, "difference")}: ${summarizeDriftItems(compared)}`;
  return { since: earliestDiscovery(compared), detail, advice };
}
