import { groupBy } from "../../kit/group-by.ts";
import { abbreviateList } from "../../kit/text.ts";
import { managedSecret, withoutRevision } from "../../model/secret/managed-secret.ts";
import { rotatedSecrets } from "../../observed/recorded-items.ts";
import { followsRotation, maySetSecret } from "../../resources/sets-secret.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Unit } from "../../units/contract.ts";
import { recoveryBlocker } from "../waves/within-budget.ts";
import { type Blocker, blocker, blockerTexts } from "./blocker.ts";
import { changedNodes, predecessorsOf, rotatedOn } from "./companions.ts";
import type { UnitPlan } from "./fleet-plan.ts";
import { markerOf, type PlanContext } from "./plan-context.ts";

// A database that gets a new password locks out its clients until they have it too. So it waits while a client is known
// not to follow. Only the role that sets the password waits, because holding a client would prolong an outage.

/** A node on which a role would get a secret's new value too early. */
export interface RotationWait {
  readonly unit: Unit;
  readonly node: string;
  readonly blocker: Blocker;
}

export interface RotationWaits {
  readonly waits: readonly RotationWait[];
  /** The nodes of which only a check tells whether a role has to wait. */
  readonly unread: readonly Omit<RotationWait, "blocker">[];
}

/** A role on a node where its rendering uses the secret. */
interface Holder {
  readonly plan: UnitPlan;
  readonly node: string;
  /** When the node was last verified with the declared digest, whatever has drifted since. Null if it has another one. */
  readonly verifiedAt: number | null;
}

/** Finds the roles that must wait before they set a new value of a secret in a stage. */
export function findWaitingSetters(roles: readonly UnitPlan[], context: PlanContext): RotationWaits {
  const uses = roles
    .filter(({ unit }) => unit.enforced)
    .flatMap((plan) => plan.unit.secrets.map((secret) => ({ plan, secret })));

  const found = [...groupBy(uses, ({ secret }) => secret)].flatMap(([secret, sharing]) => {
    const plans = sharing.map(({ plan }) => plan);
    if (plans.length < 2 || !plans.some(({ cells }) => cells.some(({ state }) => state === "pending"))) return [];

    const due = new Map(plans.map((plan) => [plan, new Set(changedNodes(plan, context))]));
    const byStage = groupBy(listHolders(secret, plans, context), ({ node }) => context.staging.stageOf.get(node));
    return [...byStage.values()].flatMap((holders) => {
      const setters = holders.filter((holder) => setsSecret(holder, secret, plans, context));
      return [...groupBy(setters, ({ plan }) => plan)].map(([{ unit, open }, own]) => {
        // A visit that a run left unfinished has to be judged, whatever else waits.
        const changing = own.filter(({ plan, node }) => due.get(plan)?.has(node) && !open.has(node));
        // A run reads nodes only at its start, when it knows neither which of them answer nor an outside secret's value.
        const mayRotate = changing.length > 0 || managedSecret(secret) === null;
        return {
          waits: changing.length === 0 ? [] : judgeSetter(unit, changing, { secret, holders }, context),
          unread: mayRotate ? holders.map(({ node }) => ({ unit, node })) : [],
        };
      });
    });
  });
  return { waits: found.flatMap(({ waits }) => waits), unread: found.flatMap(({ unread }) => unread) };
}

/** Decides whether a role waits on its `own` nodes, given all holders of the secret in their stage. */
function judgeSetter(
  unit: Unit,
  own: readonly Holder[],
  { secret, holders }: { readonly secret: string; readonly holders: readonly Holder[] },
  context: PlanContext,
): readonly RotationWait[] {
  const clients = holders.filter(({ plan }) => plan.unit !== unit);
  const stuck = [...groupBy(clients, ({ plan }) => plan)].flatMap(([plan, nodes]) => {
    const why = describeObstacle(plan, nodes, context);
    return why === null ? [] : { plan, nodes, why };
  });

  const client = stuck.find(({ nodes }) => nodes.some((holder) => needsValue(holder, secret, context)));
  const since = findFirstSighting(own, secret, context);
  const hasBegun = holders.some((holder) => hasValue(holder, { secret, since }, context));
  if (client === undefined || hasBegun) return [];

  const name = client.plan.unit.id;
  const text = `${name}, which needs the new value of ${withoutRevision(secret)} but ${client.why}; the old value still works`;
  return own
    .filter((holder) => lacksValue(holder, secret, context))
    .map(({ node }) => ({ unit, node, blocker: blocker("rotation", name, text) }));
}

