import path from "node:path/posix";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles, RefusedFile } from "../../ports/desired-files.ts";

/** What stands at a path, in a working tree or in a commit. */
export type DesiredEntry =
  | { readonly kind: "file" }
  | { readonly kind: "link"; readonly target: string }
  | { readonly kind: "other"; readonly what: string };

export interface ResolvedEntries {
  /** Path → the path whose bytes it has: itself, or what a link leads to. Sorted. */
  readonly files: ReadonlyMap<string, string>;
  readonly refused: readonly RefusedFile[];
  readonly storedAs: ReadonlyMap<string, string>;
}

const MAX_LINKS = 8;

/** Such a file is listed under its `.yaml` name, so that the rest of the program knows one name for each manifest. */
function isYmlManifest(name: string): boolean {
  return /^(roster\/fleet|(roster\/(nodes|groups|profiles)|host-roles)\/[^/]+)\.yml$/.test(name);
}

/** The writes with the paths under which their files are stored. */
export function storedWrites(writes: readonly FileWrite[], { storedAs }: DesiredFiles): readonly FileWrite[] {
  return writes.map((write) => ({ ...write, path: storedAs?.get(write.path) ?? write.path }));
}

/**
 * Follows links by name only, so that a working tree and the commit made from it give the same answer, and so that
 * nothing outside the desired folders is ever read: a link in a pull request must not bring a key of the runner in.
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
    const found = follow(storedAs.get(name) ?? name, entries);
    if ("path" in found) files.set(name, found.path);
    else refused.push({ path: name, reason: found.reason });
  }
  return { files, refused, storedAs };
}

function follow(name: string, entries: ReadonlyMap<string, DesiredEntry>): { path: string } | { reason: string } {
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
