import type { DesiredState } from "../../desired/desired-state.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../model/secret/rekeyed-secrets.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Unit } from "../../units/contract.ts";
import { isRotationReleased } from "../record/overridden-gate.ts";
import { describeClientObstacle } from "./client-obstacle.ts";
import { changedNodes, predecessorsOf } from "./companions.ts";
import type { FleetPlan, UnitPlan } from "./fleet-plan.ts";
import { type PlanContext, planContext } from "./plan-context.ts";
import { type Holder, lacksValue, listHolders, listSharedSecrets, type SharedSecret } from "./shared-secrets.ts";

/** What a new value of a secret means for one role that presents it, in one stage. */
export interface RotationForecast {
  /** The reference, without its revision. */
  readonly secret: string;
  readonly setter: Unit;
  readonly client: Unit;
  /** The client's nodes, except those on which the setter changes too. */
  readonly nodes: readonly string[];
  /** The stage in which the client counts, or null in a fleet without stages. */
  readonly stage: string | null;
  /** Why the client cannot follow, so that the setter will wait. */
  readonly obstacle: string | null;
}

export interface ForecastInput {
  readonly plan: FleetPlan;
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly observedState: ObservedState;
  readonly now: Date;
}

/** Forecasts the rotations that a change brings, and those that its run begins. It needs no check of the nodes. */
export function forecastRotations(input: ForecastInput): readonly RotationForecast[] {
  const { plan, state, observedState, now } = input;
  const due = listSharedSecrets(plan.units, state).filter(({ plans }) => plans.filter(hasPendingNode).length > 1);
  if (due.length === 0) return [];

  const context = planContext(state, observedState, now, { heal: false, missingSecrets: new Set() });
  return due.flatMap((shared) => forecastSecret(shared, input, context));
}

/** Lists the secrets that get a new value although the roles that share them do not say how. */
export function forecastUndeclaredRotations(input: ForecastInput): readonly string[] {
  const { plan, state, observedState, now } = input;
  const due = listSharedSecrets(plan.units, state).filter(({ plans }) => plans.some(hasPendingNode));
  if (due.length === 0) return [];

  const context = planContext(state, observedState, now, { heal: false, missingSecrets: new Set() });
  return due.flatMap((shared) => {
    const holders = listHolders(shared, context);
    const isNew = holders.some((holder) => hadOtherValue(holder, shared.secret, input));
    return isNew && holders.some(({ part }) => part === "undeclared") ? withoutRevision(shared.secret) : [];
  });
}

function hasPendingNode({ cells }: UnitPlan): boolean {
  return cells.some(({ state }) => state === "pending");
}

function forecastSecret(shared: SharedSecret, input: ForecastInput, context: PlanContext): readonly RotationForecast[] {
  const { secret } = shared;
  const holders = listHolders(shared, context);
  const isNew = (holder: Holder): boolean => hadOtherValue(holder, secret, input);
  const lacking = holders.filter(
    (holder) =>
      holder.isLeaving || (!hasRevertedValue(holder, input) && (isNew(holder) || lacksValue(holder, secret, context))),
  );

  const candidates = Map.groupBy(
    lacking.filter(({ part }) => part === "setter"),
    ({ plan }) => plan,
  );
  const setters = [...candidates].filter(([plan, own]) => own.some(isNew) || changedNodes(plan, context).length > 0);

  const stageOf = ({ stage = -1 }: Holder): string | null => context.state.fleet.stages[stage]?.name ?? null;
  return setters.flatMap(([{ unit: setter }, own]) => {
    const ownNodes = new Set(own.map(({ node }) => node));
    const mayBeClient = ({ unit }: UnitPlan): boolean => unit !== setter && !predecessorsOf(setter).includes(unit.id);
    const clients = lacking.filter(({ plan, node }) => mayBeClient(plan) && !ownNodes.has(node));

    return [...Map.groupBy(clients, stageOf)].flatMap(([stage, inStage]) =>
      [...Map.groupBy(inStage, ({ plan }) => plan)].map(([plan, members]) => {
        const nodes = members.map(({ node }) => node);
        const isApart = members.some((holder) => holder.stage !== context.staging.stageOf.get(holder.node));
        const mayWait = own.some(
          (holder) => stageOf(holder) === stage && !isRotationReleased({ ...holder, unit: setter, secret }, context),
        );
        const query = { setter, plans: input.plan.units, assumesRelease: !isApart, context };
        return {
          secret: withoutRevision(secret),
          setter,
          client: plan.unit,
          nodes,
          stage,
          obstacle: mayWait ? describeClientObstacle(plan, nodes, query) : null,
        };
      }),
    );
  });
}

/** Returns whether a node still has the version that a revert brings back, and has not been compared with it since. */
function hasRevertedValue({ plan, node }: Holder, { state, observedState }: ForecastInput): boolean {
  const { id } = plan.unit;
  const digest = assignmentIn(state, id, node)?.digest;
  const marker = observedState.states.get(node)?.markers.find(({ unit }) => unit === id);
  const isVerified = marker?.result === "converged" && marker.proved?.digest === digest;
  return isVerified && observedState.reports.get(node)?.digests[id] !== digest;
}

function hadOtherValue({ plan, node }: Holder, secret: string, { baseState: base, state }: ForecastInput): boolean {
  const rekeyed = readRekeyedSecrets(state.secretFiles);
  const resources = base === null ? [] : (assignmentIn(base, plan.unit.id, node)?.resources ?? []);
  return resources
    .flatMap(secretRefsOf)
    .map((other) => rekeyedReference(other, rekeyed))
    .some((other) => other !== secret && withoutRevision(other) === withoutRevision(secret));
}
