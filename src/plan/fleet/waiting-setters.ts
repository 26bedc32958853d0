import { describeSharingAnswers } from "../../desired/secret-sharing.ts";
import { abbreviateList } from "../../kit/text.ts";
import { managedSecret, withoutRevision } from "../../model/secret/managed-secret.ts";
import { rolloutId } from "../../model/unit.ts";
import { rotatedSecrets } from "../../observed/recorded-items.ts";
import type { Unit } from "../../units/contract.ts";
import { isRotationReleased } from "../record/overridden-gate.ts";
import { type Blocker, blocker } from "./blocker.ts";
import { adviseClientPromotion, describeClientObstacle } from "./client-obstacle.ts";
import { changedNodes, predecessorsOf } from "./companions.ts";
import type { UnitPlan } from "./fleet-plan.ts";
import type { PlanContext } from "./plan-context.ts";
import { type Holder, lacksValue, listHoldersWithDown, listSharedSecrets } from "./shared-secrets.ts";

// A database that gets a new password locks out its clients until they have it too. So it waits while a client is known
// not to follow, and its other clients keep the old value with it. It does not wait for a client that has the new value on
// some node, nor once another role has set it, because that would prolong an outage.

/** A node on which a role would get a secret's new value too early. */
export interface RotationWait {
  readonly unit: Unit;
  readonly node: string;
  readonly blocker: Blocker;
}

export interface RotationWaits {
  readonly waits: readonly RotationWait[];
  /** The nodes of which only a check tells whether a role has to wait. */
  readonly unread: readonly Pick<RotationWait, "unit" | "node">[];
}

/** The holders of a secret in one stage. */
interface Circle {
  readonly secret: string;
  readonly holders: readonly Holder[];
  /** Those that the run would change. */
  readonly changing: readonly Holder[];
  readonly plans: readonly UnitPlan[];
}

/** Finds the roles that must wait before they get a new value of a secret in a stage. */
export function findWaitingSetters(plans: readonly UnitPlan[], context: PlanContext): RotationWaits {
  const found = listSharedSecrets(plans, context.state).flatMap((shared) => {
    const { secret } = shared;
    if (!shared.plans.some(({ cells }) => cells.some(({ state }) => state === "pending"))) return [];

    const due = new Map(shared.plans.map((plan) => [plan, new Set(changedNodes(plan, context))]));
    const everywhere = listHoldersWithDown(shared, context);
    if (everywhere.some(({ part }) => part === "undeclared")) return [holdUndeclared(secret, everywhere, context)];

    const byStage = Map.groupBy(everywhere, ({ stage }) => stage);
    return [...byStage.values()].flatMap((all) => {
      const holders = all.filter(({ isDown }) => !isDown);
      // A visit that a run left unfinished has to be judged, whatever else waits.
      const changing = holders.filter(({ plan, node }) => due.get(plan)?.has(node) && !plan.open.has(node));
      const circle = { secret, holders, changing, plans };
      const setters = new Set(all.filter(isSetter).map(({ plan }) => plan.unit));

      return [...setters].map((unit) => {
        if (!holders.some(({ plan }) => plan.unit === unit)) return holdClientsOfDownSetter(unit, all, circle, context);

        const own = changing.filter(({ plan }) => plan.unit === unit);
        // A run reads nodes only at its start, when it knows neither which of them answer nor an outside secret's value.
        const mayRotate = own.length > 0 || managedSecret(secret) === null;
        return {
          waits: own.length === 0 ? findEarlyClients(unit, circle, context) : judgeSetter(unit, own, circle, context),
          unread: mayRotate ? holders.map(({ node }) => ({ unit, node })) : [],
        };
      });
    });
  });
  return { waits: found.flatMap(({ waits }) => waits), unread: found.flatMap(({ unread }) => unread) };
}

function isSetter({ part }: Holder): boolean {
  return part === "setter";
}

