import { cached } from "../../kit/cached.ts";
import { relativePath } from "../../kit/paths.ts";
import {
  DESIRED_DIRECTORIES,
  isInDesiredDirectory,
  isRoleManifest,
  isShippedByRole,
  listedPathsOf,
  readReferences,
  referencedPaths,
  type SourceReference,
} from "../../model/desired-paths.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { CommitChanges, LoggedCommit } from "../../ports/commit-log.ts";
import { type DesiredEntry, followLinks, manifestNamesOf } from "../files/desired-entries.ts";
import { repositoryPrefixOf } from "./git-directory.ts";
import { lazyFileContent, listTree, type TreeEntry } from "./git-objects.ts";
import { gitError, runGitOrThrow } from "./git-process.ts";
import { parseCatFileResponse } from "./object-reader.ts";
import { readReferencesAt, toPathspec } from "./referenced-paths.ts";

type Entry = Pick<TreeEntry, "mode" | "id" | "path">;

/** A changed entry, by its repository path. */
interface DiffEntry extends Entry {
  readonly oldId: string;
}

interface ChangedFile {
  readonly path: string;
  /** The new blob, or undefined for a deleted file. */
  readonly id: string | undefined;
  readonly hasSameContent: boolean;
}

const EXECUTABLE = "100755";
const LINK = "120000";
const DELETED = "000000";

/** The number of commits that one set of git processes reads. Several sets run side by side. */
const SLICE = 3000;

/** Reads which desired-state files each commit changed. */
export async function readCommitChanges(
  root: string,
  commits: readonly LoggedCommit[],
  needsContent: (path: string) => boolean,
): Promise<readonly CommitChanges[]> {
  const slices = Array.from({ length: Math.ceil(commits.length / SLICE) }, (_, index) =>
    readSlice(root, commits.slice(index * SLICE, (index + 1) * SLICE), needsContent),
  );
  return (await Promise.all(slices)).flat();
}

async function readSlice(
  root: string,
  commits: readonly LoggedCommit[],
  needsContent: (path: string) => boolean,
): Promise<readonly CommitChanges[]> {
  const start = commits[0]?.parent ?? null;
  const first = start === null ? [] : await readReferencesAt(root, start);
  const last = await readReferencesAt(root, commits.at(-1)?.id ?? "");
  const expected = referencedPaths([...first, ...last]);
  const [before, diffs] = await Promise.all([
    start === null ? [] : listTree(root, start, DESIRED_DIRECTORIES),
    diffCommits(root, commits, expected),
  ]);

  const prefix = repositoryPrefixOf(root);
  const ownDiffs = commits.map(({ id }) =>
    (diffs.get(id) ?? [])
      .map((entry) => ({ ...entry, path: relativePath(prefix, entry.path) }))
      .filter(({ path }) => isInDesiredDirectory(path)),
  );
  const links = [...before, ...ownDiffs.flat()].filter(({ mode }) => mode === LINK);
  const tree = new ReplayedTree(before, await readContents(root, links));
  const ownChanges = ownDiffs.map((entries) => tree.apply(entries));
  const contents = await readContents(
    root,
    ownChanges.flat().filter(({ path }) => needsContent(path) || isRoleManifest(path)),
  );

  // Only a reference that came and went within these commits needs a second comparison.
  const references = replayReferences(first, ownChanges, contents);
  const needed = referencedPaths([...new Set(references)].flat());
  const allDiffs = needed.every((path) => expected.includes(path)) ? diffs : await diffCommits(root, commits, needed);
  const changed = commits.map(({ id }, index) => [
    ...(ownChanges[index] ?? []),
    ...listReferencedChanges(references[index] ?? [], allDiffs.get(id) ?? []),
  ]);

  return commits.map((commit, index) => ({
    id: commit.id,
    parent: commit.parent,
    files: (changed[index] ?? []).map(({ path, id, hasSameContent }) => ({
      path,
      exists: id !== undefined,
      hasSameContent,
      content: id !== undefined && needsContent(path) ? contents.get(id) : undefined,
    })),
  }));
}

/** Returns the references that the roles have after each commit. */
function replayReferences(
  first: readonly SourceReference[],
  changes: readonly (readonly ChangedFile[])[],
  contents: ReadonlyMap<string, FileContent>,
): readonly (readonly SourceReference[])[] {
  let references = first;
  return changes.map((files) => {
    for (const { path, id = "" } of files.filter((file) => isRoleManifest(file.path))) {
      const others = references.filter(({ manifest }) => manifest !== path);
      references = [...others, ...readReferences(path, contents.get(id))];
    }
    return references;
  });
}

/** A file that only gains or loses a reference is left out, because the change of its manifest counts for it. */
function listReferencedChanges(
  references: readonly SourceReference[],
  entries: readonly DiffEntry[],
): readonly ChangedFile[] {
  return entries.flatMap(({ path, mode, id, oldId }) =>
    listedPathsOf(references, path).map((listed) => ({
      path: listed,
      id: mode === DELETED ? undefined : id,
      hasSameContent: id === oldId,
    })),
  );
}

