import type { Advice } from "../../model/next-step.ts";
import type { UpgradeGroupPosition } from "../../units/contract.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import { isSettledStatus, type UnitStatus, unitStatus } from "../fleet/unit-status.ts";

/** The status of a group of upgrades, computed from its components and never stored. */
export interface GroupStatus {
  /** The group's id, such as `parcel:autumn`. */
  readonly id: string;
  readonly state: "pending" | "running" | "paused" | "canceled" | "partial" | "failed" | "rolled_back" | "completed";
  readonly failure_policy: UpgradeGroupPosition["policy"];
  readonly components: readonly {
    readonly component: string;
    readonly version: string;
    readonly unit: string;
    readonly index: number;
    readonly targets: number;
    readonly applied: number;
    /** The component's status, or null if it was superseded or withdrawn or has no nodes. */
    readonly status: UnitStatus | null;
  }[];
  /** The next command for the operator. Empty if none is needed or the next run continues the group. */
  readonly next: Advice;
}

export function groupStatuses(plans: readonly UnitPlan[]): ReadonlyMap<string, GroupStatus> {
  const places = new Map(
    plans.flatMap(({ unit }) => (unit.kind === "upgrade" && unit.group ? [[unit.group.id, unit.group]] : [])),
  );
  return new Map([...places].map(([id, place]) => [id, statusOf(place, plans)]));
}

function statusOf({ id, policy, components }: UpgradeGroupPosition, plans: readonly UnitPlan[]): GroupStatus {
  const all = components.map(({ name, version, unit }, index) => {
    const plan = plans.find((candidate) => candidate.unit.id === unit);
    const applied = plan?.cells.filter(({ state }) => state === "applied").length ?? 0;
    const status = plan === undefined ? null : unitStatus(plan);
    return { component: name, version, unit, index, targets: plan?.cells.length ?? 0, applied, status };
  });
  const open = all.filter(({ unit }) => !plans.some((plan) => plan.unit.id === unit && isSkipped(plan)));
  const isPartial = open.length < all.length || components.some(({ isWithdrawn }) => isWithdrawn);

  const own = plans.filter(({ unit }) => all.some((component) => component.unit === unit.id));
  const isGoingBack = own.some(({ rollout }) => rollout?.rolledBack);
  const rest = isGoingBack ? rollbackStateOf(own) : stateOf(open, policy);
  const state = rest === "completed" && isPartial ? "partial" : rest;
  const failed = open.find(({ status }) => status?.standing === "failed");
  const cells = plans.find(({ unit }) => unit.id === failed?.unit)?.cells ?? [];
  const nodes = cells.flatMap((cell) => (cell.state === "pending" && IN_THE_WAY.has(cell.reason) ? [cell.node] : []));
  const next = failed === undefined ? continueAdvice(id, state, own) : failureAdvice(id, failed.unit, nodes, own);
  return { id, state, failure_policy: policy, components: all, next };
}

function continueAdvice(group: string, state: GroupStatus["state"], plans: readonly UnitPlan[]): Advice {
  const holds = plans.flatMap(({ rollout }) => rollout?.hold ?? []);
  const awaitsStart = holds.length > 0 && holds.every((hold) => hold.awaitsStart);
  if (state === "paused") return [{ do: awaitsStart ? "start" : "resume", unit: group }];

  const isGoingBack = plans.some(({ rollout }) => rollout?.rolledBack);
  const isHeld = state === "rolled_back" || state === "canceled" || (state === "partial" && isGoingBack);
  return isHeld ? [{ do: "start", unit: group }] : [];
}

function failureAdvice(group: string, unit: string, nodes: readonly string[], plans: readonly UnitPlan[]): Advice {
  const skip: Advice = nodes.length === 0 ? [] : [{ do: "skip", unit, nodes, needsReason: true }];
  const begun = plans.filter(({ rollout }) => rollout?.rolledBack === null);
  const isBreaking = begun.some((plan) => plan.unit.kind === "upgrade" && plan.unit.isBreaking);
  const effect = "undoes all upgrades of the group";
  const rollback: Advice = [
    { do: "rollback", unit: group, needsReason: true, ...(isBreaking && { allowsIrreversible: true }), effect },
  ];
  return [{ do: "retry", unit }, ...skip, ...(begun.length === 0 ? [] : rollback)];
}

/** A group is rolled back only once all of its rollbacks have succeeded, and no node keeps another component. */
function rollbackStateOf(plans: readonly UnitPlan[]): GroupStatus["state"] {
  const standings = plans.filter(({ rollout }) => rollout?.rolledBack).map((plan) => unitStatus(plan).standing);
  if (standings.includes("failed")) return "failed";
  if (standings.some((standing) => standing !== "rolled-back")) return "running";

  const isKept = plans.some(({ unit, rollout }) =>
    rollout?.rolledBack ? unit.targets.some(({ action }) => action === "release") : (rollout?.succeeded.size ?? 0) > 0,
  );
  return isKept ? "partial" : "rolled_back";
}

/** Returns whether an operator has skipped the nodes that a component still lacks. */
function isSkipped({ cells, rollout, next }: UnitPlan): boolean {
  const isOver = next.kind === "nothing" || next.kind === "no-node";
  return isOver && cells.some(({ node, state }) => state === "pending" && rollout?.skipped.has(node) === true);
}

/** The pending reasons that block a group. A node that the change may have cut off counts like a failed one. */
const IN_THE_WAY: ReadonlySet<string> = new Set(["failed", "cut-off"]);

function stateOf(all: GroupStatus["components"], policy: UpgradeGroupPosition["policy"]): GroupStatus["state"] {
  const statuses = all.flatMap(({ status }) => status?.standing ?? []);
  const has = (...words: string[]) => statuses.some((standing) => words.includes(standing));
  const isBegun = all.some(({ applied }) => applied > 0);
  if (has("failed")) return policy === "manual" ? "paused" : policy === "partial_ok" && isBegun ? "partial" : "failed";
  if (has("paused")) return "paused";
  if (has("canceled")) return "canceled";

  // A component whose nodes are all down was applied nowhere, so it is not done.
  const isDone = all.every(
    ({ applied, status }) =>
      status === null || (isSettledStatus(status) && (applied > 0 || status.standing !== "down")),
  );
  if (isDone) return "completed";
  return isBegun ? "running" : "pending";
}
