import { cached } from "../../kit/cached.ts";
import {
  DESIRED_DIRECTORIES,
  isRoleManifest,
  readReferences,
  referencedPaths,
  type SourceReference,
} from "../../model/desired-paths.ts";
import { type DesiredEntry, type ResolvedEntries, resolveEntries } from "../files/desired-entries.ts";
import { listDirectory, listTree, readBlobs, resolveCommit, type TreeEntry } from "./git-objects.ts";
import { gitError } from "./git-process.ts";
import { runGitSync } from "./start-git.ts";

const LINK = "120000";

/** The references of manifests, by blob ID and path. */
const manifestCache = new Map<string, readonly SourceReference[]>();

/** Reads the references of a commit's roles. A commit that does not exist has none. */
export async function readReferencesAt(root: string, ref: string): Promise<readonly SourceReference[]> {
  const commit = await resolveCommit(root, ref);
  if (commit === undefined) return [];

  const direct = await listDirectory(root, commit, "host-roles");
  const hasLinks = direct.some(({ mode }) => mode === LINK);
  const entries = hasLinks ? await listTree(root, commit, DESIRED_DIRECTORIES) : direct;
  return readReferencesIn(root, entries, resolveEntries(await describeEntries(root, entries)));
}

export async function readReferencesIn(
  root: string,
  entries: readonly TreeEntry[],
  { files }: ResolvedEntries,
): Promise<readonly SourceReference[]> {
  const ids = new Map(entries.map(({ path, id }) => [path, id]));
  const manifests = [...files]
    .filter(([path]) => isRoleManifest(path))
    .map(([path, target]) => ({ path, id: ids.get(target) ?? "" }));

  const unread = manifests.filter(({ path, id }) => !manifestCache.has(id + path)).map(({ id }) => id);
  const blobs = await readBlobs(root, unread);
  return manifests.flatMap(({ path, id }) =>
    cached(manifestCache, id + path, () => readReferences(path, blobs.get(id))),
  );
}

export async function describeEntries(
  root: string,
  entries: readonly TreeEntry[],
): Promise<ReadonlyMap<string, DesiredEntry>> {
  const linkIds = entries.filter(({ mode }) => mode === LINK).map(({ id }) => id);
  const links = await readBlobs(root, linkIds);
  return new Map(
    entries.map(({ path, mode, type, id }): [string, DesiredEntry] => {
      if (type !== "blob") return [path, { kind: "other", what: "a submodule" }];
      if (mode !== LINK) return [path, { kind: "file" }];
      return [path, { kind: "link", target: new TextDecoder().decode(links.get(id)?.bytes()) }];
    }),
  );
}

/** Names a repository path for git, in any directory. */
export function toPathspec(path: string): string {
  return `:(top,literal)${path}`;
}

/**
 * Returns the pathspecs of a commit's desired state. They also find the newest change before it, and any difference from
 * another commit, because references cannot change without a change in the fleet's directories.
 */
export async function desiredPathspecsAt(root: string, ref: string): Promise<readonly string[]> {
  return [...DESIRED_DIRECTORIES, ...referencedPaths(await readReferencesAt(root, ref)).map(toPathspec)];
}

/** Lists the repository paths of all files in a commit, or else in the index. */
export function listTrackedFiles(root: string, commit?: string): readonly string[] {
  const words =
    commit === undefined
      ? ["-c", "core.fsmonitor=false", "ls-files", "-z", "--full-name", "--", ":/"]
      : ["--no-replace-objects", "ls-tree", "-r", "-z", "--name-only", "--full-tree", commit];
  return listPaths(root, words);
}

/** Lists the repository paths of the files with one of these names, except those that git ignores. */
export function findFilesNamed(root: string, names: readonly string[]): readonly string[] {
  const options = ["-z", "--full-name", "--cached", "--others", "--exclude-standard"];
  const patterns = names.map((name) => `:(top,glob)**/${name}`);
  return listPaths(root, ["-c", "core.fsmonitor=false", "ls-files", ...options, "--", ...patterns]);
}

/** Lists the tracked files that differ from the index, by their paths from the fleet's directory. */
export function listUnstagedFiles(root: string): readonly string[] {
  return listPaths(root, ["-c", "core.fsmonitor=false", "ls-files", "-z", "--modified", "--", ":/"]);
}

function listPaths(root: string, words: readonly string[]): readonly string[] {
  const { code, out, err } = runGitSync(root, words);
  if (code !== 0) throw gitError(root, err);
  return out.toString("utf8").split("\0").filter(Boolean);
}
