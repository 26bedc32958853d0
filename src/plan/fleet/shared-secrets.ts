import type { DesiredState } from "../../desired/desired-state.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { followsRotation, maySetSecret } from "../../resources/sets-secret.ts";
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
  /** Whether the role may set the secret, as a database does, instead of only presenting it. */
  readonly isSetter: boolean;
  /** Set if only the version that the node still runs uses the secret. It needs its pending change instead of the value. */
  readonly isLeaving?: true;
  /** When the node was last verified with the declared digest, whatever has drifted since. Null if it has another one. */
  readonly verifiedAt: number | null;
}

export function listSharedSecrets(plans: readonly UnitPlan[], state: DesiredState): readonly SharedSecret[] {
  const roles = plans.filter(({ unit }) => unit.kind === "role" && unit.enforced);
  const usedBy = (secret: string): readonly UnitPlan[] =>
    roles.filter(({ unit }) => unit.secrets.includes(secret) || leavingNodes(unit, secret, state) !== undefined);

  return [...new Set(roles.flatMap(({ unit }) => unit.secrets))]
    .map((secret) => ({ secret, plans: usedBy(secret) }))
    .filter((shared) => shared.plans.length > 1);
}

function leavingNodes({ id }: Unit, secret: string, { droppedSecrets }: DesiredState): ReadonlySet<string> | undefined {
  return droppedSecrets?.get(id)?.get(withoutRevision(secret));
}

/** Nodes that are marked as down do not count, and neither do machines that have never had the role. */
export function listHolders(shared: SharedSecret, context: PlanContext): readonly Holder[] {
  return listHoldersWithDown(shared, context).filter(({ isDown }) => !isDown);
}

export function listHoldersWithDown({ secret, plans }: SharedSecret, context: PlanContext): readonly Holder[] {
  const { state, facts } = context;
  const holders = plans.flatMap((plan) => {
    const { unit, cells } = plan;
    const isFollowed = plans.some((other) => predecessorsOf(other.unit).includes(unit.id));

    return cells.flatMap(({ node, state: standing }): Holder | [] => {
      const isManaged = standing === "applied" || standing === "pending";
      // A machine that was restored from an image has a new identity, but still has the earlier value.
      const isEmpty = plan.replaced?.includes(node) && !lacksValue({ plan, node }, secret, context);
      if (!isManaged || !markerOf(unit.id, node, context)?.proved || isEmpty) return [];

      const isDown = facts.get(node)?.down === true;
      if (leavingNodes(unit, secret, state)?.has(node))
        return { plan, node, isDown, isSetter: false, isLeaving: true, verifiedAt: null };

      const resources = assignmentIn(state, unit.id, node)?.resources ?? [];
      if (!resources.some((resource) => followsRotation(resource, secret))) return [];

      const isSetter = isFollowed || resources.some((resource) => maySetSecret(resource, secret));
      return { plan, node, isDown, isSetter, verifiedAt: verificationTime(unit, node, context) };
    });
  });
  const byStage = Map.groupBy(holders, ({ node }) => context.staging.stageOf.get(node));
  return [...byStage.values()].flatMap(withFirstSettersOnly);
}

/** A role that comes after a setter in its stage is its client, even if it has a command with the secret or clients of its own. */
function withFirstSettersOnly(holders: readonly Holder[]): readonly Holder[] {
  const setters = new Set(holders.filter(({ isSetter }) => isSetter).map(({ plan }) => plan.unit.id));
  return holders.map((holder) =>
    predecessorsOf(holder.plan.unit).some((id) => setters.has(id)) ? { ...holder, isSetter: false } : holder,
  );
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
