import type { Diagnostic } from "../../kit/diagnostic.ts";
import { listedSourceOf } from "../../model/desired-paths.ts";
import { referencedPathOf } from "../../ports/desired-files.ts";
import { hasJinja } from "../../templates/jinja/template.ts";
import type { FleetDraft } from "../draft.ts";
import type { RoleExpansion } from "../expansion/expand-roles.ts";
import { fileKind, roleFilesDirectory } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";
import { contentKeysOf, writtenTypeOf } from "../roles/written-keys.ts";

/** Warns about files under a role's `files/` directory that no resource uses. */
export const checkUnusedFiles = (
  { files, roles, names, skipped }: FleetDraft,
  expansion: RoleExpansion,
): readonly Diagnostic[] => {
  const templates = new Set([...expansion.roles.values()].flatMap(({ usedFiles }) => usedFiles));
  const shipped = files.paths.filter(
    (path) =>
      path.startsWith("host-roles/") &&
      path.includes("/files/") &&
      !templates.has(path) &&
      referencedPathOf(files, path) === undefined,
  );
  if (shipped.length === 0) return [];

  const known = new Map(
    roles.flatMap(({ stem, value }) => {
      const used = sources(stem, value.written.resources);
      // A source with a variable in it may name any file.
      return [...used].some(hasJinja) ? [] : [[stem, used] as const];
    }),
  );

  return shipped.flatMap((path) => {
    const file = fileKind(path);
    if (file.kind !== "role-file" || skipped?.has(file.role)) return [];

    const named = known.get(file.role);
    const used =
      (named && (named.has(path) || [...named].some((tree) => path.startsWith(`${tree}/`)))) ??
      names.roles.has(file.role);
    if (used) return [];

    const message = names.roles.has(file.role)
      ? `no resource of the role ${file.role} references this file`
      : `there is no role ${file.role}, so nothing ships this file`;
    return fileDiagnostic(path, {
      code: "unused-file",
      severity: "warning",
      message,
      hint: "Reference the file in a resource's `source`, or delete the file.",
    });
  });
};

function sources(role: string, entries: readonly object[]): Set<string> {
  const named = entries.flatMap((entry) => {
    const fields = Object.fromEntries(Object.entries(entry));
    const others = (writtenTypeOf(entry)?.packing?.sourceKeys ?? []).map((key) => fields[key]);
    return [contentKeysOf(fields).source, ...others]
      .flatMap((source) => source ?? [])
      .map((source) => listedSourceOf(fields, source));
  });
  return new Set(named.map((source) => `${roleFilesDirectory(role)}${source}`));
}