/** Nodes that are marked as down do not count, and neither do those that have never had the role. */
function listHolders(secret: string, plans: readonly UnitPlan[], context: PlanContext): readonly Holder[] {
  const { state, facts } = context;
  return plans.flatMap((plan) =>
    plan.cells
      .filter(({ node, state: standing }) => {
        const marker = markerOf(plan.unit.id, node, context);
        const isManaged = standing === "applied" || standing === "pending";
        if (!isManaged || !marker?.proved || facts.get(node)?.down === true) return false;

        const resources = assignmentIn(state, plan.unit.id, node)?.resources ?? [];
        return resources.some((resource) => followsRotation(resource, secret));
      })
      .map(({ node }) => ({ plan, node, verifiedAt: verificationTime(plan.unit, node, context) })),
  );
}

function verificationTime({ id }: Unit, node: string, context: PlanContext): number | null {
  const marker = markerOf(id, node, context);
  const isCurrent = marker?.result === "converged" && marker.digest === assignmentIn(context.state, id, node)?.digest;
  return isCurrent ? Date.parse(marker.at) : null;
}

function setsSecret(
  { plan, node }: Holder,
  secret: string,
  sharing: readonly UnitPlan[],
  context: PlanContext,
): boolean {
  if (sharing.some(({ unit }) => predecessorsOf(unit).includes(plan.unit.id))) return true;
  const resources = assignmentIn(context.state, plan.unit.id, node)?.resources ?? [];
  return resources.some((resource) => maySetSecret(resource, secret));
}

/** Says why no run will change a role on these nodes of one stage, or returns null. Waiting for another role does not count. */
function describeObstacle(
  { unit, next, stages }: UnitPlan,
  holders: readonly Holder[],
  context: PlanContext,
): string | null {
  const { facts } = context;
  const nodes = holders.map(({ node }) => node);
  if (next.kind === "stopped") return next.state === "failed" ? "has failed" : "is held";
  if (nodes.every((node) => facts.get(node)?.unreachable === true)) return `cannot reach ${abbreviateList(nodes)}`;

  const stage = stages.find((stage) => stage.nodes.some((node) => nodes.includes(node)));
  if (stage?.state === "approval" || stage?.state === "soaking") return `has not been released to ${stage.name}`;

  const isWaiting = next.kind === "waiting" && next.nodes.some((node) => nodes.includes(node));
  const known = isWaiting ? next.on.filter(({ kind }) => kind === "node") : [];
  const unavailable = known.length > 0 ? known : findExhaustedBudgets(unit, nodes, context);
  return unavailable.length === 0 ? null : `waits for ${blockerTexts(unavailable).join(", ")}`;
}

/**
 * Finds the unreachable nodes that use up a `max_unavailable`. The client's plan may not show them, because it expects
 * them to answer at their turn, or starts with a new node or another stage.
 */
function findExhaustedBudgets(
  unit: Unit,
  nodes: readonly string[],
  { availability, facts }: PlanContext,
): readonly Blocker[] {
  const roles = new Set(nodes.flatMap((node) => availability.disturbed(unit, node)));
  return [...roles].flatMap(({ name, rollout: { maxUnavailable = Infinity } }) => {
    const pool = availability.pool(name, nodes[0] ?? "");
    const lost = pool.filter((node) => facts.get(node)?.unreachable === true);
    // A node that is out of service anyway is changed whatever the budget.
    const serving = new Set(pool.filter((node) => !availability.isFailing(name, node)));
    return lost.length >= maxUnavailable && nodes.some((node) => serving.has(node)) ? recoveryBlocker(lost, name) : [];
  });
}

function lacksValue({ plan, node }: Holder, secret: string, context: PlanContext): boolean {
  return rotatedOn(node, plan.unit, context).map(withoutRevision).includes(withoutRevision(secret));
}

/** Returns when a check first found that one of these nodes lacks the new value, or infinity if none does. */
function findFirstSighting(holders: readonly Holder[], secret: string, { observedState }: PlanContext): number {
  return holders
    .flatMap(({ node }) => observedState.reports.get(node)?.items ?? [])
    .filter((item) => rotatedSecrets([item]).includes(secret))
    .reduce((first, { discovered_at }) => Math.min(first, Date.parse(discovered_at ?? "") || Infinity), Infinity);
}

/**
 * The digest shows the revision of an encrypted secret. For any other, an unreachable node may lack the value unnoticed,
 * unless it has been changed `since` the value appeared.
 */
function hasValue(
  holder: Holder,
  { secret, since }: { readonly secret: string; readonly since: number },
  context: PlanContext,
): boolean {
  const { node, verifiedAt } = holder;
  if (verifiedAt === null) return false;

  const isKnown =
    managedSecret(secret) !== null || context.facts.get(node)?.unreachable !== true || verifiedAt >= since;
  return isKnown && !lacksValue(holder, secret, context);
}

function needsValue(holder: Holder, secret: string, context: PlanContext): boolean {
  return context.facts.get(holder.node)?.unreachable === true || lacksValue(holder, secret, context);
}
