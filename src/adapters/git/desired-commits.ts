import { DESIRED_DIRECTORIES } from "../../model/desired-directories.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { type DesiredEntry, type ResolvedEntries, resolveEntries } from "../files/desired-entries.ts";
import type { WorkingTree } from "../files/desired-files.ts";
import { contentBlobId, readBlobs, treeOf } from "./git-objects.ts";

/** By path the id of its blob, links followed. */
type Listed = Pick<ResolvedEntries, "refused" | "storedAs"> & {
  readonly ids: ReadonlyMap<string, string>;
};

/**
 * The desired files of a repository's commits. Each content is read once, and not from git where the working tree had it: equal
 * files are one {@link FileContent}, whichever commit they are of, so that what was made of one serves for all.
 */
export class DesiredCommits {
  readonly #root: string;
  readonly #listed = new Map<string, Promise<Listed>>();
  readonly #contents = new Map<string, FileContent>();

  constructor(root: string) {
    this.#root = root;
  }

  async at(commit: string, origin: string, tree: WorkingTree | undefined): Promise<DesiredFiles> {
    const { ids, refused, storedAs } = await this.list(commit);
    const missing = new Set<string>();
    for (const [path, id] of ids) {
      if (this.#contents.has(id)) continue;
      const here = tree?.known(path);
      if (here !== undefined && contentBlobId(here, id) === id) this.#contents.set(id, here);
      else missing.add(id);
    }
    const read = await readBlobs(this.#root, [...missing]);
    for (const [id, content] of read) this.#contents.set(id, content);
    return {
      origin,
      paths: [...ids.keys()],
      refused,
      storedAs,
      read: (path) => this.#contents.get(ids.get(path) ?? ""),
    };
  }

  /**
   * Desired files whose bytes are not those of the commit, sorted. Compared here and not asked of `git status`, which is silent
   * about files that it was told to assume unchanged: what was not reviewed must show. Files are read when it is
   * asked for.
   */
  async differing(commit: string, tree: DesiredFiles): Promise<() => readonly string[]> {
    const { ids } = await this.list(commit);
    const isSame = (path: string) => {
      const [id, content] = [ids.get(path), tree.read(path)];
      return id !== undefined && content !== undefined && contentBlobId(content, id) === id;
    };
    return once(() => [...new Set([...ids.keys(), ...tree.paths])].filter((path) => !isSame(path)).sort());
  }

  list(commit: string): Promise<Listed> {
    const listed = this.#listed.get(commit) ?? list(this.#root, commit);
    this.#listed.set(commit, listed);
    return listed;
  }
}

async function list(root: string, commit: string): Promise<Listed> {
  const entries = await treeOf(root, commit, DESIRED_DIRECTORIES);
  const links = await readBlobs(
    root,
    entries.flatMap(({ mode, id }) => (mode === "120000" ? id : [])),
  );
  const kinds = entries.map(({ path, mode, type, id }): [string, DesiredEntry] => {
    if (type !== "blob") return [path, { kind: "other", what: "a submodule" }];
    if (mode !== "120000") return [path, { kind: "file" }];
    return [path, { kind: "link", target: new TextDecoder().decode(links.get(id)?.bytes()) }];
  });
  const { files, refused, storedAs } = resolveEntries(new Map(kinds));
  const ids = new Map(entries.map(({ path, id }) => [path, id]));
  return {
    refused,
    storedAs,
    ids: new Map([...files].map(([path, target]) => [path, ids.get(target) ?? ""])),
  };
}

/** Asked when it is needed, and then known. */
function once<Value>(ask: () => Value): () => Value {
  let known: { readonly value: Value } | undefined;
  return () => {
    known ??= { value: ask() };
    return known.value;
  };
}
