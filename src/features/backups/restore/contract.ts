import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { FleetHistory } from "../../../engine/releases/fleet-history.ts";
import type { RoleData } from "../../../units/node-data.ts";
import type { NodeRepository } from "../node-repository.ts";
import type { FleetWithHistory } from "./plan/rotated-secrets.ts";
import type { PlannedRestore } from "./planned-restore.ts";
import type { RestoreOrder } from "./restore-order.ts";
import type { RestoreRun } from "./restore-run.ts";
import type { RestoreResult } from "./result/restore-result.ts";

/** One restore of one node, as its steps see it. */
export interface Restore<Order extends RestoreOrder = RestoreOrder> {
  readonly order: Order;
  readonly fleet: FleetWithHistory;
  readonly run: RunContext;
  readonly visits: RestoreRun;
  /** The fleet's past before this restore has recorded anything. */
  readonly initialHistory: FleetHistory;
}

/** A node that is compared with the releases that it gets, and the data on it that the order concerns. */
export interface NodeSelection {
  readonly observed: ObservedNode;
  readonly selected: readonly RoleData[];
  readonly repository: NodeRepository;
}

export interface RestorePlan {
  readonly node: NodeSelection;
  readonly planned: readonly PlannedRestore[];
  /** What the operator should know, in a dry run and in a real one. */
  readonly notes: readonly string[];
}

/** A kind of restore. Until the data is requested, a refusal is thrown, and no data has changed. */
export interface RestoreProcedure<Order extends RestoreOrder = RestoreOrder, Plan extends RestorePlan = RestorePlan> {
  /** Takes the place of `plan` in a dry run, if `plan` always needs the node to have its prerequisites. */
  readonly outline?: (restore: Restore<Order>, node: NodeSelection) => Promise<RestorePlan>;
  /** Reads and refuses, but changes no node. */
  readonly plan: (restore: Restore<Order>, node: NodeSelection) => Promise<Plan>;
  readonly execute: (restore: Restore<Order>, plan: Plan) => Promise<RestoreResult>;
}
