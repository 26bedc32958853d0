import { cached } from "../../kit/cached.ts";
import { DESIRED_DIRECTORIES, isShippedByRole } from "../../model/desired-paths.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { CommitChanges, LoggedCommit } from "../../ports/commit-log.ts";
import { type DesiredEntry, followLinks, manifestNamesOf } from "../files/desired-entries.ts";
import { repositoryPrefixOf } from "./git-directory.ts";
import { lazyFileContent, listTree, type TreeEntry } from "./git-objects.ts";
import { gitError, runGitOrThrow } from "./git-process.ts";
import { parseCatFileResponse } from "./object-reader.ts";

type Entry = Pick<TreeEntry, "mode" | "id" | "path">;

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
  const [before, diffs] = await Promise.all([
    start === null ? [] : listTree(root, start, DESIRED_DIRECTORIES),
    diffCommits(root, commits),
  ]);
  const links = [...before, ...[...diffs.values()].flat()].filter(({ mode }) => mode === LINK);
  const tree = new ReplayedTree(before, await readContents(root, links));
  const changed = commits.map(({ id }) => tree.apply(diffs.get(id) ?? []));
  const contents = await readContents(
    root,
    changed.flat().filter(({ path }) => needsContent(path)),
  );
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

/** Returns the new tree entries of each commit, compared with its first parent. */
async function diffCommits(root: string, commits: readonly LoggedCommit[]): Promise<ReadonlyMap<string, Entry[]>> {
  const input = commits.map(({ id, parent }) => (parent === null ? `${id}\n` : `${id} ${parent}\n`)).join("");
  const options = ["--stdin", "-r", "-z", "--root", "--no-renames"];
  const words = ["--no-replace-objects", "diff-tree", ...options, "--", ...DESIRED_DIRECTORIES];
  const fields = (await runGitOrThrow(root, words, { input })).toString().split("\0");
  const prefix = repositoryPrefixOf(root);
  const diffs = new Map<string, Entry[]>();
  let entries: Entry[] = [];
  // A commit ID is followed by two fields for each file: `:OLD-MODE NEW-MODE OLD-ID NEW-ID STATUS` and the path.
  for (let index = 0; index < fields.length; index += 1) {
    const field = fields[index] ?? "";
    if (field.startsWith(":")) {
      const [, mode = "", , id = ""] = field.split(" ");
      index += 1;
      entries.push({ mode, id, path: (fields[index] ?? "").slice(prefix.length) });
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
