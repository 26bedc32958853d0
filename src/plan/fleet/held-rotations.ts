import { cached } from "../../kit/cached.ts";
import type { Unit } from "../../units/contract.ts";
import { isRotationReleased } from "../record/overridden-gate.ts";
import type { StageContext } from "../stages/stage-gate.ts";
import { attemptedWaves } from "./attempts.ts";
import { type Blocker, blocker } from "./blocker.ts";
import { changedNodes, hasHealthChecks, rotatedOn, shareSecret } from "./companions.ts";
import type { UnitPlan } from "./fleet-plan.ts";
import type { PlanContext } from "./plan-context.ts";
import { isIndependent } from "./shared-secrets.ts";
import { findWaitingSetters, type RotationWait, type RotationWaits } from "./waiting-setters.ts";

export interface HeldRotations {
  /** The roles that each unit waits for, keyed by unit and then by node. */
  readonly blockers: ReadonlyMap<string, ReadonlyMap<string, readonly Blocker[]>>;
  /** For each unit, the nodes of which only a check tells whether it has to wait. */
  readonly unread: ReadonlyMap<string, readonly string[]>;
}

/** Finds where a role must not get a secret's new value yet, unless an operator has released it with `rollout start`. */
export function findHeldRotations(plans: readonly UnitPlan[], context: PlanContext): HeldRotations {
  const roles = plans.filter(({ unit }) => unit.kind === "role" && unit.secrets.length > 0);
  const found = [findWaitingNeighbors(roles, context), findWaitingSetters(plans, context)];

  const blockers = new Map<string, Map<string, Blocker[]>>();
  for (const { unit, node, blocker } of found.flatMap(({ waits }) => waits)) {
    const byNode = cached(blockers, unit.id, () => new Map<string, Blocker[]>());
    const known = cached(byNode, node, () => []);
    if (!known.some(({ name }) => name === blocker.name)) known.push(blocker);
  }

  const unread = new Map<string, string[]>();
  for (const { unit, node } of found.flatMap(({ unread }) => unread)) cached(unread, unit.id, () => []).push(node);
  return { blockers, unread };
}

/**
 * Finds the nodes on which a role would get a secret's new value while another role of that node needs the same value, and
 * is stopped, or waits for its stage or for `drift.ignore`.
 */
function findWaitingNeighbors(roles: readonly UnitPlan[], context: PlanContext): RotationWaits {
  const waits: RotationWait[] = [];
  const unread: Pick<RotationWait, "unit" | "node">[] = [];
  const pairs = roles.flatMap((plan) => {
    const isInHeldStage = matchHeldStages(plan.unit, roles, context.staging);
    return roles.map((other) => ({ plan, other, isInHeldStage }));
  });

  for (const { plan, other, isInHeldStage } of pairs) {
    const { unit } = plan;
    const { unit: held } = other;
    if (plan === other || !shareSecret(unit, held) || ![unit, held].some((unit) => hasHealthChecks(unit, context)))
      continue;

    const stopped = stoppedNodes(other);
    // A visit that a run left unfinished has to be judged, whatever else waits.
    const nodes = changedNodes(plan, context).filter(
      (node) => (stopped.has(node) || isInHeldStage(node)) && !plan.open.has(node),
    );
    unread.push(...nodes.map((node) => ({ unit, node })));

    for (const node of nodes) {
      const others = rotatedOn(node, held, context).filter((reference) => !isIndependent(reference, context.state));
      const secret = rotatedOn(node, unit, context).find((reference) => others.includes(reference));
      if (secret === undefined || isRotationReleased({ unit, node, secret }, context)) continue;
      const why = `the change of ${held.id}, which needs the same new value of ${secret}`;
      waits.push({ unit, node, blocker: blocker("rotation", held.id, why) });
    }
  }
  return { waits, unread };
}

function stoppedNodes(plan: UnitPlan): ReadonlySet<string> {
  const { next, cells, stages, ignoredRotations = [] } = plan;
  const closed = stages.flatMap(({ state, nodes }) => (state === "open" ? [] : nodes));
  const isStopped = next.kind === "stopped" || (next.kind === "start" && next.finishes !== undefined);
  const stopped = isStopped ? cells.filter(({ state }) => state === "pending").map(({ node }) => node) : [];
  const attempted = new Set(attemptedWaves(plan).flat());
  return new Set([...closed, ...stopped, ...ignoredRotations].filter((node) => !attempted.has(node)));
}

/** `after` spreads one node's wait to its stage. So if any role with the secret uses it, an ignored file holds them all there. */
function matchHeldStages(unit: Unit, roles: readonly UnitPlan[], { stageOf }: StageContext): (node: string) => boolean {
  const sharing = roles.filter((other) => shareSecret(unit, other.unit));
  if (!sharing.some((other) => other.unit.policy.after?.length)) return () => false;
  const waiting = sharing.flatMap(
    (plan) => plan.ignoredRotations?.filter((node) => stoppedNodes(plan).has(node)) ?? [],
  );
  const stages = new Set(waiting.map((node) => stageOf.get(node)));
  return (node) => stages.has(stageOf.get(node));
}
