import path from "node:path/posix";
import { relativePath } from "../../kit/paths.ts";
import {
  findReservedDirectory,
  isShippedByRole,
  listedPathsOf,
  type SourceReference,
} from "../../model/desired-paths.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles, RefusedFile } from "../../ports/desired-files.ts";

/** The kind of entry at a path in a working tree or commit. */
export type DesiredEntry =
  | { readonly kind: "file" }
  | { readonly kind: "link"; readonly target: string }
  | { readonly kind: "other"; readonly what: string };

export interface ResolvedEntries {
  /** Maps each path, in sorted order, to the file that holds its content: the path itself or its symlink target. */
  readonly files: ReadonlyMap<string, string>;
  readonly refused: readonly RefusedFile[];
  readonly storedAs: ReadonlyMap<string, string>;
}

const MAX_LINKS = 8;

/** Returns true for a manifest that ends in `.yml`. It is listed as `.yaml`, so that other code needs only one name. */
function isYmlManifest(name: string): boolean {
  return /^(roster\/fleet|(roster\/(nodes|groups|profiles)|host-roles)\/[^/]+)\.yml$/.test(name);
}

/** Returns the names under which a file may be stored, the preferred one first. */
export function manifestNamesOf(name: string): readonly string[] {
  const short = name.replace(/\.yaml$/, ".yml");
  return isYmlManifest(short) ? [short.replace(/yml$/, "yaml"), short] : [name];
}

/** Maps the path of each written manifest to the name that it really has, such as `.yml` instead of `.yaml`. */
export function withStoredPaths(writes: readonly FileWrite[], { storedAs }: DesiredFiles): readonly FileWrite[] {
  return writes.map((write) => ({
    ...write,
    path: (isShippedByRole(write.path) ? undefined : storedAs?.get(write.path)) ?? write.path,
  }));
}

/**
 * Resolves symlinks by name only, so that a working tree and its commit give the same result. Nothing outside the
 * desired-state directories is read, because a link in a pull request could otherwise expose a key on the runner.
 */
export function resolveEntries(entries: ReadonlyMap<string, DesiredEntry>): ResolvedEntries {
  const files = new Map<string, string>();
  const refused: RefusedFile[] = [];
  const storedAs = new Map<string, string>();
  const names = [...entries.keys()].map((name) => {
    const listed = isYmlManifest(name) ? name.replace(/yml$/, "yaml") : name;
    if (entries.has(listed)) return name;
    storedAs.set(listed, name);
    return listed;
  });

  for (const name of names.sort()) {
    const found = followLinks(storedAs.get(name) ?? name, entries);
    if ("path" in found) files.set(name, found.path);
    else refused.push({ path: name, reason: found.reason });
  }
  return { files, refused, storedAs };
}

/**
 * Adds the referenced files to those of the fleet's directories. `entries` are by repository path, and `prefix` is the
 * fleet's directory. No link is followed, because its target would be shipped without being desired state.
 */
export function withReferencedEntries(
  own: ResolvedEntries,
  references: readonly SourceReference[],
  entries: ReadonlyMap<string, DesiredEntry>,
  prefix: string,
): ResolvedEntries {
  if (entries.size === 0) return own;
  const files = new Map(own.files);
  const storedAs = new Map(own.storedAs);
  const refused = [...own.refused];

  for (const [path, entry] of entries) {
    const listedPaths = listedPathsOf(references, path);
    if (listedPaths.length === 0 || findReservedDirectory(path, prefix) !== undefined) continue;

    const real = relativePath(prefix, path);
    const found = entry.kind === "link" ? { reason: "is a link" } : followLinks(path, entries);
    if ("reason" in found) {
      const isSubmodule = entry.kind === "other" && entry.what === "a submodule";
      const hint = isSubmodule
        ? "Leave it out with source or ship. If nodes need its files, declare a git resource at its path, above the stack."
        : "Put a regular file there, or narrow source or ship so that no role references it.";
      refused.push({ path: real, reason: found.reason, hint });
      continue;
    }

    for (const listed of listedPaths) {
      if (own.files.has(listed))
        refused.push({ path: real, reason: `is also in the role, as ${listed}`, hint: "Delete one of the two." });
      files.set(listed, real);
      storedAs.set(listed, real);
    }
  }
  return { files: new Map([...files].sort(([a], [b]) => (a < b ? -1 : 1))), refused, storedAs };
}

export function followLinks(
  name: string,
  entries: ReadonlyMap<string, DesiredEntry>,
): { path: string } | { reason: string } {
  if (name.includes("\ufffd")) return { reason: "the name is not UTF-8" };

  let at = name;
  for (let links = 0; links <= MAX_LINKS; links++) {
    const entry = entries.get(at);
    if (entry === undefined)
      return { reason: "is a link that points outside the desired state, to a missing file or to a directory" };
    if (entry.kind === "file") return { path: at };
    if (entry.kind === "other") return { reason: `is ${entry.what}` };
    if (path.isAbsolute(entry.target)) return { reason: "is a link to an absolute path" };
    at = path.join(path.dirname(at), entry.target);
  }
  return { reason: `follows more than ${MAX_LINKS} links` };
}
