import type { Diagnostic } from "../../kit/diagnostic.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { versionOf } from "../counters/version-of.ts";
import { readFleet, readRoleEntry } from "../draft.ts";
import { changedPaths } from "../generation-fence.ts";
import { roleOfFile } from "../layout.ts";
import { problemAt } from "../problem-at.ts";
import type { RoleFile } from "./read-role.ts";
import { roleContentDigest } from "./role-digest.ts";

/**
 * Reports roles whose content differs from the base without a greater `version`, since operators identify a role by
 * name and version. Formatting changes and invalid roles are ignored. If `head` is already merged, so are the written
 * versions of a role that could be merged without this check.
 */
export function checkRoleVersions(
  base: DesiredFiles,
  head: DesiredFiles,
  stage: "proposed" | "merged",
): readonly Diagnostic[] {
  // Counting starts from the written numbers, so the merge cannot make up for an edit before the switch.
  if (head.counters?.provisional && base.counters !== undefined) return [];

  const checksAll = stage === "proposed" || (base.counters ?? head.counters) !== undefined;
  const isComparable = (role: RoleFile): boolean => checksAll || role.converted?.wasPartlyChecked !== true;
  return rolesToCompare(base, head).flatMap((role) => {
    const before = readRoleEntry(base, role).value?.value;
    const now = readRoleEntry(head, role).value;
    if (before === undefined || now === null || !isComparable(before) || !isComparable(now.value)) return [];

    const from = versionOf(before, base);
    const to = versionOf(now.value, head);
    const isSame = hasSameContent([base, before], [head, now.value]);
    if (to > from || (to === from && (isSame || (isMigrated(head) && !isMigrated(base))))) return [];

    return problemAt(now.source, ["version"], "value", {
      code: "role-version",
      message: `${isSame ? `the version of the role ${role} fell` : `the role ${role} changed, but its version was not incremented`} (base: ${from}, now: ${to})`,
      hint: `Write version: ${from + 1}, or run: ${formatCommand("generation bump")}`,
    });
  });
}

type RoleIn = readonly [DesiredFiles, RoleFile];

/** A migration can give a role another digest without editing it, and that is no change of the role. */
export function hasSameContent([base, before]: RoleIn, [head, now]: RoleIn): boolean {
  const isEdited = (): boolean => changedPaths(base, head).some((path) => roleOfFile(path) === now.role);
  return roleContentDigest(before) === roleContentDigest(now) || !isEdited();
}

/** Lists the roles whose files differ. A derived version can differ without that, so all roles are listed then. */
export function rolesToCompare(base: DesiredFiles, head: DesiredFiles): readonly string[] {
  return rolesIn((base.counters ?? head.counters) === undefined ? changedPaths(base, head) : head.paths);
}

export function rolesIn(paths: readonly string[]): readonly string[] {
  return [...new Set(paths.flatMap((path) => roleOfFile(path) ?? []))];
}

/** `migrate` rewrites roles without changing what they do, so the change that brings it needs no new versions. */
function isMigrated(files: DesiredFiles): boolean {
  return readFleet(files).value?.value.isMigrated === true;
}
