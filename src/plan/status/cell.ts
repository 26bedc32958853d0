import type { Grade } from "../../model/observed/marker.ts";
import { SKIP_REASONS, type SkipReason } from "../../model/observed/rollout-event.ts";

/**
 * The state of one unit on one node (DESIGN §3.3, rollout-model §1): computed each time, stored nowhere. The four are never
 * added together.
 */
export type Cell = { readonly node: string; readonly unit: string } & (
  | {
      readonly state: "applied";
      readonly grade: Grade;
      /** When it was proved first, and when the fact was last read (RFC 3339). */
      readonly at: string;
      readonly lastRead: string;
    }
  | { readonly state: "not-for-me"; readonly reason: string; readonly by: string }
  | { readonly state: "claimed"; readonly note: string; readonly by: string; readonly at: string }
  | {
      readonly state: "pending";
      readonly reason: PendingReason;
      /** RFC 3339, since when; null where nobody knows. */
      readonly since: string | null;
      /** One line for people, what happened; may be empty. */
      readonly detail: string;
      /** The command that would move it on, or what to do. */
      readonly hint: string;
    }
);

/** Why a cell is behind: closed, stable codes, most telling first where several hold (DESIGN §3.3). */
export const PENDING_REASONS = [
  /** Nothing is ever done to it, so it is in no wave. */
  "unsupported-os",
  /** Its node file says `enabled: false`. */
  "disabled",
  /** Its steps are for a person. */
  "by-hand",
  /** It does not run the profile, or another version than those that the upgrade starts from. */
  "not-qualified",
  /** It must not run: its signature does not hold. */
  "refused",
  /** An operator has put back what was there before. */
  "rolled-back",
  /** Its verify passed before anything ran: an operator accepts that, or changes it. */
  "inconclusive",
  /** Its new version runs, and a health check did not say how it is. */
  "health-unknown",
  /** The last visit failed, and nobody signalled `retry` since. */
  "failed",
  /** Marked down. */
  "down",
  /** It has not answered since a visit began: the change may have cut it off. */
  "cut-off",
  /** It did not answer the last time. */
  "unreachable",
  /** It was never read at all. */
  "never-reported",
  /** Its last sign of life is too old. */
  "stale",
  /** The last run did not have a secret that it names. */
  "waits-for-secret",
  /** Applied once, and found changed since by reading the node. */
  "proof-lost",
  /** Its resources are as declared, and a health check fails. */
  "unhealthy",
  /** The last run had an earlier value of a secret than the node has. */
  "stale-secret",
  /** It was taken out of service for a change, and has not been put back. */
  "drained",
  /** Another machine stands where this was applied. */
  "other-machine",
  /** The parcel ran before the node's name or address changed, and only an explicit `apply` runs it again. */
  "not-repeated",
  /** A visit left it halfway. */
  "unfinished",
  /** It was not read since its address or what is asked of it changed and changed back. */
  "unread",
  /** A secret has another value than the node was given. */
  "secret-changed",
  /** Another version is applied: desired state has changed. */
  "other-digest",
  /** Its rollout is stopped. */
  "paused",
  "canceled",
  /** Nothing has been done yet. */
  "due",
  /** What its role left there is not released yet. */
  "leaving",
] as const;
export type PendingReason = (typeof PENDING_REASONS)[number];

/** No apply helps there. Each run reads the node again, to notice when it is over. */
export function isUnrepairable(reason: PendingReason): boolean {
  return reason === "unhealthy" || reason === "drained" || reason === "stale-secret";
}

/** Why a pending node is not even a candidate for waves; null: it is one. */
export function skipReasonOf(cell: Cell): SkipReason | null {
  if (cell.state === "not-for-me") return "declined";
  if (cell.state === "claimed") return "claimed";
  if (cell.state !== "pending") return null;
  return SKIP_REASONS.find((reason) => reason === cell.reason) ?? null;
}
