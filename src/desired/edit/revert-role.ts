import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { readDraft, readRoleEntry } from "../draft.ts";
import { changedPaths } from "../generation-fence.ts";
import { roleManifestPath, roleOfFile } from "../layout.ts";
import { withRestoredRecords } from "../vendor/vendor-edits.ts";
import { changedNodeText } from "./edit-node.ts";
import { executableBitOf, overlayWrites } from "./overlay.ts";
import { placeOfFile } from "./referenced-writes.ts";

/** Returns the writes that restore a role's manifest and files to their content in `then`. */
export function restoredRole(name: string, then: DesiredFiles, now: DesiredFiles): readonly FileWrite[] {
  const changed = changedPaths(then, now).filter((path) => isOf(path, name));
  return changed.map((path) => ({
    path,
    text: then.read(path)?.bytes() ?? null,
    ...executableBitOf(then.read(path), now.read(path)),
    ...placeOfFile(then, path),
  }));
}

/** Returns the writes that delete a role and remove it from every node that lists it. */
export function withoutRole(name: string, now: DesiredFiles) {
  const writes: FileWrite[] = now.paths.filter((path) => isOf(path, name)).map((path) => ({ path, text: null }));
  for (const { source, value } of readDraft(now).nodes.filter((node) => node.value.roles.includes(name))) {
    const text = changedNodeText(source.text, [{ do: "remove-item", key: "roles", item: name }]);
    const path = source.file;
    if (text === null)
      return { kind: "by-hand", path, why: `rollcall cannot edit the roles of ${value.name}` } as const;
    writes.push({ path, text });
  }
  return { kind: "writes", writes: withRestoredRecords(writes, now, now), alsoDue: [] } as const;
}

/** Roles to restore on a node, and the files of an earlier commit that still had them. */
export interface RolesToRestore {
  readonly roles: readonly string[];
  readonly had: DesiredFiles;
}

/**
 * Adds writes that reassign the replaced roles to their nodes and restore deleted manifests. Node files that cannot be
 * edited are skipped.
 */
export function withRestoredRoles(
  writes: readonly FileWrite[],
  replaced: ReadonlyMap<string, RolesToRestore>,
  now: DesiredFiles,
): readonly FileWrite[] {
  const all = new Map(writes.map((write) => [write.path, write]));
  const lost = new Map([...replaced.values()].flatMap(({ roles, had }) => roles.map((role) => [role, had] as const)));
  for (const [role, had] of lost)
    for (const name of findDeletedRoles(role, had, now))
      for (const write of restoredRole(name, had, now)) all.set(write.path, write);

  for (const { stem, source } of readDraft(overlayWrites(now, writes)).nodes) {
    const back = replaced.get(stem)?.roles.map((item) => ({ do: "add-item", key: "roles", item }) as const);
    const text = back === undefined ? null : changedNodeText(source.text, back);
    if (text !== null) all.set(source.file, { path: source.file, text });
  }

  const earlier = [...new Set(lost.values())];
  return earlier.reduce<readonly FileWrite[]>((sofar, had) => withRestoredRecords(sofar, had, now), [...all.values()]);
}

/** Lists the role and its transitive requirements whose manifests have been deleted, dependencies first. */
export function findDeletedRoles(name: string, then: DesiredFiles, now: DesiredFiles): readonly string[] {
  const seen = new Set<string>();
  const visit = (role: string): readonly string[] => {
    if (seen.has(role) || now.read(roleManifestPath(role)) !== undefined) return [];
    seen.add(role);
    return [...(readRoleEntry(then, role).value?.value.requires ?? []).flatMap(visit), role];
  };
  return visit(name);
}

function isOf(path: string, name: string): boolean {
  return roleOfFile(path) === name;
}
