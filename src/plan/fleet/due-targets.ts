import type { SkipReason } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { needsExplicitApply } from "../../observed/recorded-items.ts";
import type { Candidate } from "../../strategies/contract.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { type Cell, isUnrepairable, skipReasonOf } from "../status/cell.ts";
import type { OpenVisits } from "../status/open-visits.ts";
import type { ProofStatus } from "../status/proof-status.ts";

/**
 * Why a target is due. `joined`: it never had the unit · `changed`: it had something else · `heal`: it had just this, and it is gone,
 * or nobody has read it since · `leaving`: it is to be released.
 */
export type DueBecause = "joined" | "changed" | "heal" | "leaving";

export interface DueTarget {
  readonly candidate: Candidate;
  readonly because: DueBecause;
  /** It had this very spec itself, so that it needs no other node's proof. */
  readonly isOwn: boolean;
  /** A visit for just this began and no run knows its end: the change itself may have cut the way there. */
  readonly isOpen: boolean;
}

export interface LeftOutTarget {
  readonly node: string;
  readonly reason: SkipReason;
  readonly detail: string;
}

/** What is known of a target beside its cell. */
export interface TargetState {
  readonly proof: ProofStatus;
  /** Marked down, or it did not answer in this run. */
  readonly unavailable: boolean;
  readonly observedAt: string | null;
  readonly missedLastContact: boolean;
  /** It has all of it, and nobody knows whether it is healthy with it. */
  readonly unseen: boolean;
}

export interface DueOptions {
  readonly rollout: Rollout | null;
  readonly heal: boolean;
  readonly isExplicit: boolean;
  readonly open: OpenVisits;
  /** Node digests that some node has proved. */
  readonly provenDigests: ReadonlySet<string>;
  /** Somebody applies just this node: then it is the one that is tried again. */
  readonly isNamed: boolean;
}

/**
 * A target on which something is to be done; undefined when there is nothing, or nothing may be. What changed on the node is
 * repaired only where `heal` says so (DESIGN §3.2); everything else is due by itself.
 */
export function dueTarget(
  unit: Unit,
  target: UnitTarget,
  cell: Cell,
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
  // What it failed at works elsewhere: the machine is at fault, or lies, and no other waits for it again.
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
  return { because: becauseOf(target, proof), candidate, isOpen, isOwn: hadItself(unit, target, proof) };
}

function hadItself({ spec }: Unit, { cohort, digest }: UnitTarget, proof: ProofStatus): boolean {
  if (proof.kind !== "lost" && proof.kind !== "unread" && proof.kind !== "unfinished") return false;
  // The spec of a Jinja role changes with the values of any node, which must not delay a repair on this one.
  return proof.marker.proved?.spec === spec || (cohort !== undefined && proof.marker.proved?.digest === digest);
}

function becauseOf({ action, digest }: UnitTarget, proof: ProofStatus): DueBecause {
  if (action === "release") return "leaving";
  if (proof.kind === "none") return "joined";
  if (proof.kind === "other-digest" || proof.kind === "secret-changed") return "changed";
  if (proof.kind !== "unfinished" || proof.marker.proved?.digest === digest) return "heal";
  return proof.marker.proved === null ? "joined" : "changed";
}

export function digestsProved({ id, targets }: Unit, { states }: Pick<ObservedState, "states">): ReadonlySet<string> {
  if (states.size === 0) return new Set();
  const markers = targets.flatMap(({ node }) => states.get(node)?.markers.find(({ unit }) => unit === id) ?? []);
  return new Set(markers.flatMap(({ proved }) => proved?.digest ?? []));
}

/** A target that leaves before waves are formed (DESIGN §3.4), with the words that were said of it. */
export function leftOut(cell: Cell): LeftOutTarget | undefined {
  const reason = skipReasonOf(cell);
  return reason === null ? undefined : { node: cell.node, reason, detail: words(cell) };
}

function words(cell: Cell): string {
  if (cell.state === "not-for-me") return `"${cell.reason}" (${cell.by})`;
  if (cell.state === "claimed") return `"${cell.note}" (${cell.by})`;
  return cell.state === "pending" ? cell.detail : "";
}
