import type { Diagnostic } from "../../kit/diagnostic.ts";
import { relativePath } from "../../kit/paths.ts";
import {
  isRoleManifest,
  isShippedByRole,
  listedPathsOf,
  needsReference,
  readAllReferences,
  readReferences,
  repositoryPathOf,
  type SourceReference,
} from "../../model/desired-paths.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import { type DesiredFiles, findListedPaths, realPathOf, referencedPathOf } from "../../ports/desired-files.ts";
import { roleManifestPath, roleOfFile } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";

// Edits are computed on listed paths, as if each role had its own copy of every file. This module finds the real files.

/** The references before and after an edit. */
interface References {
  readonly before: readonly SourceReference[];
  readonly after: readonly SourceReference[];
}

/**
 * Completes `edited`, which is `files` with the writes applied to their listed paths. It records where each file will be
 * stored, and changes a shared file in every role that references it.
 */
export function followReferences(
  files: DesiredFiles,
  edited: DesiredFiles,
  writes: readonly FileWrite[],
): DesiredFiles {
  if (!writes.some(({ path }) => isRoleManifest(path) || isShippedByRole(path))) return edited;

  const references = { before: referencesOf(files), after: referencesOf(edited) };
  if (references.before.length + references.after.length === 0) return edited;

  const prefix = files.repository?.prefix ?? "";
  const staying = new Set(writes.filter(({ staysInRole }) => staysInRole).map(({ path }) => path));
  const locate = (path: string): string | undefined => locateAfterEdit(files, path, references, staying.has(path));

  const shared = new Map<string, FileContent | undefined>();
  for (const { path, text } of writes) {
    const target = locate(path);
    if (target === undefined) continue;
    // A file that a role loses by changing its source stays in the repository.
    if (text === null && relativePath(prefix, target) !== referencedPathOf(files, path)) continue;
    for (const listed of listedPathsOf(references.after, target)) shared.set(listed, edited.read(path));
  }

  const read = (path: string): FileContent | undefined => {
    if (needsReference(path) && locate(path) === undefined) return undefined;
    return shared.has(path) ? shared.get(path) : edited.read(path);
  };
  const paths = [...new Set([...edited.paths, ...shared.keys()])].filter((path) => read(path) !== undefined).sort();

  const storedAs = new Map([...(files.storedAs ?? [])].filter(([path]) => !isShippedByRole(path)));
  for (const path of paths.filter(isShippedByRole)) {
    const target = locate(path);
    if (target !== undefined) storedAs.set(path, relativePath(prefix, target));
  }
  return { ...edited, paths, read, storedAs };
}

export function referencesOf(files: DesiredFiles): readonly SourceReference[] {
  return readAllReferences(files.paths, (path) => files.read(path));
}

/** Returns the repository path of a listed file after an edit, or undefined if it is one of its role's own files. */
function locateAfterEdit(
  files: DesiredFiles,
  path: string,
  { before, after }: References,
  staysInRole: boolean,
): string | undefined {
  const wasReferenced = referencedPathOf(files, path) !== undefined;
  const staysOwn = !wasReferenced && (staysInRole || isAddedByRole(files, path, before));
  return staysOwn ? undefined : repositoryPathOf(after, path);
}

/** Returns whether a role has a file of its own that it adds to a referenced stack. */
function isAddedByRole(files: DesiredFiles, path: string, references: readonly SourceReference[]): boolean {
  const isOwn = files.read(path) !== undefined && referencedPathOf(files, path) === undefined;
  return isOwn && repositoryPathOf(references, path) !== undefined;
}

/** Returns the part of a write that restores a file in the place that it had in `then`. */
export function placeOfFile(then: DesiredFiles, path: string): Pick<FileWrite, "staysInRole"> {
  const manifest = roleManifestPath(roleOfFile(path) ?? "");
  return isAddedByRole(then, path, readReferences(manifest, then.read(manifest))) ? { staysInRole: true } : {};
}

/** Refuses to take a role's files to a source from which another role or stack ships other content by now. */
export function checkOccupiedSources(
  files: DesiredFiles,
  after: DesiredFiles,
  writes: readonly FileWrite[],
): readonly Diagnostic[] {
  const written = new Set(writes.map(({ path }) => path));
  return after.paths.flatMap((path) => {
    const real = referencedPathOf(after, path);
    if (real === undefined || real === referencedPathOf(files, path)) return [];

    const other = findListedPaths(files, real)
      .filter((listed) => !written.has(listed) && referencedPathOf(after, listed) === real)
      .find((listed) => files.read(listed)?.sha256 !== after.read(path)?.sha256);
    if (other === undefined) return [];

    const role = roleOfFile(path) ?? "";
    return fileDiagnostic(real, {
      code: "edit-not-possible",
      message: `the role ${role} would bring its version of this file back, but ${roleOfFile(other)} ships another one now`,
      hint: `Edit ${roleManifestPath(role)} yourself, and either share today's file or give the role its own source.`,
    });
  });
}

/**
 * Returns the writes to real paths that turn `files` into `after`, the view with these writes. Files follow a `source`
 * that changes. A referenced file is deleted only while its role still references it, because it is not the fleet's own.
 */
export function toRealWrites(
  files: DesiredFiles,
  after: DesiredFiles,
  writes: readonly FileWrite[],
): readonly FileWrite[] {
  const written = new Map(writes.map((write) => [write.path, write]));
  const moved = after.paths.filter((path) => realPathOf(files, path) !== realPathOf(after, path));
  const references = referencesOf(after);

  const real = [...new Set([...written.keys(), ...moved])].flatMap((path): readonly FileWrite[] => {
    const write = written.get(path);
    if (write?.isInPlace) return [];

    const from = referencedPathOf(files, path);
    const to = referencedPathOf(after, path);
    if (from === undefined && to === undefined) return write === undefined || needsReference(path) ? [] : [write];

    const content = after.read(path);
    if (content === undefined) {
      const target = repositoryPathOf(references, path);
      const isStillReferenced = target !== undefined && relativePath(files.repository?.prefix ?? "", target) === from;
      return isStillReferenced ? [{ path: realPathOf(files, path), text: null, isReferenced: true }] : [];
    }

    const isExecutable = content.isExecutable === true;
    const stored = { path: to ?? path, text: content.bytes(), isExecutable, isReferenced: to !== undefined };
    const leavesRole = from === undefined && files.read(path) !== undefined;
    return leavesRole ? [stored, { path, text: null }] : [stored];
  });
  return [...new Map(real.map((write) => [write.path, write])).values()];
}
