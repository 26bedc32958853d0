import { abbreviateList } from "../../kit/text.ts";
import type { Advice } from "../../model/next-step.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { isSecretChange, isStaleSecret, unitOfItem } from "../../observed/recorded-items.ts";
import type { Unit } from "../../units/contract.ts";
import { isStoppingItem } from "../drift/stops.ts";
import { isReadyForApproval } from "../stages/promotion-readiness.ts";
import { firstClosedStage } from "../waves/plan-stages.ts";
import { recoveryBlocker } from "../waves/within-budget.ts";
import { type Blocker, blockerTexts } from "./blocker.ts";
import type { UnitPlan, UnitStage } from "./fleet-plan.ts";
import { markerOf, type PlanContext } from "./plan-context.ts";

export interface ObstacleQuery {
  /** The role that sets the secret. Waiting for it is no obstacle. */
  readonly setter: Unit;
  readonly plans: readonly UnitPlan[];
  /** Whether the stage counts as approved and soaked, as it will when the setter gets there. */
  readonly assumesRelease: boolean;
  readonly context: PlanContext;
}

/** Says why a role could not follow the setter on these nodes, or returns null. */
export function describeClientObstacle(plan: UnitPlan, nodes: readonly string[], query: ObstacleQuery): string | null {
  const reachable = nodes.filter((node) => !isUnreachable(node, query.context));
  const stageOf = (node: string): number => query.context.staging.stageOf.get(node) ?? 0;
  // One lost node keeps the later stages closed.
  const lastStage = nodes.reduce((last, node) => Math.max(last, stageOf(node)), 0);
  const blocking = nodes.filter((node) => isUnreachable(node, query.context) && stageOf(node) < lastStage);

  const own = describeOwnObstacle(plan, nodes, reachable.length === 0 ? nodes : blocking, query);
  return own ?? describeAwaitedObstacle(plan, reachable, query);
}

/** Returns the promotion that lets a client follow on these nodes, if it needs one. */
export function adviseClientPromotion(plan: UnitPlan, members: readonly { readonly node: string }[]): Advice {
  const stage = closedStageOf(
    plan.stages,
    members.map(({ node }) => node),
  );
  if (stage === undefined || plan.next.kind === "stopped") return [];

  const isPlain = stage.state === "approval" && isReadyForApproval(plan);
  return [{ do: "promote", unit: plan.unit.id, ...(!isPlain && { needsReason: true }) }];
}

function closedStageOf(stages: readonly UnitStage[], nodes: readonly string[]): UnitStage | undefined {
  return firstClosedStage(stages.filter((stage) => stage.nodes.some((node) => nodes.includes(node))));
}

function describeOwnObstacle(
  { unit, next, stages }: UnitPlan,
  nodes: readonly string[],
  lost: readonly string[],
  { assumesRelease, context }: ObstacleQuery,
): string | null {
  if (next.kind === "stopped") return next.state === "failed" ? "has failed" : "is held";
  if (lost.length > 0) return `cannot reach ${abbreviateList(lost)}`;

  const broken = nodes.filter((node) => hasKnownError(unit, node, context));
  if (broken.length > 0) return `stops at an error on ${abbreviateList(broken)} as of the last audit`;

  const missing = unit.secrets.filter((secret) => context.missingSecrets.has(secret));
  if (missing.length > 0) return `lacks the secret ${abbreviateList(missing.map(withoutRevision))}`;

  const stage = closedStageOf(stages, nodes);
  if (stage?.state === "blocked") return stage.detail;
  const awaitsRelease = stage?.state === "approval" || stage?.state === "soaking";
  if (awaitsRelease && !assumesRelease) return `has not been released to ${stage.name}`;
  if (next.kind === "out-of-hours") return `starts only ${next.opens}`;

  const isWaiting = next.kind === "waiting" && next.nodes.some((node) => nodes.includes(node));
  const known = isWaiting ? next.on.filter(({ kind }) => kind === "node") : [];
  const unavailable = known.length > 0 ? known : findExhaustedBudgets(unit, nodes, context);
  return unavailable.length === 0 ? null : `waits for ${blockerTexts(unavailable).join(", ")}`;
}

/** A role is also stuck if all these nodes wait for one that is. Roles wait only for earlier ones, so the search ends. */
function describeAwaitedObstacle(plan: UnitPlan, nodes: readonly string[], query: ObstacleQuery): string | null {
  const { setter, plans, context } = query;
  const { stageOf } = context.staging;
  const stage = stageOf.get(nodes[0] ?? "");

  for (const awaited of plan.awaited ?? []) {
    const earlier = plans.slice(0, plans.indexOf(plan)).find(({ unit }) => unit.id === awaited.unit);
    const waiting = new Set(awaited.nodes);
    if (earlier === undefined || awaited.unit === setter.id || !nodes.every((node) => waiting.has(node))) continue;

    // The later role waits for every node of the stage, so one that is unreachable is enough.
    const due = earlier.cells
      .filter(({ node, state }) => state === "pending" && stageOf.get(node) === stage)
      .map(({ node }) => node)
      .filter((node) => context.facts.get(node)?.down !== true);
    const lost = due.filter((node) => isUnreachable(node, context));
    const why = describeOwnObstacle(earlier, due, lost, query) ?? describeAwaitedObstacle(earlier, due, query);
    if (why !== null) return `waits for ${awaited.unit}, which ${why}`;
  }
  return null;
}

/**
 * Finds the unreachable nodes that use up a `max_unavailable`. The client's plan may not show them, because it expects
 * them to answer at their turn, or starts with a new node or another stage.
 */
function findExhaustedBudgets(unit: Unit, nodes: readonly string[], context: PlanContext): readonly Blocker[] {
  const { availability } = context;
  const roles = new Set(nodes.flatMap((node) => availability.disturbed(unit, node)));
  return [...roles].flatMap(({ name, rollout: { maxUnavailable = Infinity } }) => {
    const pool = availability.pool(name, nodes[0] ?? "");
    const lost = pool.filter((node) => isUnreachable(node, context));
    // A node that is out of service anyway is changed whatever the budget.
    const serving = new Set(pool.filter((node) => !availability.isFailing(name, node)));
    return lost.length >= maxUnavailable && nodes.some((node) => serving.has(node)) ? recoveryBlocker(lost, name) : [];
  });
}

function isUnreachable(node: string, { facts }: PlanContext): boolean {
  return facts.get(node)?.unreachable === true;
}

/** A new version of the role may cure an error, and so may the new value if the error concerns the secret. */
function hasKnownError({ id, digest }: Unit, node: string, context: PlanContext): boolean {
  if (markerOf(id, node, context)?.proved?.unit_digest !== digest) return false;

  const items = context.observedState.reports.get(node)?.items ?? [];
  const own = items.filter((item) => unitOfItem(item) === id);
  return own.some((item) => isStoppingItem(item) && !isStaleSecret(item) && !isSecretChange(item));
}
