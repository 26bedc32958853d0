import path from "node:path/posix";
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

/** Maps the path of each write to the name that the file really has, such as `.yml` instead of `.yaml`. */
export function withStoredPaths(writes: readonly FileWrite[], { storedAs }: DesiredFiles): readonly FileWrite[] {
  return writes.map((write) => ({ ...write, path: storedAs?.get(write.path) ?? write.path }));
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