/** Returns the new tree entries of each commit, compared with its first parent. */
async function diffCommits(
  root: string,
  commits: readonly LoggedCommit[],
  referenced: readonly string[],
): Promise<ReadonlyMap<string, DiffEntry[]>> {
  const input = commits.map(({ id, parent }) => (parent === null ? `${id}\n` : `${id} ${parent}\n`)).join("");
  const options = ["--stdin", "-r", "-z", "--root", "--no-renames"];
  const words = [
    "--no-replace-objects",
    "diff-tree",
    ...options,
    "--",
    ...DESIRED_DIRECTORIES,
    ...referenced.map(toPathspec),
  ];

  const fields = (await runGitOrThrow(root, words, { input })).toString().split("\0");
  const diffs = new Map<string, DiffEntry[]>();
  let entries: DiffEntry[] = [];

  // A commit ID is followed by two fields for each file: `:OLD-MODE NEW-MODE OLD-ID NEW-ID STATUS` and the path.
  for (let index = 0; index < fields.length; index += 1) {
    const field = fields[index] ?? "";
    if (field.startsWith(":")) {
      const [, mode = "", oldId = "", id = ""] = field.split(" ");
      index += 1;
      entries.push({ mode, id, oldId, path: fields[index] ?? "" });
    } else {
      entries = [];
      diffs.set(field, entries);
    }
  }
  return diffs;
}

async function readContents(
  root: string,
  files: readonly { readonly id: string | undefined }[],
): Promise<ReadonlyMap<string, FileContent>> {
  const ids = [...new Set(files.map(({ id }) => id))].filter((id) => id !== undefined);
  const contents = new Map<string, FileContent>();
  if (ids.length === 0) return contents;

  const words = ["--no-replace-objects", "cat-file", "--batch", "--buffer"];
  let rest = await runGitOrThrow(root, words, { input: `${ids.join("\n")}\n` });
  for (const id of ids) {
    const answer = parseCatFileResponse(rest, true);
    if (typeof answer === "number" || answer.object === undefined) throw gitError(root, `git has no blob ${id}`);
    const { bytes } = answer.object;
    contents.set(
      id,
      lazyFileContent(bytes.length, () => bytes),
    );
    rest = rest.subarray(answer.length);
  }
  return contents;
}

/** The desired-state files while commits are applied in order. A link changes whenever its target does. */
class ReplayedTree {
  readonly #entries = new Map<string, DesiredEntry & { readonly id: string; readonly mode?: string }>();
  readonly #names = new Map<string, readonly string[]>();
  readonly #links = new Set<string>();
  readonly #linkTargets: ReadonlyMap<string, FileContent>;

  constructor(entries: readonly Entry[], linkTargets: ReadonlyMap<string, FileContent>) {
    this.#linkTargets = linkTargets;
    for (const entry of entries) this.#set(entry);
  }

  /** Applies one commit, and returns the files whose content or executable bit changed. */
  apply(entries: readonly Entry[]): readonly ChangedFile[] {
    if (entries.length === 0) return [];

    const candidates = [...entries.map(({ path }) => path), ...this.#links];
    const before = new Map<string, Partial<Entry> | undefined>();
    for (const candidate of candidates)
      for (const path of this.#namesOf(candidate)) before.set(path, this.#blobAt(path));
    for (const entry of entries) this.#set(entry);

    return [...before].flatMap(([path, old]) => {
      const now = this.#blobAt(path);
      const hasSameContent = now?.id === old?.id;
      const hasSameBit = (now?.mode === EXECUTABLE) === (old?.mode === EXECUTABLE) || !isShippedByRole(path);
      return hasSameContent && hasSameBit ? [] : { path, id: now?.id, hasSameContent };
    });
  }

  #namesOf(path: string): readonly string[] {
    return cached(this.#names, path, () => manifestNamesOf(path));
  }

  #set({ mode, id, path }: Entry): void {
    this.#links.delete(path);
    if (mode === DELETED) this.#entries.delete(path);
    else if (mode.startsWith("100")) this.#entries.set(path, { kind: "file", id, mode });
    else if (mode !== LINK) this.#entries.set(path, { kind: "other", what: "a submodule", id });
    else {
      this.#links.add(path);
      this.#entries.set(path, {
        kind: "link",
        target: new TextDecoder().decode(this.#linkTargets.get(id)?.bytes()),
        id,
      });
    }
  }

  /** A manifest is listed under its `.yaml` name, whichever of its names it is stored under. */
  #blobAt(path: string): Partial<Entry> | undefined {
    const names = this.#namesOf(path);
    const stored = names.filter((name) => this.#entries.has(name))[names.indexOf(path)];
    const found = stored === undefined ? undefined : followLinks(stored, this.#entries);
    return found !== undefined && "path" in found ? this.#entries.get(found.path) : undefined;
  }
}
