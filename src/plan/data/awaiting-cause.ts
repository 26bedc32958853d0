import type { Node } from "../../desired/desired-state.ts";
import { withLead } from "../../model/combine-advice.ts";
import type { Advice } from "../../model/next-step.ts";
import { discarding } from "../../model/next-step.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { type RecordedItem, unitOfItem } from "../../observed/recorded-items.ts";
import { isAwaiting } from "../../resources/data/awaited-data.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import { READ_RESULT, restoreStep } from "../record/return-advice.ts";
import { isStillReturning } from "../rollback/pinned-versions.ts";
import { pinsByCurrentName } from "../rollback/role-rollback.ts";
import { rollbacksByUnit } from "../rollback/rollback-log.ts";
import type { PendingCause } from "../status/pending-target-context.ts";

/** Returns the item for whose data a unit waits on the reported node, whatever version it was compared with. */
export function findAwaitingItem(unit: string, report: NodeReport | undefined): RecordedItem | undefined {
  return report?.items.find((item) => isAwaiting(item.action_to_apply.params) && unitOfItem(item) === unit);
}

/** Returns observed state as it would be once a node has got its data. */
export function withoutWaiting(observedState: ObservedState, node: string): ObservedState {
  const report = observedState.reports.get(node);
  if (report === undefined) return observedState;
  const items = report.items.filter((item) => !isAwaiting(item.action_to_apply.params));
  return { ...observedState, reports: new Map(observedState.reports).set(node, { ...report, items }) };
}

/** Returns whether a unit has nothing to do except wait for data on some node. */
export function awaitsData({ next, cells }: Pick<UnitPlan, "next" | "cells">): boolean {
  const isIdle = next.kind !== "start" && next.kind !== "stopped";
  return isIdle && cells.some((cell) => cell.state === "pending" && cell.reason === "data-missing");
}

export function awaitingCause(
  unit: string,
  node: Node,
  item: RecordedItem,
  observedState: ObservedState,
): PendingCause {
  const params = item.action_to_apply.params ?? {};
  const { awaits_data: name, reasons, from } = params;

  // The earlier release cannot keep the data that is there.
  const mustFinish = params.has_files === true && isReturning(unit, node, observedState);
  const why = Array.isArray(reasons) ? `: ${reasons[1]}` : "";
  return {
    reason: "data-missing",
    since: item.discovered_at ?? null,
    detail: `waits for the data of ${name}${why}`,
    advice: awaitingAdvice(
      unit,
      node.name,
      { ...params, ...(mustFinish && { is_unfinished: true }) },
      typeof from === "string" ? from : null,
    ),
  };
}

function isReturning(unit: string, node: Node, observedState: ObservedState): boolean {
  const [last] = rollbacksByUnit(observedState).get(unit) ?? [];
  const pin = last && pinsByCurrentName(last, [node]).get(node.name);
  const marker = observedState.states.get(node.name)?.markers.find((candidate) => candidate.unit === unit);
  if (!pin?.from || marker === undefined) return false;

  return isStillReturning(pin, marker);
}

function awaitingAdvice(
  unit: string,
  node: string,
  {
    restorable,
    has_files: hasFiles,
    is_unfinished: isUnfinished,
    is_unknown: isUnknown,
    is_running: isRunning,
    lacks_backup: lacksBackup,
    former_names: formerNames,
    is_outdated: isOutdated,
  }: Record<string, unknown>,
  from: string | null,
): Advice {
  if (isRunning) return [READ_RESULT];

  const asIs = isOutdated
    ? discarding("starts on this copy, without what was written since it moved")
    : "keeps the data that is there";
  const empty = hasFiles
    ? restoreStep([unit, node, "--as-is"], asIs)
    : restoreStep([unit, node, "--empty"], discarding("starts without the data"));

  if (Array.isArray(formerNames)) {
    const keys = formerNames.map((name) => `name: ${name}`).join(" or ");
    return [
      { do: "follow", text: `to move the data, give the stack ${keys} and its former path again, and merge` },
      empty,
    ];
  }
  if (isUnknown) return [{ do: "reconcile", before: "get the backup to work, then " }, empty];
  if (lacksBackup && from !== null)
    return [{ do: "follow", text: `to move the data, give ${node} and ${from} the same backup, and merge` }, empty];
  if (restorable !== true)
    return hasFiles ? [empty] : withLead("no restore can bring it here now; to do without it: ", [empty]);

  const restore = from === null ? restoreStep([node]) : restoreStep([unit, node, "--from", from]);
  return isUnfinished ? [restore] : [restore, empty];
}
