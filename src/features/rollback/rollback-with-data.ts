import type { DesiredState } from "../../desired/desired-state.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import { shortSnapshotId } from "../../model/data/snapshot.ts";
import { NO_SWAP } from "../../model/data/swap-result.ts";
import { withCurrentNodeNames } from "../../observed/observed-state.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import type { Refusal } from "../../output/result.ts";
import { restoreStep } from "../../plan/record/return-advice.ts";
import { type RoleRollback, roleRollbacks } from "../../plan/rollback/role-rollback.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { dataOf } from "../../units/node-data.ts";
import type { FleetWithHistory } from "../backups/restore/plan/rotated-secrets.ts";
import { restoreNode } from "../backups/restore/restore-node.ts";
import { RestoreRefusal, stepAfterFailure, stepAfterUnknownResult } from "../backups/restore/restore-order.ts";
import type { RestoreResult } from "../backups/restore/result/restore-result.ts";
import type { RollbackOrder } from "./record-rollback.ts";
import type { ReturnedData } from "./render-rollback.ts";
import { orderOf, planDataRollback, type ReturningData } from "./return-data.ts";

export interface DataRollback {
  readonly data: readonly ReturnedData[];
  readonly restores: readonly RestoreResult[];
}

export function checkDataOptions({ units, without }: Pick<RollbackOrder, "units" | "without">): Refusal | null {
  if (units.length > 1) return { code: "usage", message: "--with-data takes one role", hint: "roll each back in turn" };
  if (without.length === 0) return null;
  const message = "a node under --without would later get the earlier release without its data";
  return { code: "usage", message, hint: "leave out --without or --with-data" };
}

/**
 * Returns the data that goes back, given a store that has the request. Unless `record` is null, it then leaves every node its
 * request, records the rollback, and restores the nodes in turn. So no earlier release meets later data.
 */
export async function rollBackData(
  { units: [unit = ""], reason, stage }: Pick<RollbackOrder, "units" | "reason" | "stage">,
  { trial, record }: { readonly trial: ObservedStore; readonly record: (() => Promise<void>) | null },
  fleet: FleetWithHistory,
  run: RunContext,
): Promise<DataRollback | Refusal> {
  const { observed, live } = await trial.read();
  const known = withCurrentNodeNames(readObservedState(observed, live), fleet.state.nodes);
  const rollback = roleRollbacks(fleet.state, known).get(unit);
  if (rollback === undefined) throw new Error(`the rollback of ${unit} was not recorded`);

  try {
    const planned = await planDataRollback(rollback, stage, fleet, run);
    const data = planned.map((data) => pendingData(unit, data));
    if (record === null) return { data, restores: [] };

    for (const { request } of planned) await request();
    await record();

    const restores: RestoreResult[] = [];
    for (const [node, stacks] of Map.groupBy(planned, (stack) => stack.node)) {
      // One visit of the role restores all that the node has been asked for.
      const result = await restoreNode({ ...orderOf(unit, node), kind: "rollback", reason }, fleet, run);
      restores.push(result);
      for (const stack of stacks) data[planned.indexOf(stack)] = returnedData(unit, stack, result);
      if (data.some((returned) => returned.node === node.name && !returned.isDone)) break;
    }
    return { data, restores };
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return {
      code: error.code,
      message: error.message,
      hint: error instanceof RestoreRefusal ? error.advice : error.hint,
    };
  }
}

/** Returns whether a rollback changes a stack whose releases save its data. */
export function crossesSavedData({ unit, pins, request }: RoleRollback, state: DesiredState): boolean {
  const roles = [...pins.keys()].flatMap((node) => assignmentIn(state, unit, node) ?? []);
  return dataOf(roles).some(
    ({ set, resource }) => set.returnsWithRelease && request.changed.includes(resource.spec.id),
  );
}

function pendingData(unit: string, data: ReturningData): ReturnedData {
  const { node, name, snapshot } = data;
  const finish = stepAfterFailure(orderOf(unit, node, snapshot), false);
  return {
    node: node.name,
    name,
    snapshot,
    isDone: false,
    isUnknown: false,
    replaced: null,
    undo: null,
    swap: NO_SWAP,
    notes: [],
    finish,
  };
}

function returnedData(unit: string, returningData: ReturningData, { data, notes }: RestoreResult): ReturnedData {
  const {
    isDone = false,
    isUnknown = false,
    hasArrived = false,
    replaced = null,
    swap = NO_SWAP,
  } = data.find(({ name }) => name === returningData.name) ?? {};
  const words = [unit, returningData.node.name, "--snapshot", shortSnapshotId(replaced ?? "")];
  const undo = replaced === null ? null : restoreStep(words, "first merge a release that can read them");
  const order = orderOf(unit, returningData.node, returningData.snapshot);

  return {
    ...pendingData(unit, returningData),
    isDone,
    isUnknown,
    replaced,
    undo,
    swap,
    notes,
    finish: isUnknown ? stepAfterUnknownResult(order) : stepAfterFailure(order, hasArrived),
  };
}
