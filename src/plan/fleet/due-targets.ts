import type { SkipReason } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isSecretChange } from "../../observed/recorded-items.ts";
import type { WaveCandidate } from "../../strategies/contract.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { type BoardCell, isUnrepairable, skipReasonOf } from "../status/cell.ts";
import type { OpenVisits } from "../status/open-visits.ts";
import type { ProofStatus } from "../status/proof-status.ts";
import { isHealthUnconfirmed, mayHeal } from "../status/proof-status.ts";
import { isHealable, isUnforeseenStep } from "../upgrades/upgrade-steps.ts";
import { purposeOf, visitKey } from "../waves/purpose.ts";
import { hasOtherRules } from "../waves/role-versions.ts";
import type { PlanContext, TargetStates } from "./plan-context.ts";
import { isHeldDown, isVisited, lastComparedItems } from "./plan-context.ts";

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
  /** The ignored resources that keep a secret's new value from the node, because only they need it. */
  readonly ignored?: readonly string[];
}

export interface LeftOutTarget {
  readonly node: string;
  readonly reason: SkipReason;
  readonly detail: string;
}

/** A target's verification status and availability, which decide whether it is due. */
interface TargetState {
  readonly proof: ProofStatus;
  /** Whether the node is marked as down or did not answer in this run. */
  readonly unavailable: boolean;
  readonly observedAt: string | null;
  readonly missedLastContact: boolean;
  /** Whether the change is fully applied but its health was never confirmed. */
  readonly unseen: boolean;
}

interface DueOptions {
  readonly rollout: Rollout | null;
  readonly heal: boolean;
  readonly isExplicit: boolean;
  readonly open: OpenVisits;
  /** The node digests that have been verified on at least one node. */
  readonly provenDigests: ReadonlySet<string>;
  /** Whether the operator selected this node, which makes it the first to be retried. */
  readonly isNamed: boolean;
}

/** Returns the targets of a unit on which work is due. */
export function dueTargets(
  unit: Unit,
  { cells, proofs }: TargetStates,
  begun: Pick<DueOptions, "rollout" | "open">,
  context: PlanContext,
): readonly DueTarget[] {
  const { options } = context;
  if (cells.every(({ state }) => state !== "pending")) return [];

  // Drift from a parcel is repaired only if the operator selected that parcel explicitly, except for an upgrade's configs.
  const isAsked = !isParcel(unit) || options.units?.has(unit.id) === true;
  const provenDigests = verifiedDigests(unit, context.observedState);
  const known: DueOptions = {
    ...begun,
    heal: options.heal && isAsked,
    isExplicit: options.isExplicit === true,
    provenDigests,
    isNamed: false,
  };

  const due = unit.targets.flatMap((target, index) => {
    const cell = cells[index];
    if (cell?.state !== "pending") return [];

    const proof = proofs[index] ?? { kind: "none" };
    const heals = options.heal && proof.kind === "lost" && isHealable(unit, proof.items, context);
    if (isLeftToNextRun(unit, target, isAsked || heals, context)) return [];

    const isNamed = options.nodes?.has(target.node) === true;
    // Unmerged changes go only to the selected nodes, ignoring the usual wave order.
    if (options.atOnce === true && options.nodes !== undefined && !isNamed) return [];

    const usual = heals ? { ...known, heal: true } : known;
    const own = options.nodes === undefined ? usual : { ...usual, heal: usual.heal && isNamed, isNamed };
    const found = dueTarget(unit, target, cell, targetFacts(unit, target, proof, context), own);
    const isChange = found?.because === "heal" && exceedsRepair(unit, target, proof, context);
    return isChange ? { ...found, because: "changed" as const } : (found ?? []);
  });
  // Nodes that this change may have cut off take priority over nodes that an earlier change left unfinished.
  if (!due.some(({ isOpen }) => isOpen)) return due;

  return due.map((target) =>
    target.isOpen ? target : { ...target, candidate: { ...target.candidate, halfway: false } },
  );
}

/** Another `drain` or a secret's new value is a change, even where the node's resources only need a repair. */
function exceedsRepair(unit: Unit, { node, digest }: UnitTarget, proof: ProofStatus, context: PlanContext): boolean {
  if (!("marker" in proof)) return false;
  return (
    hasOtherRules(context.state, proof.marker.proved) ||
    (lastComparedItems(unit, node, digest, context) ?? []).some(isSecretChange)
  );
}