/** A database's password and a provider's token look alike, and need opposite things. So all roles wait for the answer. */
function holdUndeclared(secret: string, all: readonly Holder[], context: PlanContext): RotationWaits {
  const holders = all.filter(({ isDown }) => !isDown);
  const unread = holders.map(({ plan, node }) => ({ unit: plan.unit, node }));
  const since = findFirstSighting(holders, secret, context);
  // Once a role has replaced the old value, waiting could only prolong an outage.
  const hasBegun = holders.some(
    (holder) => hasValue(holder, { secret, since }, context) && hasRotated(holder, secret, context),
  );

  const reference = withoutRevision(secret);
  const roles = abbreviateList([...new Set(all.map(({ plan }) => plan.unit.id))]);
  const text = `a commit that says how ${roles} share ${reference}: ${describeSharingAnswers(reference)}`;
  const waits = holders
    .filter((holder) => !hasBegun && !holder.plan.open.has(holder.node) && lacksValue(holder, secret, context))
    .map(({ plan, node }) => ({ unit: plan.unit, node, blocker: blocker("rotation", reference, text) }))
    .filter(({ unit, node }) => !isRotationReleased({ unit, node, secret }, context));
  return { waits, unread };
}

/** A database whose nodes are all marked down may still serve, with the old value. */
function holdClientsOfDownSetter(
  unit: Unit,
  all: readonly Holder[],
  circle: Circle,
  context: PlanContext,
): RotationWaits {
  const holders = [...circle.holders, ...all.filter(({ plan }) => plan.unit === unit)];
  const clients = circle.changing.filter(({ plan }) => predecessorsOf(plan.unit).includes(unit.id));
  return {
    waits: findEarlyClients(unit, { ...circle, holders }, context),
    unread: clients.map(({ plan, node }) => ({ unit: plan.unit, node })),
  };
}

/** Decides whether a role waits on its `own` nodes, and which clients wait with it. */
function judgeSetter(
  unit: Unit,
  own: readonly Holder[],
  { secret, holders, changing, plans }: Circle,
  context: PlanContext,
): readonly RotationWait[] {
  const query = { setter: unit, plans, assumesRelease: false, context };
  const clients = holders.filter(({ plan }) => plan.unit !== unit);
  const stuck = [...Map.groupBy(clients, ({ plan }) => plan)].flatMap(([plan, members]) => {
    const nodes = members.map(({ node }) => node);
    const why = describeClientObstacle(plan, nodes, query);
    return why === null ? [] : { plan, members, why };
  });

  const since = findFirstSighting(own, secret, context);
  const hasNew = (holder: Holder): boolean => hasValue(holder, { secret, since }, context);
  const client = stuck.find(
    ({ members }) => !members.some(hasNew) && members.some((holder) => needsValue(holder, secret, context)),
  );
  const isSetElsewhere = clients.some(
    (holder) => isSetter(holder) && hasNew(holder) && hasRotated(holder, secret, context),
  );
  if (client === undefined || isSetElsewhere) return [];

  const waiting = own
    .filter((holder) => lacksValue(holder, secret, context))
    .map(({ node }) => node)
    .filter((node) => !isRotationReleased({ unit, node, secret }, context));
  if (waiting.length === 0) return [];

  const name = client.plan.unit.id;
  const need = client.members.every(({ isLeaving }) => isLeaving) ? "still uses" : "needs the new value of";
  const text = `${name}, which ${need} ${withoutRevision(secret)} but ${client.why}; the old value still works`;
  const waitsFor = { ...blocker("rotation", name, text), advice: adviseClientPromotion(client.plan, client.members) };
  const followers = changing
    .filter(({ plan, part }) => part === "client" && !stuck.some((other) => other.plan === plan))
    .filter((holder) => !holder.isLeaving && lacksValue(holder, secret, context));
  return [...waiting.map((node) => ({ unit, node, blocker: waitsFor })), ...waitForSetter(followers, unit, waiting)];
}

