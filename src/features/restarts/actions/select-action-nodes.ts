import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { type DeployedFleet, loadDeployedFleet } from "../../../engine/deployed/deployed-fleet.ts";
import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import { firstAdvice } from "../../../model/combine-advice.ts";
import { parseUnit, unitId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { describesNode, describeUnreadable, isReturning } from "../../../plan/deployed/deployed-version.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { currentPlan, unitStatus } from "../../../plan/fleet/unit-status.ts";
import { isMarkedDown } from "../../../plan/status/down-verdict.ts";
import type { Circumstances } from "../../../plan/waves/hold-table.ts";
import { obeys } from "../../../plan/waves/hold-table.ts";
import type { Assignment, Unit } from "../../../units/contract.ts";
import { assignmentsOf } from "../../../units/index.ts";
import { isParcel } from "../../../units/unit-predicates.ts";
import { validMarkers } from "../../plans/predict/known-state.ts";
import type { ActionRefusal, NodeTask, OperatorAction } from "./contract.ts";

export interface ActionSubject {
  readonly action: OperatorAction;
  /** Null for an action on nodes. */
  readonly role: string | null;
  /** The nodes that the operator named, sorted. Empty means all nodes of the role. */
  readonly named: readonly string[];
}

export interface ActionFleet {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly commits: EarlierCommits;
  readonly now: Date;
}

export interface ActionSelection {
  /** The fleet in which every node has the versions that were verified on it, even if newer ones wait. */
  readonly deployed: DeployedFleet;
  /** Each selected node with the roles that must work afterwards. */
  readonly selected: readonly { readonly node: Node; readonly roles: readonly Assignment[] }[];
  readonly task: NodeTask;
  readonly leftOut: readonly { readonly node: string; readonly reason: string }[];
  /** The units whose pause stops the action. */
  readonly guards: readonly Unit[];
}

/** Selects the nodes of an action. A node that cannot take part is left out, or refused if it was named. */
export async function selectActionNodes(
  { action, role, named }: ActionSubject,
  fleet: ActionFleet,
): Promise<ActionSelection | ActionRefusal> {
  const { state, observedState, commits, now } = fleet;
  const plans = currentPlan(state, observedState, now).units;
  const own = role === null ? undefined : plans.find(({ unit }) => unit.id === unitId("role", role));
  const names = new Set(named.length > 0 ? named : own?.unit.targets.map(({ node }) => node));

  const installed = plans.map(({ unit, deployed }) => ({
    unit,
    deployed: deployed.filter((version) => !isParcel(unit) && describesNode(version)),
  }));
  const deployed = await loadDeployedFleet(state, installed, new Set(state.nodes.map(({ name }) => name)), commits);
  const declining = new Set(own?.cells.flatMap(({ node, state }) => (state === "not-for-me" ? node : [])));

  const work = { purpose: action.name, trigger: "operator", isNamed: named.length > 0 } as const;
  const candidates = state.nodes
    .filter(({ name }) => names.has(name))
    .map((node) => ({
      node,
      roles: verifiedRoles(node, deployed, observedState, action).filter(({ name }) => role === null || name === role),
      absent: declining.has(node.name) ? "it declines the role" : whyUnavailable(node, work, fleet),
    }));

  const task = action.prepare(
    role,
    candidates.flatMap(({ roles }) => roles),
    named,
  );
  if ("code" in task) return task;

  const assessed = candidates.map(({ node, roles, absent }) => {
    const unfit = (role === null ? null : whyUnreadable(role, node, deployed)) ?? task.whyUnfit(roles);
    return { node, roles, absent, reason: absent ?? unfit };
  });

  const concerned = own ? [own] : plans.filter(({ unit }) => unit.targets.some(({ node }) => names.has(node)));
  const changing = own ? [own, ...plans.filter(({ unit }) => isParcel(unit))] : concerned;
  const [unfinished] = assessed.flatMap(({ node, absent }) =>
    absent === null && action.needsFinishedChanges ? (findUnfinishedChange(node.name, changing, fleet) ?? []) : [],
  );
  if (unfinished !== undefined) return unfinished;

  const selected = assessed.filter(({ reason }) => reason === null);
  const leftOut = assessed.flatMap(({ node, reason }) => (reason === null ? [] : { node: node.name, reason }));
  if (selected.length === 0 || (leftOut.length > 0 && named.length > 0)) return refuseLeftOut(leftOut[0]);
  return { deployed, selected, task, leftOut, guards: concerned.map(({ unit }) => unit) };
}

function refuseLeftOut(first: ActionSelection["leftOut"][number] | undefined): ActionRefusal {
  const code = "not-restartable";
  return first === undefined
    ? { code, message: "no node has this role", hint: [{ do: "show-board" }] }
    : { code, message: `${first.node}: ${first.reason}`, hint: [{ do: "show-node", node: first.node }] };
}

/** Returns the roles of a node whose verified version is known. An action that tolerates unfinished changes takes any version. */
function verifiedRoles(
  node: Node,
  { state }: DeployedFleet,
  observedState: ObservedState,
  { needsFinishedChanges }: OperatorAction,
): readonly Assignment[] {
  const { states, reports } = observedState;
  const machine = reports.get(node.name)?.machine_id ?? states.get(node.name)?.machine_id ?? null;
  const markers = states.get(node.name)?.markers.filter((marker) => marker.machine_id === machine) ?? [];
  const verified = markers.filter(({ result, proved }) => result !== "released" && proved !== null);

  return assignmentsOf(node, state).filter(
    ({ unit, digest }) =>
      parseUnit(unit)?.kind === "role" &&
      verified.some((marker) => marker.unit === unit && (marker.proved?.digest === digest || !needsFinishedChanges)),
  );
}

/** Like `apply`, an action tries a node that is marked down if the operator names it. */
function whyUnavailable(node: Node, work: Circumstances, { observedState, now }: ActionFleet): string | null {
  if (node.inactive !== undefined) return `it is ${node.inactive} in its node file`;
  if (node.os !== "linux") return `it runs ${node.os}`;
  return isMarkedDown(node, observedState, now) && obeys("down", work) ? "it is marked down" : null;
}

function whyUnreadable(role: string, { name }: Node, { unreadable }: DeployedFleet): string | null {
  const version = unreadable.find(({ node, unit }) => node === name && unit === unitId("role", role));
  return version === undefined ? null : `it waits for a change, and ${describeUnreadable(version)}`;
}

/** An action may put into effect what a failed or interrupted change has left, and could cut into a running parcel. */
function findUnfinishedChange(
  node: string,
  plans: readonly UnitPlan[],
  { observedState }: ActionFleet,
): ActionRefusal | null {
  const markers = observedState.states.get(node)?.markers ?? [];
  const valid = validMarkers(node, observedState);
  const plan = plans.find(({ unit, deployed, open, rollout }) => {
    const isBegun = markers.some((marker) => marker.unit === unit.id && marker.result === "begun");
    if (isParcel(unit)) return isBegun && open.has(node) && rollout?.skipped.has(node) !== true;
    if (deployed.some((version) => version.node === node && isReturning(version))) return true;
    const isPartial = deployed.some((version) => version.node === node && version.condition === "partial");
    return !valid.has(unit.id) && (isBegun || isPartial);
  });
  if (plan === undefined) return null;

  return {
    code: "unfinished-change",
    message: `${node} has part of a change of ${plan.unit.id}, which must be finished or reverted first`,
    hint: firstAdvice(unitStatus(plan).advice, [{ do: "show-status", unit: plan.unit.id }]),
  };
}