function isLeftToNextRun(unit: Unit, { node, action }: UnitTarget, mayRepeat: boolean, context: PlanContext): boolean {
  const wasFinished = !mayRepeat && context.options.finished?.has(visitKey(unit.id, node)) === true;
  return action === "converge" && (wasFinished || isUnforeseenStep(unit, node, context));
}

function targetFacts(unit: Unit, { node: name, digest }: UnitTarget, proof: ProofStatus, context: PlanContext) {
  const facts = context.facts.get(name);
  if (facts === undefined) throw new Error(`${name} is a target of ${unit.id} and no node`);
  const unseen =
    unit.kind === "upgrade" && lastComparedItems(unit, name, digest, context)?.some(isHealthUnconfirmed) === true;
  const purpose = purposeOf(unit, context.current.get(unit.id) ?? null);
  const unavailable = isHeldDown(name, purpose, context) || (facts.missedLastContact && isVisited(unit, name, context));
  return { proof, unavailable, missedLastContact: facts.missedLastContact, observedAt: facts.observedAt, unseen };
}

/** Builds a due target about whose earlier visits nothing is known. */
export function plainDueTarget(target: UnitTarget, because: DueReason): DueTarget {
  const history = { unavailable: false, halfway: false, unfit: false, observedAt: null, missedLastContact: false };
  return { because, candidate: { ...target, ...history }, isOpen: false, isOwn: false };
}

/**
 * Returns a target if work is due on it, or undefined if none is needed or allowed. Drift is repaired only with `heal`;
 * all other changes are always due.
 */
function dueTarget(
  unit: Unit,
  target: UnitTarget,
  cell: BoardCell,
  { proof, unavailable, observedAt, missedLastContact, unseen }: TargetState,
  { rollout, open, heal, isExplicit, provenDigests, isNamed }: DueOptions,
): DueTarget | undefined {
  if (cell.state !== "pending" || isUnrepairable(cell.reason) || skipReasonOf(cell) !== null) return undefined;
  if (target.action === "converge" && (rollout?.rolledBack ?? null) !== null) return undefined;
  if (NOT_DUE.has(proof.kind) && !mayRepair(proof, { heal, isExplicit }) && target.action === "converge")
    return undefined;

  const { node, action, digest, class: ofClass, os } = target;
  const marker = proof.kind === "unfinished" ? proof.marker : null;
  const isSame = marker?.digest === digest;
  // A patch is never rolled back, so a retry on another node could leave two of them broken.
  const isUnfinishedPatch = isSame && unit.kind === "patch";
  const isOpen = open.has(node) || (isUnfinishedPatch && marker?.result === "begun");
  const hasFailedOften = "marker" in proof && proof.marker.failures > 1;
  const isFirst = isOpen || isUnfinishedPatch || unseen || (isNamed && marker !== null);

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

  const ignored = proof.kind === "secret-changed" ? proof.ignored : [];
  return { because: becauseOf(target, proof), candidate, isOpen, isOwn: hadSameSpec(unit, target, proof), ignored };
}

/** The statuses that are acted on only if drift is repaired. */
const NOT_DUE: ReadonlySet<ProofStatus["kind"]> = new Set(["lost", "elsewhere", "missed-round"]);

function mayRepair(proof: ProofStatus, { heal, isExplicit }: Pick<DueOptions, "heal" | "isExplicit">): boolean {
  return heal && (isExplicit || proof.kind !== "lost" || mayHeal(proof));
}

function hadSameSpec({ spec }: Unit, { cohort, digest }: UnitTarget, proof: ProofStatus): boolean {
  if (proof.kind !== "lost" && proof.kind !== "unread" && proof.kind !== "unfinished") return false;
  // The spec of a role that reads its nodes changes with the values of any node, which must not delay a repair on this one.
  return proof.marker.proved?.spec === spec || (cohort !== undefined && proof.marker.proved?.digest === digest);
}

function becauseOf({ action, digest }: UnitTarget, proof: ProofStatus): DueReason {
  if (action === "release") return "leaving";
  if (proof.kind === "none") return "joined";
  if (proof.kind === "other-digest" || proof.kind === "secret-changed") return "changed";
  if (proof.kind !== "unfinished" || proof.marker.proved?.digest === digest) return "heal";
  return proof.marker.proved === null ? "joined" : "changed";
}

function verifiedDigests({ id, targets }: Unit, { states }: Pick<ObservedState, "states">): ReadonlySet<string> {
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
