import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { readRoleEntry } from "../draft.ts";
import { changedPaths, generationOf } from "../generation-fence.ts";
import { FLEET_FILE, fileKind, roleManifestPath } from "../layout.ts";
import { roleContentDigest } from "../roles/role-digest.ts";
import { overlayWrites } from "./overlay.ts";
import { setScalar } from "./yaml-text.ts";

/**
 * Adds a `version` increment to the writes for every role that they change. Versions never decrease, even when a role
 * is reverted to older content.
 */
export function incrementVersions(files: DesiredFiles, writes: readonly FileWrite[]): readonly FileWrite[] {
  const after = overlayWrites(files, writes);
  return rolesIn(writes.map(({ path }) => path)).reduce<readonly FileWrite[]>((sofar, name) => {
    const [old, now] = [readRoleEntry(files, name).value, readRoleEntry(after, name).value];
    if (old === null || now === null) return sofar;
    const isSame = roleContentDigest(old.value) === roleContentDigest(now.value);
    if (isSame && now.value.version >= old.value.version) return sofar;
    const version = Math.max(old.value.version, now.value.version) + (isSame ? 0 : 1);
    const text = setScalar(now.source.text, "version", String(version), []);
    const path = roleManifestPath(name);
    // If the version cannot be edited, the `role-version` rule reports it later.
    return text === null ? sofar : [...sofar.filter((write) => write.path !== path), { path, text }];
  }, writes);
}

/**
 * Returns the writes that set each role's `version` above that of every base in which the role differs, and never below
 * any base.
 */
export function missingVersionIncrements(bases: readonly DesiredFiles[], files: DesiredFiles): readonly FileWrite[] {
  return rolesIn(bases.flatMap((base) => changedPaths(base, files))).flatMap((name) => {
    const now = readRoleEntry(files, name).value;
    if (now === null) return [];
    const earlier = bases.flatMap((base) => readRoleEntry(base, name).value?.value ?? []);
    const isSame = (old: (typeof earlier)[number]) => roleContentDigest(old) === roleContentDigest(now.value);
    const version = Math.max(...earlier.map((old) => old.version + (isSame(old) ? 0 : 1)));
    const text = now.value.version >= version ? null : setScalar(now.source.text, "version", String(version), []);
    return text === null ? [] : [{ path: roleManifestPath(name), text }];
  });
}

/** Returns the writes that set the generation and role versions in `files` to those of `base`. */
export function copyCountersFromBase(base: DesiredFiles, files: DesiredFiles): readonly FileWrite[] {
  const [old, now] = [generationOf(base), generationOf(files)];
  const roles = rolesIn(changedPaths(base, files)).map((name) => ({
    path: roleManifestPath(name),
    key: "version",
    number: readRoleEntry(base, name).value?.value.version,
    text: readRoleEntry(files, name).value?.source.text,
  }));
  const fleet = { path: FLEET_FILE, key: "generation", number: old?.generation, text: now?.source.text };
  return [fleet, ...roles].flatMap(({ path, key, number, text: before }) => {
    const text = number === undefined || before === undefined ? null : setScalar(before, key, String(number), []);
    return text === null ? [] : [{ path, text }];
  });
}

function rolesIn(paths: readonly string[]): readonly string[] {
  const names = paths.flatMap((path) => {
    const file = fileKind(path);
    if (file.kind === "role") return [file.name];
    return file.kind === "role-file" ? [file.role] : [];
  });
  return [...new Set(names)];
}
