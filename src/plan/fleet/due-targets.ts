import type { SkipReason } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { needsExplicitApply } from "../../observed/recorded-items.ts";
import type { WaveCandidate } from "../../strategies/contract.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { type BoardCell, isUnrepairable, skipReasonOf } from "../status/cell.ts";
import type { OpenVisits } from "../status/open-visits.ts";
import type { ProofStatus } from "../status/proof-status.ts";

/**
 * Why a target is due: it never had the unit (`joined`), had another version (`changed`), had this version but drifted
 * or was not checked (`heal`), or must release it (`leaving`).
 */
export type DueReason = "joined" | "changed" | "heal" | "leaving";

export interface DueTarget {
  readonly candidate: WaveCandidate;
  readonly because: DueReason;
  /** Whether the node had this same spec before, so that it needs no canary. */
  readonly isOwn: boolean;
  /**
   * Whether a visit for this change started and its result is unknown. The change itself may have made the node
   * unreachable.
   */
  readonly isOpen: boolean;
}

export interface LeftOutTarget {
  readonly node: string;
  readonly reason: SkipReason;
  readonly detail: string;
}

/** A target's verification status and availability, which decide whether it is due. */
export interface TargetState {
  readonly proof: ProofStatus;
  /** Whether the node is marked as down or did not answer in this run. */
  readonly unavailable: boolean;
  readonly observedAt: string | null;
  readonly missedLastContact: boolean;
  /** Whether the change is fully applied but its health was never confirmed. */
  readonly unseen: boolean;
}

export interface DueOptions {
  readonly rollout: Rollout | null;
  readonly heal: boolean;
  readonly isExplicit: boolean;
  readonly open: OpenVisits;
  /** The node digests that have been verified on at least one node. */
  readonly provenDigests: ReadonlySet<string>;
  /** Whether the operator selected this node, which makes it the first to be retried. */
  readonly isNamed: boolean;
}

/**
 * Returns a target if work is due on it, or undefined if none is needed or allowed. Drift is repaired only with `heal`;
 * all other changes are always due.
 */
export function dueTarget(
  unit: Unit,
  target: UnitTarget,
  cell: BoardCell,
  { proof, unavailable, observedAt, missedLastContact, unseen }: TargetState,
  { rollout, open, heal, isExplicit, provenDigests, isNamed }: DueOptions,
): DueTarget | undefined {
  if (cell.state !== "pending" || isUnrepairable(cell.reason) || skipReasonOf(cell) !== null) return undefined;
  if (target.action === "converge" && (rollout?.rolledBack ?? null) !== null) return undefined;
  const heals = heal && (isExplicit || proof.kind !== "lost" || !needsExplicitApply(proof.items));
  if (
    (proof.kind === "lost" || proof.kind === "elsewhere" || proof.kind === "merged-earlier") &&
    !heals &&
    target.action === "converge"
  )
    return undefined;
  const { node, action, digest, class: ofClass, os } = target;
  const marker = proof.kind === "unfinished" ? proof.marker : null;
  const isSame = marker?.digest === digest;
  const isOpen = open.has(node);
  const hasFailedOften = "marker" in proof && proof.marker.failures > 1;
  const isFirst = isOpen || unseen || (isNamed && marker !== null);
  // The change that failed here works elsewhere, so this machine is at fault and other nodes must not wait for it
  // again.
  const isOdd = marker !== null && provenDigests.has(marker.digest);
  const halfway = isFirst || (marker !== null && !isSame && !missedLastContact && !hasFailedOften && !isOdd);
  const unfit = !isFirst && (isSame || hasFailedOften || isOdd);
  const candidate = {
    node,
    action,
    digest,
    class: ofClass,
    os,
    unavailable,
    halfway,
    unfit,
    observedAt,
    missedLastContact,
  };
  return { because: becauseOf(target, proof), candidate, isOpen, isOwn: hadSameSpec(unit, target, proof) };
}

function hadSameSpec({ spec }: Unit, { cohort, digest }: UnitTarget, proof: ProofStatus): boolean {
  if (proof.kind !== "lost" && proof.kind !== "unread" && proof.kind !== "unfinished") return false;
  // The spec of a Jinja role changes with the values of any node, which must not delay a repair on this one.
  return proof.marker.proved?.spec === spec || (cohort !== undefined && proof.marker.proved?.digest === digest);
}

function becauseOf({ action, digest }: UnitTarget, proof: ProofStatus): DueReason {
  if (action === "release") return "leaving";
  if (proof.kind === "none") return "joined";
  if (proof.kind === "other-digest" || proof.kind === "secret-changed") return "changed";
  if (proof.kind !== "unfinished" || proof.marker.proved?.digest === digest) return "heal";
  return proof.marker.proved === null ? "joined" : "changed";
}

export function verifiedDigests({ id, targets }: Unit, { states }: Pick<ObservedState, "states">): ReadonlySet<string> {
  if (states.size === 0) return new Set();
  const markers = targets.flatMap(({ node }) => states.get(node)?.markers.find(({ unit }) => unit === id) ?? []);
  return new Set(markers.flatMap(({ proved }) => proved?.digest ?? []));
}

/** Returns why a target is excluded before waves are formed, or undefined if it is not. */
export function excludedTarget(cell: BoardCell): LeftOutTarget | undefined {
  const reason = skipReasonOf(cell);
  return reason === null ? undefined : { node: cell.node, reason, detail: words(cell) };
}

function words(cell: BoardCell): string {
  if (cell.state === "not-for-me") return `"${cell.reason}" (${cell.by})`;
  if (cell.state === "claimed") return `"${cell.note}" (${cell.by})`;
  return cell.state === "pending" ? cell.detail : "";
}
