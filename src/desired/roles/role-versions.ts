import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { readFleet, readRoleEntry } from "../draft.ts";
import { changedPaths } from "../generation-fence.ts";
import { fileKind } from "../layout.ts";
import { problemAt } from "../problem-at.ts";
import { roleContentDigest } from "./role-digest.ts";

/**
 * Reports roles whose content differs from the base without a greater `version`, since operators identify a role by
 * name and version. Formatting changes and invalid roles are ignored.
 */
export function checkRoleVersions(base: DesiredFiles, head: DesiredFiles): readonly Diagnostic[] {
  return [...new Set(changedPaths(base, head).flatMap(roleOf))].flatMap((role) => {
    const [before, now] = [readRoleEntry(base, role).value?.value, readRoleEntry(head, role).value];
    if (!before?.complete || !now?.value.complete || now.value.version > before.version) return [];
    const { value, source } = now;
    if (value.version === before.version && roleContentDigest(value) === roleContentDigest(before)) return [];
    if (isMigrated(head) && !isMigrated(base) && value.version === before.version) return [];
    return problemAt(source, ["version"], "value", {
      code: "role-version",
      message: `the role ${role} changed, but its version was not incremented (base: ${before.version}, now: ${value.version})`,
      hint: `Write version: ${before.version + 1}, or run: rollcall generation bump`,
    });
  });
}

/** `migrate` rewrites roles without changing what they do, so the change that brings it needs no new versions. */
function isMigrated(files: DesiredFiles): boolean {
  return readFleet(files).value?.value.removeOnRelease !== undefined;
}

function roleOf(path: string): string[] {
  const file = fileKind(path);
  if (file.kind === "role") return [file.name];
  return file.kind === "role-file" ? [file.role] : [];
}
