import { DESIRED_DIRECTORIES } from "../../model/desired-directories.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { CommitChanges, LoggedCommit } from "../../ports/commit-log.ts";
import { type DesiredEntry, followLinks, manifestNamesOf } from "../files/desired-entries.ts";
import { repositoryPrefixOf } from "./git-directory.ts";
import { lazyFileContent, listTree, readBlobBatch, type TreeEntry } from "./git-objects.ts";
import { runGitOrThrow } from "./git-process.ts";

type Entry = Pick<TreeEntry, "mode" | "id" | "path">;

const LINK = "120000";
const DELETED = "000000";

/** Reads which desired-state files each commit changed, with a fixed number of git processes. */
export async function readCommitChanges(
  root: string,
  commits: readonly LoggedCommit[],
  needsContent: (path: string) => boolean,
): Promise<readonly CommitChanges[]> {
  const [oldest] = commits;
  if (oldest === undefined) return [];
  const [before, diffs] = await Promise.all([
    oldest.parent === null ? [] : listTree(root, oldest.parent, DESIRED_DIRECTORIES),
    diffCommits(root, commits),
  ]);
  const links = [...before, ...[...diffs.values()].flat()].filter(({ mode }) => mode === LINK);
  const tree = new ReplayedTree(before, readContents(root, links));
  const changed = commits.map(({ id }) => tree.apply(diffs.get(id) ?? []));
  const contents = readContents(
    root,
    changed.flat().filter(({ path }) => needsContent(path)),
  );
  return commits.map((commit, index) => ({
    ...commit,
    files: (changed[index] ?? []).map(({ path, id }) => ({
      path,
      exists: id !== undefined,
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

function readContents(root: string, files: readonly { id: string | undefined }[]): ReadonlyMap<string, FileContent> {
  const ids = [...new Set(files.flatMap(({ id }) => id ?? []))];
  const blobs = ids.length === 0 ? [] : readBlobBatch(root, ids);
  if (blobs.length < ids.length) throw new Error("git lacks a file of an earlier commit");
  return new Map(blobs.map(([id, bytes]) => [id, lazyFileContent(bytes.length, () => bytes)]));
}

/** The desired-state files while commits are applied in order. A link changes whenever its target does. */
class ReplayedTree {
  readonly #entries = new Map<string, DesiredEntry & { readonly id: string }>();
  readonly #links = new Set<string>();
  readonly #linkTargets: ReadonlyMap<string, FileContent>;

  constructor(entries: readonly Entry[], linkTargets: ReadonlyMap<string, FileContent>) {
    this.#linkTargets = linkTargets;
    for (const entry of entries) this.#set(entry);
  }

  /** Applies one commit, and returns the files whose content changed. `id` is undefined for a deleted file. */
  apply(entries: readonly Entry[]): readonly { readonly path: string; readonly id: string | undefined }[] {
    if (entries.length === 0) return [];
    const candidates = [...entries.map(({ path }) => path), ...this.#links].flatMap(manifestNamesOf);
    const before = new Map(candidates.map((path) => [path, this.#blobAt(path)]));
    for (const entry of entries) this.#set(entry);
    return [...before].flatMap(([path, old]) => {
      const id = this.#blobAt(path);
      return id === old ? [] : [{ path, id }];
    });
  }

  #set({ mode, id, path }: Entry): void {
    this.#links.delete(path);
    if (mode === DELETED) this.#entries.delete(path);
    else if (mode.startsWith("100")) this.#entries.set(path, { kind: "file", id });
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
  #blobAt(path: string): string | undefined {
    const names = manifestNamesOf(path);
    const stored = names.filter((name) => this.#entries.has(name))[names.indexOf(path)];
    const found = stored === undefined ? undefined : followLinks(stored, this.#entries);
    return found !== undefined && "path" in found ? this.#entries.get(found.path)?.id : undefined;
  }
}
