import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { versionOf } from "../counters/version-of.ts";
import { readRoleEntry } from "../draft.ts";
import { changedPaths, readGenerationFromFile } from "../generation-fence.ts";
import { FLEET_FILE, roleManifestPath } from "../layout.ts";
import { roleContentDigest } from "../roles/role-digest.ts";
import { hasSameContent, rolesIn, rolesToCompare } from "../roles/role-versions.ts";
import { overlayWrites } from "./overlay.ts";
import { setScalar } from "./yaml-text.ts";

const KEY_ORDER = ["role", "version"];

/**
 * Adds a `version` increment to the writes for every role that they change. Versions never decrease, even when a role
 * is reverted to older content. Derived versions need no write.
 */
export function incrementVersions(files: DesiredFiles, writes: readonly FileWrite[]): readonly FileWrite[] {
  if (files.counters !== undefined) return writes;

  const after = overlayWrites(files, writes);
  // A referenced file also changes in the other roles that share it.
  const paths = [...writes.map(({ path }) => path), ...changedPaths(files, after)];
  return rolesIn(paths).reduce<readonly FileWrite[]>((sofar, name) => {
    const old = readRoleEntry(files, name).value;
    const now = readRoleEntry(after, name).value;
    if (old === null || now === null) return sofar;

    const isSame = roleContentDigest(old.value) === roleContentDigest(now.value);
    const from = versionOf(old.value, files);
    const to = versionOf(now.value, after);
    if (isSame && to >= from) return sofar;

    const version = Math.max(from, to) + (isSame ? 0 : 1);
    const text = setScalar(now.source.text, "version", String(version), KEY_ORDER);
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
  return [...new Set(bases.flatMap((base) => rolesToCompare(base, files)))].flatMap((name) => {
    const now = readRoleEntry(files, name).value;
    if (now === null) return [];

    const required = bases.map((base) => {
      const old = readRoleEntry(base, name).value?.value;
      if (old === undefined) return 1;
      return versionOf(old, base) + (hasSameContent([base, old], [files, now.value]) ? 0 : 1);
    });
    const version = Math.max(...required);

    const current = files.counters === undefined ? (now.value.version ?? 0) : versionOf(now.value, files);
    const text = current >= version ? null : setScalar(now.source.text, "version", String(version), KEY_ORDER);
    return text === null ? [] : [{ path: roleManifestPath(name), text }];
  });
}

/** Returns the writes that set the generation and role versions in `files` to those written in `base`. */
export function copyCountersFromBase(base: DesiredFiles, files: DesiredFiles): readonly FileWrite[] {
  const [old, now] = [base, files].map((files) => readGenerationFromFile(files.read(FLEET_FILE)));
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
