import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { RoleFile } from "../roles/read-role.ts";

/** Returns a role's version. `RoleFile` holds only the written number, because a derived one must not enter its digest. */
export function versionOf({ role, version }: Pick<RoleFile, "role" | "version">, { counters }: DesiredFiles): number {
  return Math.max(version ?? 1, counters?.versions.get(role) ?? 1);
}
