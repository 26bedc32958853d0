import type { DesiredState } from "../../desired/desired-state.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { rotatedSecrets, unitOfItem } from "../../observed/recorded-items.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { Unit } from "../../units/contract.ts";
import { declarationOf } from "../../units/index.ts";
import { type ReadyUnitPlan, readyUnitPlans } from "./attempts.ts";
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
export function changedNodes({ unit, next }: UnitPlan, { observedState }: Fleet): readonly string[] {
  return (next.kind === "start" ? next.targets : []).flatMap(({ node, action }) => {
    const marker = observedState.states.get(node)?.markers.find((candidate) => candidate.unit === unit.id);
    return action === "converge" && marker?.proved && marker.result !== "released" ? node : [];
  });
}

export function hasHealthChecks({ id, enforced }: Unit, { state }: Fleet): boolean {
  return enforced && declarationOf(id, state)?.resources.some(({ spec }) => isHealthCheck(spec)) === true;
}

function areRelated(one: Unit, other: Unit): boolean {
  return shareSecret(one, other) || predecessorsOf(one).includes(other.id) || predecessorsOf(other).includes(one.id);
}

export function predecessorsOf({ requires, policy }: Unit): readonly string[] {
  return [...requires, ...(policy.after ?? [])];
}

export function shareSecret(one: Unit, other: Unit): boolean {
  return one.secrets.some((secret) => other.secrets.includes(secret));
}

export function rotatedOn(node: string, { id }: Unit, { observedState }: Fleet): readonly string[] {
  return rotatedSecrets(observedState.reports.get(node)?.items.filter((item) => unitOfItem(item) === id) ?? []);
}
