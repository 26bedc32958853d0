import { abbreviateList } from "../../kit/text.ts";
import type { Advice, NextStep } from "../../model/next-step.ts";
import { withdrawStep } from "../../model/next-step.ts";
import type { NodeTraits } from "../../strategies/contract.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit } from "../../units/contract.ts";
import { isProvable } from "../../units/unit-predicates.ts";
import type { DueTarget } from "../fleet/due-targets.ts";
import type { NextUnitAction, UnitPlan } from "../fleet/fleet-plan.ts";
import type { ProofStatus } from "../status/proof-status.ts";

export interface UnverifiedNode extends NodeTraits {
  readonly why: string;
}

interface CanaryInput extends Pick<UnitPlan, "unit" | "rollout" | "proved"> {
  readonly due: readonly DueTarget[];
  readonly unverified?: readonly UnverifiedNode[];
  readonly atOnce?: boolean;
}

/** Returns the nodes that have this exact version of a role, but could not verify it. */
export function unverifiedNodes(unit: Unit, proofs: readonly ProofStatus[]): readonly UnverifiedNode[] {
  if (unit.kind !== "role" || unit.verifiability === undefined) return [];
  return unit.targets.flatMap((target, index) => {
    const status = proofs[index];
    const why = status?.kind === "valid" && status.proof.spec === unit.spec ? status.proof.unverified : undefined;
    return why === undefined || target.action !== "converge" ? [] : { ...target, why };
  });
}

/**
 * Returns the nodes that count as canaries when waves are formed: the verified ones, and the claims that an operator
 * approved. Those still never count as applied.
 */
export function listAcceptedCanaries({ unit, rollout, proved, unverified = [] }: CanaryInput): readonly NodeTraits[] {
  if (rollout === null || (isProvable(unit) && unverified.length === 0)) return proved;
  const accepted = new Set(unit.strategy === "safe" ? rollout.succeeded.keys() : rollout.approvedNodes);
  const claims = isProvable(unit)
    ? unverified.filter(({ node }) => accepted.has(node))
    : targetsByName(unit, [...accepted]);
  return [...(isProvable(unit) ? proved : []), ...claims.map((node) => ({ ...node, isClaimed: true as const }))];
}

/**
 * Looks up targets by name. A node that has left the roster still counts, since removing the canary must not open the
 * next wave.
 */
function targetsByName({ targets }: Unit, names: readonly string[]): readonly NodeTraits[] {
  const byName = new Map(targets.map((target) => [target.node, target]));
  return names.map((node) => byName.get(node) ?? { node, class: "", os: "" });
}

/**
 * Pauses the rollout at a canary that is only claimed, wherever a failed one would, until an operator has checked it.
 */
export function claimedCanary(input: CanaryInput): NextUnitAction | null {
  const { unit, rollout, proved, due, atOnce, unverified = [] } = input;
  if (rollout === null || rollout.forced || atOnce || (isProvable(unit) && unverified.length === 0)) return null;

  const isRepeat = ({ isOwn, because, candidate }: DueTarget): boolean =>
    isProvable(unit) ? isOwn || because === "leaving" : rollout.succeeded.has(candidate.node);
  if (due.every(isRepeat)) return null;

  const all = isProvable(unit) ? unverified.map(({ node }) => node) : [...rollout.succeeded.keys()];
  const claimed = all.filter((node) => rollout.succeeded.has(node) && !rollout.approvedNodes.has(node));
  if (strategy(unit.strategy).holds(targetsByName(unit, claimed), proved, unit.policy) !== "unproved") return null;

  const why = isProvable(unit)
    ? `of ${unverified.find(({ node }) => claimed.includes(node))?.why}`
    : "the parcel cannot be verified";
  const detail = `the canary ${abbreviateList(claimed)} is only claimed, because ${why}; check it by hand before the next wave`;
  const approve: NextStep = { do: "approve-canary", unit: unit.id };
  const advice: Advice = isProvable(unit) ? [approve] : [approve, withdrawStep(unit.id)];
  return { kind: "stopped", state: "paused", detail, advice };
}
