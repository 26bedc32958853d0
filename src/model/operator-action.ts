/**
 * An operator's action is rolled out like a unit, and has a log of the same form, but no file declares it. Only this file
 * builds and parses its id.
 */

interface ActionTerms {
  /** An action on a role is logged under that role, as in `restart:web`. One on nodes has one id, as in `reboot:nodes`. */
  readonly subject: "role" | "nodes";
  /** The verb, as in "would back up". */
  readonly verb: string;
  /** The word for a node on which it has succeeded. */
  readonly done: string;
}

export const OPERATOR_ACTIONS = {
  restart: { subject: "role", verb: "restart", done: "restarted" },
  reboot: { subject: "nodes", verb: "reboot", done: "rebooted" },
  backup: { subject: "role", verb: "back up", done: "backed up" },
  drill: { subject: "role", verb: "drill", done: "drilled" },
  restore: { subject: "nodes", verb: "restore", done: "restored" },
} as const satisfies Record<string, ActionTerms>;

export type ActionName = keyof typeof OPERATOR_ACTIONS;
export const ACTION_NAMES = Object.keys(OPERATOR_ACTIONS) as readonly ActionName[];

export function isOnRole(name: ActionName): boolean {
  return OPERATOR_ACTIONS[name].subject === "role";
}

/** Returns the id under which an action is logged. `role` is null for an action on nodes. */
export function actionUnitId(name: ActionName, role: string | null): string {
  return `${name}:${role ?? "nodes"}`;
}

/** Returns a regular expression for all ids, given one for the name of a role. */
export function actionIdPattern(role: string): string {
  return ACTION_NAMES.map((name) => actionUnitId(name, isOnRole(name) ? role : null)).join("|");
}

/** Returns the action to which the id of a unit or of its rollout belongs, or null. */
export function actionNameOf(id: string): ActionName | null {
  const isOf = (name: ActionName): boolean =>
    id.startsWith(name) && (isOnRole(name) ? id[name.length] === ":" : id.split("@")[0] === actionUnitId(name, null));
  return ACTION_NAMES.find(isOf) ?? null;
}

export function isActionUnit(id: string): boolean {
  return actionNameOf(id) !== null;
}

/** Returns the role in an id from {@link actionUnitId}, or null if it has none. */
export function actionRoleOf(id: string): string | null {
  const name = actionNameOf(id);
  return name !== null && isOnRole(name) ? id.slice(name.length + 1) : null;
}
