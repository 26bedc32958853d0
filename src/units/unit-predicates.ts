import type { Recurrence, Round } from "../desired/parcels/parcel.ts";
import type { UnitKindName } from "../model/unit.ts";
import type { CommandUnit, ParcelUnit, PatchUnit, Unit } from "./contract.ts";

export type RecurringUnit = (CommandUnit | PatchUnit) & { readonly recurrence: Recurrence };

export function isParcel(unit: Unit): unit is ParcelUnit {
  return unit.kind === "command" || unit.kind === "patch" || unit.kind === "upgrade";
}

/** Returns whether a unit is a parcel that runs in rounds. */
export function isRecurring(unit: Unit): unit is RecurringUnit {
  return (unit.kind === "command" || unit.kind === "patch") && unit.recurrence !== undefined;
}

/** Returns the round for which a unit stands, or null if it does not recur or has had no round yet. */
export function roundOf(unit: Unit): Round | null {
  return isRecurring(unit) ? unit.recurrence.round : null;
}

/** Returns whether rollcall can verify a unit on a node. Only shell steps can prevent that. */
export function isProvable(unit: Unit): boolean {
  return unit.kind !== "command" || unit.provable;
}

/** Returns whether a unit is an upgrade that only leads some nodes to a newer one. */
export function isUpgradeStep(unit: Unit): boolean {
  return unit.kind === "upgrade" && unit.isStep;
}

/** Returns the parcels whose place a unit takes on a node: those it supersedes, and other upgrades of its service. */
export function replacedParcelsOf(unit: Unit): readonly string[] {
  if (unit.kind === "upgrade") return [...unit.kin, ...unit.supersedes];
  return isParcel(unit) ? unit.supersedes : [];
}

/** Returns whether a unit is the earlier version of a role to which `rollback` returns. */
export function isReturningRole(unit: Unit): boolean {
  return unit.kind === "role" && unit.isReturning === true;
}

/** Returns the roles whose repository is asked before a unit's first start. Only a role can have data. */
export function followedBackupsOf(unit: Unit): readonly string[] {
  return unit.kind === "role" ? (unit.followsBackups ?? []) : [];
}

/** Returns whether a unit may be applied in one visit together with other such units. */
export function isIndependentAgent(unit: Unit): boolean {
  return unit.kind === "agent" && unit.independent === true;
}

export function isReboot(unit: Unit): boolean {
  return unit.kind === "action" && unit.action === "reboot";
}

/** Returns the kind that documents and nodes state. They know one kind for all parcels, and none for an action. */
export function storedKindOf(unit: Unit): UnitKindName {
  if (isParcel(unit)) return "parcel";
  return unit.kind === "action" ? "role" : unit.kind;
}
