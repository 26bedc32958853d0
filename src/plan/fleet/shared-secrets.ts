import type { DesiredState } from "../../desired/desired-state.ts";
import { listOrderedSecrets, partInSharing, type SecretUser, type SharingPart } from "../../desired/secret-sharing.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Unit } from "../../units/contract.ts";
import { predecessorsOf, rotatedOn } from "./companions.ts";
import type { UnitPlan } from "./fleet-plan.ts";
import { markerOf, type PlanContext } from "./plan-context.ts";

/** A secret that several enforced roles use. */
export interface SharedSecret {
  readonly secret: string;
  readonly plans: readonly UnitPlan[];
}

/** A role on a node where its rendering uses the secret. */
export interface Holder {
  readonly plan: UnitPlan;
  readonly node: string;
  readonly isDown: boolean;
  readonly part: SharingPart;
  /** The stage in which the node counts. A client whose own stage has no node of a setter counts in the setter's. */
  readonly stage: number | undefined;
  /** Set if only the version that the node still runs uses the secret. It needs its pending change instead of the value. */
  readonly isLeaving?: true;
  /** When the node was last verified with the declared digest, whatever has drifted since. Null if it has another one. */
  readonly verifiedAt: number | null;
}

export function listSharedSecrets(plans: readonly UnitPlan[], state: DesiredState): readonly SharedSecret[] {
  const roles = plans.filter(({ unit }) => unit.kind === "role" && unit.enforced && unit.targets.length > 0);
  const usedBy = (secret: string): readonly UnitPlan[] =>
    roles.filter(({ unit }) => unit.secrets.includes(secret) || leavingNodes(unit, secret, state) !== undefined);

  return [...new Set(roles.flatMap(({ unit }) => unit.secrets))]
    .filter((secret) => !isIndependent(secret, state))
    .map((secret) => ({ secret, plans: usedBy(secret) }))
    .filter((shared) => shared.plans.length > 1);
}

export function isIndependent(secret: string, { fleet }: DesiredState): boolean {
  return fleet.independentSecrets?.includes(withoutRevision(secret)) === true;
}

function leavingNodes({ id }: Unit, secret: string, { droppedSecrets }: DesiredState): ReadonlySet<string> | undefined {
  return droppedSecrets?.get(id)?.get(withoutRevision(secret));
}

/** Nodes that are marked as down do not count, and neither do machines that have never had the role. */
export function listHolders(shared: SharedSecret, context: PlanContext): readonly Holder[] {
  return listHoldersWithDown(shared, context).filter(({ isDown }) => !isDown);
}

export function listHoldersWithDown({ secret, plans }: SharedSecret, context: PlanContext): readonly Holder[] {
  const { state, facts, staging } = context;
  const isUsedOn = ({ id }: Unit, node: string): boolean =>
    (assignmentIn(state, id, node)?.resources ?? []).some((resource) =>
      listOrderedSecrets(resource, []).includes(secret),
    );
  const using = plans.filter(
    ({ unit }) => leavingNodes(unit, secret, state) || unit.targets.some(({ node }) => isUsedOn(unit, node)),
  );
  if (using.length < 2) return [];

  const users = using.map(({ unit }) => userOf(unit));
  const holders = using.flatMap((plan) => {
    const { unit, cells } = plan;
    const part = partInSharing(userOf(unit), users);

    return cells.flatMap(({ node, state: standing }): Holder | [] => {
      const isManaged = standing === "applied" || standing === "pending";
      // A machine that was restored from an image has a new identity, but still has the earlier value.
      const isEmpty = plan.replaced?.includes(node) && !lacksValue({ plan, node }, secret, context);
      if (!isManaged || !markerOf(unit.id, node, context)?.proved || isEmpty) return [];

      const place = { plan, node, isDown: facts.get(node)?.down === true, stage: staging.stageOf.get(node) };
      if (leavingNodes(unit, secret, state)?.has(node))
        return { ...place, part: "client", isLeaving: true, verifiedAt: null };
      return isUsedOn(unit, node) ? { ...place, part, verifiedAt: verificationTime(unit, node, context) } : [];
    });
  });
  return inStagesOfSetters(holders);
}

function userOf(unit: Unit): SecretUser {
  return { id: unit.id, predecessors: predecessorsOf(unit) };
}

/** If setters are in several other stages, the first of them locks a client out first. */
function inStagesOfSetters(holders: readonly Holder[]): readonly Holder[] {
  const stages = new Set(holders.flatMap(({ part, stage }) => (part === "setter" && stage !== undefined ? stage : [])));
  if (stages.size === 0) return holders;

  const first = Math.min(...stages);
  return holders.map((holder) => (stages.has(holder.stage ?? first) ? holder : { ...holder, stage: first }));
}

function verificationTime({ id }: Unit, node: string, context: PlanContext): number | null {
  const marker = markerOf(id, node, context);
  const isCurrent = marker?.result === "converged" && marker.digest === assignmentIn(context.state, id, node)?.digest;
  return isCurrent ? Date.parse(marker.at) : null;
}

/** Returns whether the node's last check has found an earlier value of the secret. */
export function lacksValue(
  { plan, node }: Pick<Holder, "plan" | "node">,
  secret: string,
  context: PlanContext,
): boolean {
  return rotatedOn(node, plan.unit, context).map(withoutRevision).includes(withoutRevision(secret));
}
