/**
 * A restart or reboot is rolled out like a unit, and has a log of the same form, but no file declares it. Only this file
 * builds and parses its id.
 */

/** The id under which all reboots are logged. */
const REBOOT_UNIT = "reboot:nodes";
const RESTART_PREFIX = "restart:";

/** Returns the id for restarts of a role, such as `restart:web`, or for reboots if `role` is null. */
export function restartUnitId(role: string | null): string {
  return role === null ? REBOOT_UNIT : `${RESTART_PREFIX}${role}`;
}

/** Returns the role in an id from {@link restartUnitId}, or null for reboots. */
export function restartedRoleOf(id: string): string | null {
  return id.startsWith(RESTART_PREFIX) ? id.slice(RESTART_PREFIX.length) : null;
}

/** Returns whether the id of a unit or of its rollout belongs to a restart or a reboot. */
export function isRestartUnit(id: string): boolean {
  return restartActionOf(id) !== null;
}

export function restartActionOf(id: string): "restart" | "reboot" | null {
  if (id.startsWith(RESTART_PREFIX)) return "restart";
  return id.split("@")[0] === REBOOT_UNIT ? "reboot" : null;
}
