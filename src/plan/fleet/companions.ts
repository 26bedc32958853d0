import type { DesiredState } from "../../desired/desired-state.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { rotatedSecrets, unitOfItem } from "../../observed/recorded-items.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { Unit } from "../../units/contract.ts";
import { declarationOf } from "../../units/index.ts";
import type { StageContext } from "../stages/stage-gate.ts";
import { attemptedWaves, type ReadyUnitPlan, readyUnitPlans } from "./attempts.ts";
import { type Blocker, blocker } from "./blocker.ts";
import type { UnitPlan } from "./fleet-plan.ts";

// One change can span two roles of a node, such as a password that a database and an application share. Between the two
// parts a health check fails, so the second role is applied as the first one's companion, and both are judged afterwards.

/** A role that a run may apply out of turn, if another role's change breaks a health check on one of these nodes. */
export interface Companion {
  readonly plan: ReadyUnitPlan;
  readonly nodes: ReadonlySet<string>;
  /** Whether any failing check calls for it, because the roles share a secret or are ordered. */
  readonly isRelated: boolean;
  readonly sharesSecret: boolean;
  readonly hasChecks: boolean;
}

interface Fleet {
  readonly state: DesiredState;
  readonly observedState: Pick<ObservedState, "states" | "reports">;
}

/**
 * Returns the roles that may be applied together with this unit. They are due in the same run, so their stage is open
 * and they are not paused.
 */
export function companionsOf(plan: UnitPlan, plans: readonly UnitPlan[], fleet: Fleet): readonly Companion[] {
  const mayBreakChecks = plans.some(({ unit }) => hasHealthChecks(unit, fleet));
  if (plan.unit.kind !== "role" || (!mayBreakChecks && plan.unit.secrets.length === 0)) return [];

  const own = new Set(changedNodes(plan, fleet));
  if (own.size === 0) return [];

  return readyUnitPlans(plans).flatMap((other) => {
    if (other.unit.id === plan.unit.id || other.unit.kind !== "role" || other.unit.reboot !== "never") return [];
    const isRelated = mayBreakChecks && areRelated(plan.unit, other.unit);
    const sharesSecret = shareSecret(plan.unit, other.unit);
    const hasChecks = hasHealthChecks(other.unit, fleet);
    if (!isRelated && !sharesSecret && !hasChecks) return [];
    const nodes = new Set(changedNodes(other, fleet).filter((node) => own.has(node)));
    return nodes.size === 0 ? [] : { plan: other, nodes, isRelated, sharesSecret, hasChecks };
  });
}

/** Returns the nodes on which the run replaces a version of the unit. A first install breaks no check that passed. */
function changedNodes({ unit, next }: UnitPlan, { observedState }: Fleet): readonly string[] {
  return (next.kind === "start" ? next.targets : []).flatMap(({ node, action }) => {
    const marker = observedState.states.get(node)?.markers.find((candidate) => candidate.unit === unit.id);
    return action === "converge" && marker?.proved && marker.result !== "released" ? node : [];
  });
}

function hasHealthChecks({ id, enforced }: Unit, { state }: Fleet): boolean {
  return enforced && declarationOf(id, state)?.resources.some(({ spec }) => isHealthCheck(spec)) === true;
}

function areRelated(one: Unit, other: Unit): boolean {
  return shareSecret(one, other) || predecessorsOf(one).includes(other.id) || predecessorsOf(other).includes(one.id);
}

export function predecessorsOf({ requires, policy }: Unit): readonly string[] {
  return [...requires, ...(policy.after ?? [])];
}

function shareSecret(one: Unit, other: Unit): boolean {
  return one.secrets.some((secret) => other.secrets.includes(secret));
}

export interface HeldRotations {
  /** The roles that each unit waits for, keyed by unit and then by node. */
  readonly blockers: ReadonlyMap<string, ReadonlyMap<string, readonly Blocker[]>>;
  /** For each unit, the nodes on which only a check tells whether it has to wait. */
  readonly unread: ReadonlyMap<string, readonly string[]>;
}

/**
 * Finds the nodes on which a role would get a secret's new value while another role that needs the same value is
 * stopped, or waits for its stage or for `drift.ignore`. The first role waits there too.
 */
export function findHeldRotations(
  plans: readonly UnitPlan[],
  fleet: Fleet & { readonly staging: StageContext },
): HeldRotations {
  const blockers = new Map<string, Map<string, readonly Blocker[]>>();
  const unread = new Map<string, readonly string[]>();
  const roles = plans.filter(({ unit }) => unit.kind === "role" && unit.secrets.length > 0);
  const pairs = roles.flatMap((plan) => {
    const isInHeldStage = matchHeldStages(plan.unit, roles, fleet.staging);
    return roles.map((other) => ({ plan, other, isInHeldStage }));
  });

  for (const { plan, other, isInHeldStage } of pairs) {
    const { unit } = plan;
    const { unit: held } = other;
    if (plan === other || !shareSecret(unit, held) || ![unit, held].some((unit) => hasHealthChecks(unit, fleet)))
      continue;

    const stopped = stoppedNodes(other);
    // A visit that a run left unfinished has to be judged, whatever else waits.
    const nodes = changedNodes(plan, fleet).filter(
      (node) => (stopped.has(node) || isInHeldStage(node)) && !plan.open.has(node),
    );
    unread.set(unit.id, [...(unread.get(unit.id) ?? []), ...nodes]);

    for (const node of nodes) {
      const own = rotatedOn(node, unit, fleet);
      const others = rotatedOn(node, held, fleet);
      const secret = own.find((reference) => others.includes(reference));
      if (secret === undefined) continue;
      const byNode = blockers.get(unit.id) ?? new Map<string, readonly Blocker[]>();
      const why = `the change of ${held.id}, which needs the same new value of ${secret}`;
      blockers.set(unit.id, byNode.set(node, [...(byNode.get(node) ?? []), blocker("rotation", held.id, why)]));
    }
  }
  return { blockers, unread };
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

function rotatedOn(node: string, { id }: Unit, { observedState }: Fleet): readonly string[] {
  return rotatedSecrets(observedState.reports.get(node)?.items.filter((item) => unitOfItem(item) === id) ?? []);
}
