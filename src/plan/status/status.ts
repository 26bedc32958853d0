import type { Node } from "../../desired/desired-state.ts";
import { isStateDamaged } from "../../observed/damage.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import { isParcel, isProvable, isRecurring } from "../../units/unit-predicates.ts";
import { awaitingCause, findAwaitingItem } from "../data/awaiting-cause.ts";
import type { BoardCell } from "./cell.ts";
import { downStatus } from "./down-verdict.ts";
import type { DrainCause } from "./drain-cause.ts";
import type { DriftIgnoreMatcher } from "./ignored-drift.ts";
import { pendingCause } from "./pending-cause.ts";
import { withNotes } from "./pending-details.ts";
import type { PendingTargetContext } from "./pending-target-context.ts";
import {
  comparedItems,
  evaluateMarker,
  type NodeObservedSummary,
  type ProofStatus,
  summarizeObservedNode,
} from "./proof-status.ts";
import { withRunsOnOtherMachines } from "./ran-elsewhere.ts";
import { unreachableCause } from "./reachability.ts";
import { withUnrepairableCause } from "./unrepairable-cause.ts";

/** The context needed to compute a unit's state on each of its targets. */
export interface StatusContext
  extends Pick<
    PendingTargetContext,
    "rollout" | "open" | "held" | "damage" | "missing" | "brokenBy" | "now" | "staleMs" | "heal" | "generation"
  > {
  readonly nodes: ReadonlyMap<string, Node>;
  readonly observedState: ObservedState;
  readonly ignores: DriftIgnoreMatcher;
  /** The units that a later change has undone on some node. */
  readonly contested: ReadonlySet<string>;
  /** The nodes of the unit that are out of service. */
  readonly drained: readonly DrainCause[];
}

/**
 * Returns a unit's state on each target, in target order. Verification outranks an operator's statement: a declined
 * unit stays `applied` until it drifts or changes, and then becomes `not-for-me`. A release can be neither declined nor
 * claimed.
 */
export function boardCellsOf(unit: Unit, context: StatusContext, proofs = proofStatusesOf(unit, context)): BoardCell[] {
  const cells = unit.targets.map((target, index) => cellOf(unit, target, proofs[index] ?? NO_PROOF, context));
  return context.drained.length === 0 ? cells : cells.map((cell) => orDrained(cell, context));
}

/** Marks a role as pending while its node is drained, whichever unit's change drained it. */
function orDrained(cell: BoardCell, { drained }: StatusContext): BoardCell {
  const { node, unit } = cell;
  const cause = drained.find((candidate) => candidate.node === node);
  if (cause === undefined) return cell;
  const { since, detail, advice } = cause;
  if (cell.state === "pending") return { ...cell, ...withNotes(cell, "", `drained: ${detail}`) };
  return { node, unit, state: "pending", reason: "drained", since, detail, advice };
}

const NO_PROOF = { kind: "none" } as const;

/** Returns the verification status of each of a unit's targets, in target order. */
export function proofStatusesOf(
  unit: Unit,
  context: Pick<StatusContext, "nodes" | "observedState" | "ignores" | "rollout">,
  seen: ReadonlyMap<string, NodeObservedSummary> = summarizeObservedNodes(context),
): readonly ProofStatus[] {
  const kin = unit.kind === "upgrade" ? unit.kin : [];
  const subject = { id: unit.id, isOneTime: isParcel(unit), isRound: isRecurring(unit), kin };
  const proofs = unit.targets.map(({ node: name, digest }) => {
    const node = seen.get(name);
    return node === undefined ? NO_PROOF : evaluateMarker(subject, digest, node, context);
  });
  return withRunsOnOtherMachines(unit, proofs, context.rollout, context);
}

export function summarizeObservedNodes({
  nodes,
  observedState,
}: Pick<StatusContext, "nodes" | "observedState">): ReadonlyMap<string, NodeObservedSummary> {
  return new Map([...nodes].map(([name, node]) => [name, summarizeObservedNode(node, observedState)]));
}

function cellOf(unit: Unit, target: UnitTarget, proof: ProofStatus, context: StatusContext): BoardCell {
  const canBeApplied = isProvable(unit) && target.action === "converge";
  if (proof.kind === "valid" && canBeApplied && proof.proof.unverified === undefined) {
    const { grade, at } = proof.proof;
    return { node: target.node, unit: unit.id, state: "applied", grade, at, lastRead: proof.lastRead };
  }

  const node = context.nodes.get(target.node);
  if (node === undefined) throw new Error(`${target.node} is a target of ${unit.id} and no node`);
  if (target.action === "release") return pendingCell(unit, target, node, NO_PROOF, context);

  const of = { node: target.node, unit: unit.id };
  const decline = node.declines.find((candidate) => candidate.unit === unit.id);
  if (decline !== undefined) return { ...of, state: "not-for-me", reason: decline.reason, by: decline.by };

  // A claim covers one digest only, and not later versions.
  const claim = node.claims.find((candidate) => candidate.unit === unit.id && unit.digest.startsWith(candidate.digest));
  if (claim !== undefined) return { ...of, state: "claimed", note: claim.note, by: claim.by, at: claim.at };
  // A successful run of an unverifiable parcel or role counts only as a claim.
  if (proof.kind === "valid") {
    const { evidence, unverified, run_id, at } = proof.proof;
    return { ...of, state: "claimed", note: unverified ?? evidence, by: run_id, at };
  }
  return pendingCell(unit, target, node, proof, context);
}

function isFailingIn({ heartbeats }: ObservedState): (node: string) => boolean {
  return (node) => (heartbeats.get(node)?.failing_since ?? null) !== null;
}

function pendingCell(
  unit: Unit,
  target: UnitTarget,
  node: Node,
  proof: Exclude<ProofStatus, { kind: "valid" }>,
  context: StatusContext,
): BoardCell {
  const { observedState, rollout, open, held, damage, missing, contested, brokenBy, now, staleMs, heal, generation } =
    context;
  const heartbeat = observedState.heartbeats.get(node.name);
  const down = downStatus(node.down, heartbeat, now);

  const illegible = isStateDamaged(node.name, observedState);
  const known = {
    unit,
    target,
    node,
    proof,
    heartbeat,
    unreachableVia:
      node.jump === null ? node.name : unreachableCause(node.name, context.nodes, isFailingIn(observedState)),
    down,
    rollout,
    open,
    held,
    damage,
    missing: target.action === "release" ? [] : missing,
    illegible,
    // Only observe-mode units and upgrades need the last comparison to explain their status.
    compared: unit.enforced && unit.kind !== "upgrade" ? null : comparedItems(unit.id, target.digest, node, context),
    contested: contested.has(unit.id),
    brokenBy,
    now,
    staleMs,
    heal,
    generation,
  };

  // Avoid object spread here, because this runs for every node of every unit and spreading would dominate the cost.
  const awaiting = target.action === "converge" && findAwaitingItem(unit.id, observedState.reports.get(node.name));
  const { reason, since, detail, ownDetail, shortDetail, advice } = awaiting
    ? awaitingCause(unit.id, node, awaiting, observedState)
    : withUnrepairableCause(pendingCause(known), proof, node.name);
  return { node: node.name, unit: unit.id, state: "pending", reason, since, detail, ownDetail, shortDetail, advice };
}
