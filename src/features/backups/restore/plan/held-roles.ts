import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import { backupOf, type RoleData } from "../../../../units/node-data.ts";
import type { Restore } from "../contract.ts";
import { refusal, stepOf } from "../restore-order.ts";
import type { HeldRole } from "../restore-run.ts";
import { lacksBackup } from "./node-backup.ts";

/** A request or an acceptance that no visit follows would stay on the node, and take effect at some later time. */
export function refuseHeldRoles(restore: Restore, selected: readonly RoleData[], observed: ObservedNode): void {
  const { order, visits } = restore;
  const units = [...new Set<string>(selected.map(({ role }) => role.unit))];
  const held = listHeldRoles(restore, units, observed, visits.isPrepared);
  const first = held.find(({ unit }) => units.includes(unit)) ?? held[0];
  if (first === undefined) return;

  const free = units.filter((unit) => listHeldRoles(restore, [unit], observed, true).length === 0);
  const failures = visits.failedVisits.map(({ unit, message }) => `${unit}: ${message}`);

  const effect = order.kind === "move" ? "nothing was moved" : "no data was changed";
  throw refusal("restore-held", [first.cause, ...failures, effect].join("; "), [
    ...free.map((unit) => stepOf({ ...order, unit }, "is not held")),
    ...first.advice,
  ]);
}

/** The role with the backup counts too, if the restore has to install it. */
export function listHeldRoles(
  { order, visits }: Restore,
  units: readonly string[],
  observed: ObservedNode,
  isPrepared: boolean,
): readonly HeldRole[] {
  const roles = lacksBackup(order, observed) ? observed.work.everyRole : [];
  const backup = roles.filter((role) => backupOf([role]) !== null).map((role) => role.unit);
  return visits.listHeldRoles(new Set([...backup, ...units]), isPrepared);
}
