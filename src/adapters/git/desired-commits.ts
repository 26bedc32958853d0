import { cached } from "../../kit/cached.ts";
import { DESIRED_DIRECTORIES, isShippedByRole } from "../../model/desired-paths.ts";
import { type FileContent, withExecutableBit } from "../../model/file-content.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { type DesiredEntry, type ResolvedEntries, resolveEntries } from "../files/desired-entries.ts";
import type { WorkingTree } from "../files/desired-files.ts";
import { contentBlobId, listTree, readBlobs } from "./git-objects.ts";

/** The desired-state files of a commit. `ids` maps each path to its blob ID, with symlinks resolved. */
type Listed = Pick<ResolvedEntries, "refused" | "storedAs"> & {
  readonly ids: ReadonlyMap<string, string>;
  /** The executable files that roles ship. */
  readonly executables: ReadonlySet<string>;
};

/**
 * Reads desired-state files from commits. Identical files share one {@link FileContent} across commits and the working
 * tree, so each is read and parsed only once.
 */
export class DesiredCommits {
  readonly #root: string;
  readonly #listed = new Map<string, Promise<Listed>>();
  readonly #contents = new Map<string, FileContent>();
  /** The same contents with the other mode. */
  readonly #otherModes = new Map<string, FileContent>();

  constructor(root: string) {
    this.#root = root;
  }

  async at(commit: string, origin: string, tree: WorkingTree | undefined): Promise<DesiredFiles> {
    const { ids, executables, refused, storedAs } = await this.list(commit);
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
      read: (path) => this.#read(ids.get(path) ?? "", isShippedByRole(path) ? executables.has(path) : null),
    };
  }

  #read(id: string, isExecutable: boolean | null): FileContent | undefined {
    const content = this.#contents.get(id);
    if (content === undefined || isExecutable === null || isExecutable === (content.isExecutable ?? false))
      return content;
    return cached(this.#otherModes, id, () => withExecutableBit(content, isExecutable));
  }

  /**
   * Returns a lazy, sorted list of the desired-state files that differ from the commit. `git status` is not used,
   * because it hides files marked assume-unchanged and every unreviewed change must be reported.
   */
  async differing(commit: string, tree: DesiredFiles): Promise<() => readonly string[]> {
    const { ids, executables } = await this.list(commit);
    const isSame = (path: string) => {
      const [id, content] = [ids.get(path), tree.read(path)];
      if (id === undefined || content === undefined) return false;
      return contentBlobId(content, id) === id && executables.has(path) === (content.isExecutable ?? false);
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
  const entries = await listTree(root, commit, DESIRED_DIRECTORIES);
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
  const executable = new Set(
    entries.flatMap(({ path, mode }) => (mode === "100755" && isShippedByRole(path) ? path : [])),
  );
  return {
    refused,
    storedAs,
    executables: new Set([...files].flatMap(([path, target]) => (executable.has(target) ? path : []))),
    ids: new Map([...files].map(([path, target]) => [path, ids.get(target) ?? ""])),
  };
}

/** Returns a function that computes the value on its first call and caches it. */
function once<Value>(ask: () => Value): () => Value {
  let known: { readonly value: Value } | undefined;
  return () => {
    known ??= { value: ask() };
    return known.value;
  };
}