/**
 * Finds the clients that would get the new value although the run does not change the setter that they name. `after` does
 * not stop them, because an outside secret's new value is a repair.
 */
function findEarlyClients(
  unit: Unit,
  { secret, holders, changing }: Circle,
  context: PlanContext,
): readonly RotationWait[] {
  const own = holders.filter(({ plan }) => plan.unit === unit);
  // The run finishes a visit that an earlier one has left open, and may need the client as its companion.
  if (own.some(({ plan, node }) => plan.open.has(node))) return [];

  const clients = changing.filter(
    (holder) =>
      !holder.isLeaving && predecessorsOf(holder.plan.unit).includes(unit.id) && lacksValue(holder, secret, context),
  );
  if (clients.length === 0) return [];

  const since = findFirstSighting(holders, secret, context);
  const involved = holders.filter(({ plan }) => plan.unit === unit || clients.some((client) => client.plan === plan));
  // A new or rebuilt client gets the new value although the setter does not have it.
  const telling = involved.filter((holder) => holder.plan.unit === unit || hasRotated(holder, secret, context));
  if (telling.some((holder) => hasValue(holder, { secret, since }, context))) return [];

  const nodes = own.filter((holder) => needsValue(holder, secret, context)).map(({ node }) => node);
  return nodes.length === 0 ? [] : waitForSetter(clients, unit, nodes);
}

function waitForSetter(clients: readonly Holder[], { id }: Unit, nodes: readonly string[]): readonly RotationWait[] {
  const setter = blocker("unit-elsewhere", id, `${id} on ${abbreviateList(nodes)}`);
  return clients.map(({ plan, node }) => ({ unit: plan.unit, node, blocker: setter }));
}

/** Returns when a check first found that one of these nodes lacks the new value, or infinity if none does. */
function findFirstSighting(holders: readonly Holder[], secret: string, { observedState }: PlanContext): number {
  return holders
    .flatMap(({ node }) => observedState.reports.get(node)?.items ?? [])
    .filter((item) => rotatedSecrets([item]).includes(secret))
    .reduce((first, { discovered_at }) => Math.min(first, Date.parse(discovered_at ?? "") || Infinity), Infinity);
}

/**
 * The digest shows the revision of an encrypted secret. Any other may be outdated unnoticed on a node that cannot be
 * compared, unless it has been changed `since` the value appeared.
 */
function hasValue(
  holder: Holder,
  { secret, since }: { readonly secret: string; readonly since: number },
  context: PlanContext,
): boolean {
  const { verifiedAt } = holder;
  if (verifiedAt === null) return false;

  const isKnown = managedSecret(secret) !== null || canBeCompared(holder, context) || verifiedAt >= since;
  return isKnown && !lacksValue(holder, secret, context);
}

/** Returns whether the role's last change of the node replaced an earlier value, as its log records. */
function hasRotated({ plan, node }: Holder, secret: string, { observedState }: PlanContext): boolean {
  const log = observedState.rollouts.get(rolloutId(plan.unit.id, plan.unit.digest)) ?? [];
  const last = log.findLast((event) => event.event === "node-succeeded" && event.node === node);
  const reference = withoutRevision(secret);
  return log.some(
    (event) =>
      event.event === "secrets-rotated" &&
      event.node === node &&
      event.run_id === last?.run_id &&
      event.secrets.includes(reference),
  );
}

function needsValue(holder: Holder, secret: string, context: PlanContext): boolean {
  return holder.isLeaving || !canBeCompared(holder, context) || lacksValue(holder, secret, context);
}

/** A check cannot compare a file for which one secret is missing, even if another has changed. */
function canBeCompared({ plan, node, isDown }: Holder, { facts, missingSecrets }: PlanContext): boolean {
  const isRead = !isDown && facts.get(node)?.unreachable !== true;
  return isRead && !plan.unit.secrets.some((secret) => missingSecrets.has(secret));
}
