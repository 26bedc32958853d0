import { PURPOSES, type Purpose, type Trigger } from "./purpose.ts";

/** The circumstances of some work on which the table depends. */
export interface Circumstances {
  readonly purpose: Purpose;
  readonly trigger: Trigger;
  /** Whether an operator named the node. */
  readonly isNamed?: boolean;
  /** Whether an operator named the unit. */
  readonly isUnitNamed?: boolean;
  /** Whether the machine is new or rebuilt. */
  readonly isInstall?: boolean;
  /** Whether the paused rollout is that of the version which the work applies. */
  readonly isPausedVersion?: boolean;
}

/** The values of a cell, each with the words that the manual shows. */
export const SCOPES = {
  yes: { text: "yes", applies: () => true },
  no: { text: "no", applies: () => false },
  scheduled: { text: "in scheduled runs", applies: ({ trigger }) => trigger === "schedule" },
  reconciled: { text: "in `reconcile`", applies: ({ trigger }) => trigger !== "operator" },
  unnamed: { text: "unless named", applies: ({ isNamed }) => isNamed !== true },
  unselected: { text: "unless `apply` names the unit", applies: ({ isUnitNamed }) => isUnitNamed !== true },
  installs: { text: "on a new machine", applies: ({ isInstall }) => isInstall === true },
  unrequested: {
    text: "unless `apply` restores a version other than the paused one",
    applies: ({ trigger, isPausedVersion }) => trigger !== "operator" || isPausedVersion === true,
  },
} as const satisfies Record<string, { text: string; applies: (work: Circumstances) => boolean }>;

type Scope = keyof typeof SCOPES;

interface HoldRule {
  readonly meaning: string;
  readonly wayOut: string;
  /** A purpose has no entry if the hold cannot arise for it, such as a stage gate for a restart. */
  readonly holds: Readonly<Partial<Record<Purpose, Scope>>>;
}

/** Builds a row in which `others` applies to every purpose without an entry. */
function row(others: Scope, entries: Partial<Record<Purpose, Scope>> = {}): HoldRule["holds"] {
  return { ...Object.fromEntries(Object.keys(PURPOSES).map((purpose) => [purpose, others])), ...entries };
}

/** Whatever else has gone wrong, data can be saved and restored. */
const DATA = { backup: "no", drill: "no", restore: "no" } as const;

/** Decides what keeps each purpose from starting. Nothing else may, and the manual is generated from it. */
export const HOLDS = {
  "damaged-log": {
    meaning: "A line of the unit's log cannot be read, and may be a pause.",
    wayOut: "Restore the line on the observed branch.",
    holds: row("yes"),
  },
  "rolled-back": {
    meaning: "An operator rolled the role back, and main may still declare the change, there or in another role.",
    wayOut: "Merge its revert or the next tag, or `rollcall rollout start UNIT`.",
    holds: { change: "yes", repair: "no", restart: "no", reboot: "no" },
  },
  pause: {
    meaning: "An operator paused or canceled a version of the unit.",
    wayOut: "`rollcall rollout resume UNIT`, or `start` after `cancel`",
    holds: row("yes", { repair: "unrequested", "role-rollback": "no", ...DATA }),
  },
  "unreviewed-plan": {
    meaning:
      "On GitHub, the unit would do more than the reviewed plans showed, or shares a pull request with such a unit, or is ordered after one.",
    wayOut: "`/rollcall accept`, or merge a revert. A `reconcile` outside GitHub reads no reviews, and lifts it.",
    holds: row("reconciled", { "role-rollback": "no", restart: "no", reboot: "no", ...DATA }),
  },
  freeze: {
    meaning: "An operator froze the fleet, and did not except the unit.",
    wayOut: "`rollcall unfreeze`, or wait for its end",
    holds: row("yes", { rollback: "no", "role-rollback": "no", ...DATA }),
  },
  hours: {
    meaning: "The time is outside `rollout.hours`.",
    wayOut: "Wait, or run `rollcall reconcile`.",
    holds: {
      change: "scheduled",
      repair: "scheduled",
      round: "scheduled",
      rollback: "scheduled",
      "role-rollback": "no",
    },
  },
  window: {
    meaning: "The time is outside the `window` of a parcel.",
    wayOut: "Wait, or run `rollcall apply --unit UNIT`.",
    holds: { change: "unselected", round: "unselected" },
  },
  "stage-gate": {
    meaning: "An earlier stage is unfinished or soaking, or this one needs approval.",
    wayOut: "`rollcall rollout promote UNIT`",
    holds: { change: "yes", round: "yes", rollback: "no", "role-rollback": "no" },
  },
  down: {
    meaning: "The node has a down mark that has not lapsed.",
    wayOut: "`rollcall node up NODE`",
    holds: row("unnamed"),
  },
  "missing-secret": {
    meaning: "The run lacks a secret that the unit needs.",
    wayOut: "Give the secret to the run.",
    holds: { change: "yes", repair: "installs", rollback: "no", "role-rollback": "no", restore: "installs" },
  },
  "out-of-service": {
    meaning: "Another node of a role that would be drained has not been put back.",
    wayOut: "Repair that node, correct `drain`, or mark the node down.",
    holds: row("yes"),
  },
} as const satisfies Record<string, HoldRule>;
export type HoldCode = keyof typeof HOLDS;

/** Returns whether work must wait for a hold. */
export function obeys(code: HoldCode, work: Circumstances): boolean {
  const { holds }: HoldRule = HOLDS[code];
  return SCOPES[holds[work.purpose] ?? "no"].applies(work);
}
