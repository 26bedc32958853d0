import type { Unit } from "../../units/contract.ts";
import { isRecurring } from "../../units/unit-predicates.ts";
import type { Rollout } from "../rollout/rollout.ts";

/** The reasons for which a run touches a node, each with the description that the manual shows. */
export const PURPOSES = {
  change: "Applies the version on main, also to repair drift on a node that already has it",
  repair: "Repairs drift with the deployed version, on a node where a newer one waits",
  round: "Runs a round of a recurring parcel",
  rollback: "Reverses a parcel after `rollback parcel:ID`",
  "role-rollback": "Returns a role to an earlier release after `rollcall rollback`",
  restart: "Restarts the services of a role",
  reboot: "Reboots nodes",
  backup: "Backs up the data of a role",
  drill: "Drills the newest backup of a role",
  restore: "Restores data, and installs the releases that its node last ran",
} as const;
export type Purpose = keyof typeof PURPOSES;

/** What started a run: a schedule, a merge or `reconcile`, or an operator's command for this very work. */
export type Trigger = "schedule" | "reconcile" | "operator";

/** Returns the purpose for which the newest version of a unit is applied. */
export function purposeOf(unit: Unit, rollout: Pick<Rollout, "rolledBack"> | null): Purpose {
  if (unit.kind === "action") return unit.action;
  if (isRecurring(unit)) return "round";
  return rollout?.rolledBack ? "rollback" : "change";
}

/** Identifies the visit of one unit to one node. */
export function visitKey(unit: string, node: string): string {
  return `${unit} ${node}`;
}
