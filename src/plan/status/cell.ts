import type { Advice } from "../../model/next-step.ts";
import type { VerificationGrade } from "../../model/observed/marker.ts";
import { SKIP_REASONS, type SkipReason } from "../../model/observed/rollout-event.ts";

/**
 * The state of one unit on one node: applied, declined, claimed or pending. It is computed on demand and never
 * stored.
 */
export type BoardCell = { readonly node: string; readonly unit: string } & (
  | {
      readonly state: "applied";
      readonly grade: VerificationGrade;
      /** When the unit was first verified and, in `lastRead`, most recently confirmed. Both are in RFC 3339 format. */
      readonly at: string;
      readonly lastRead: string;
    }
  | { readonly state: "not-for-me"; readonly reason: string; readonly by: string }
  | { readonly state: "claimed"; readonly note: string; readonly by: string; readonly at: string }
  | {
      readonly state: "pending";
      readonly reason: PendingReason;
      /** When the node became pending (RFC 3339), or null if unknown. */
      readonly since: string | null;
      /** A human-readable line about what happened, or an empty string. */
      readonly detail: string;
      /** Set if `detail` describes the stopped rollout. It has only what concerns this node. */
      readonly ownDetail?: string | undefined;
      /** Set if `detail` begins with the reason. It has the rest. */
      readonly shortDetail?: string | undefined;
      /** The next command or action for the operator. */
      readonly advice: Advice;
    }
);

/** The stable codes for why a unit is pending on a node. If several apply, the first in this list is reported. */
export const PENDING_REASONS = [
  /** The unit cannot run on the node's operating system, so the node is in no wave. */
  "unsupported-os",
  /** The node's file has `enabled: false`. */
  "disabled",
  /** The unit's steps must be performed manually. */
  "by-hand",
  /** The node does not run the profile, or runs a version that the upgrade does not start from. */
  "not-qualified",
  /** The role would start without data that has existed, and waits for a restore. */
  "data-missing",
  /** The parcel must not run, because its signature is missing or invalid. */
  "refused",
  /** An operator rolled the unit back. */
  "rolled-back",
  /** The parcel's `verify` passed before anything ran. An operator must accept that or change the parcel. */
  "inconclusive",
  /** The new version runs, but a health check gave no result. */
  "health-unknown",
  /** The last visit failed, and no `retry` has been sent since. */
  "failed",
  /** The node is marked as down. */
  "down",
  /** The node has not answered since a visit began, so the change may have made it unreachable. */
  "cut-off",
  /** The node did not answer the last attempt. */
  "unreachable",
  /** The node has never been read. */
  "never-reported",
  /** The node's last heartbeat is too old. */
  "stale",
  /** The last run lacked a secret that the unit needs. */
  "waits-for-secret",
  /** The unit was applied, but a later check found drift. */
  "proof-lost",
  /** The unit's resources are as declared, but a health check fails. */
  "unhealthy",
  /** The last run had an older value of a secret than the node does. */
  "stale-secret",
  /** The node was taken out of service for a change and has not been put back. */
  "drained",
  /** The node is now a different machine from the one that the unit was applied to. */
  "other-machine",
  /** The parcel ran before the node's name or address changed, and only an explicit `apply` runs it again. */
  "not-repeated",
  /** A round ended without the node, which waits for the next one. */
  "missed-round",
  /** The last visit failed or was interrupted. */
  "unfinished",
  /** The node has not been checked since its address changed, or since its declaration changed and changed back. */
  "unread",
  /** A secret's value differs from the one that the node received. */
  "secret-changed",
  /** The node has another version, because desired state has changed. */
  "other-digest",
  /** The unit's rollout is stopped. */
  "paused",
  "canceled",
  /** Nothing has been done yet. */
  "due",
  /** The node no longer has the role, but the role's resources have not been released yet. */
  "leaving",
] as const;
export type PendingReason = (typeof PENDING_REASONS)[number];

/** Returns whether an apply cannot fix this pending reason. Each run rereads such a node to notice when it recovers. */
export function isUnrepairable(reason: PendingReason): boolean {
  return reason === "unhealthy" || reason === "drained" || reason === "stale-secret" || reason === "data-missing";
}

/** Returns why a target is excluded from waves, or null if it is a candidate. */
export function skipReasonOf(cell: BoardCell): SkipReason | null {
  if (cell.state === "not-for-me") return "declined";
  if (cell.state === "claimed") return "claimed";
  if (cell.state !== "pending") return null;
  return SKIP_REASONS.find((reason) => reason === cell.reason) ?? null;
}
