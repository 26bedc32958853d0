import type { NodeTraits } from "../../strategies/contract.ts";
import type { Unit } from "../../units/contract.ts";
import { isRecurring } from "../../units/unit-predicates.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { isRoundOver } from "../rounds/next-round.ts";
import type { ProofStatus } from "../status/proof-status.ts";
import { proofStatusesOf } from "../status/status.ts";
import { proofOnPath } from "../upgrades/upgrade-steps.ts";
import { hasOtherRules } from "../waves/role-versions.ts";
import type { DueTarget } from "./due-targets.ts";
import type { PlanContext, TargetStates } from "./plan-context.ts";
import { markerOf } from "./plan-context.ts";

/** Returns the verification status of each target, as far as runs may act on it. */
export function targetProofs(unit: Unit, rollout: Rollout | null, context: PlanContext): readonly ProofStatus[] {
  const proofs = proofStatusesOf(unit, { ...context, rollout }, context.seen);
  if (unit.kind === "upgrade")
    return unit.targets.map((target, index) => proofOnPath(unit, target, proofs[index] ?? { kind: "none" }, context));
  if (isRecurring(unit)) return withMissedRound(unit, proofs, context);
  return context.state.earlierRoles === undefined ? proofs : proofs.map((proof) => withRules(proof, context));
}

/** A node that has the declared resources with another `drain` or `max_unavailable` still has an earlier version. */
function withRules(status: ProofStatus, { state }: PlanContext): ProofStatus {
  if (status.kind !== "valid" && status.kind !== "lost" && status.kind !== "unread") return status;
  const { marker } = status;
  return marker.proved && hasOtherRules(state, marker.proved)
    ? { kind: "other-digest", marker, proof: marker.proved }
    : status;
}

/** A node that a finished round did not reach waits for the next one, or it would be patched at any hour. */
function withMissedRound(
  unit: Unit,
  proofs: readonly ProofStatus[],
  { observedState }: PlanContext,
): readonly ProofStatus[] {
  if (!isRoundOver(unit, observedState)) return proofs;
  return proofs.map((proof) =>
    proof.kind === "none" || proof.kind === "other-digest" ? { kind: "missed-round" } : proof,
  );
}

export function provedOn({ targets, spec }: Unit, { cells, proofs }: TargetStates): readonly NodeTraits[] {
  return targets.filter((_, index) => {
    const proof = proofs[index];
    return cells[index]?.state === "applied" && proof?.kind === "valid" && proof.proof.spec === spec;
  });
}

/** Returns the nodes on which the unit has succeeded, even if they have drifted or been rebuilt since. */
export function upgradedNodes({ targets }: Unit, proofs: readonly ProofStatus[]): readonly string[] {
  return targets.flatMap(({ node }, index) => {
    const proof = proofs[index];
    return proof !== undefined && "marker" in proof && proof.marker.proved !== null ? node : [];
  });
}

/** Returns the nodes that already released the same version that others must release now. */
export function releasedOn(due: readonly DueTarget[], { id }: Unit, context: PlanContext): readonly NodeTraits[] {
  const versionOn = (node: string) => markerOf(id, node, context)?.proved?.unit_digest;
  const leaving = due.filter(({ because }) => because === "leaving");
  if (leaving.length === 0) return [];
  const versions = new Set(leaving.map(({ candidate }) => versionOn(candidate.node)));
  return context.state.nodes
    .filter(({ name }) => markerOf(id, name, context)?.result === "released" && versions.has(versionOn(name)))
    .map(({ name, class: ofClass, os }) => ({ node: name, class: ofClass, os }));
}
