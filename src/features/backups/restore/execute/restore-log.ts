import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import { sha256Hex } from "../../../../kit/digest.ts";
import type { RolloutEventBody } from "../../../../model/observed/rollout-event.ts";
import { actionUnitId } from "../../../../model/operator-action.ts";
import type { Restore } from "../contract.ts";
import { orderWords, refusal, stepOf } from "../restore-order.ts";
import type { RestoreResult } from "../result/restore-result.ts";

/** Nothing is replaced unless the log has the request and its reason. */
export async function logRequest(restore: Restore): Promise<void> {
  const { order } = restore;
  appendEvent(restore, {
    event: "restart-requested",
    digest: digestOf(restore),
    nodes: [order.node.name],
    words: orderWords(order),
    reason: order.reason,
    comment: null,
  });
  await flushRecords(restore);
}

/** Ends the logged request, if the node was read after its roles had started, and has all its data. */
export function logCompletion(restore: Restore, { data }: RestoreResult, after: ObservedNode | null): void {
  if (after !== null && data.every(({ isDone }) => isDone)) appendEvent(restore, { event: "completed" });
}

/** Writes what has been recorded so far, and stops the restore if that fails. */
export async function flushRecords({ order, fleet }: Restore): Promise<void> {
  const written = await fleet.recorder.flush(`chore(restore): ${order.node.name}`);
  if (written.kind === "recorded" || written.kind === "unchanged") return;

  const cause =
    written.kind === "failed" ? written : { code: "lock-lost", message: "this run has lost the fleet lock" };
  throw refusal(cause.code, cause.message, [stepOf(order)]);
}

function appendEvent(restore: Restore, event: RolloutEventBody): void {
  restore.fleet.recorder.append(actionUnitId("restore", null), digestOf(restore), event);
}

function digestOf({ run }: Restore): string {
  return sha256Hex(`restore ${run.runId}`);
}
