import { cached, once } from "../../kit/cached.ts";
import { relativePath } from "../../kit/paths.ts";
import {
  DESIRED_DIRECTORIES,
  isShippedByRole,
  keepsExecutableBit,
  referencedPaths,
} from "../../model/desired-paths.ts";
import { type FileContent, withExecutableBit } from "../../model/file-content.ts";
import { type DesiredFiles, realPathOf } from "../../ports/desired-files.ts";
import { type ResolvedEntries, resolveEntries, withReferencedEntries } from "../files/desired-entries.ts";
import type { WorkingTree } from "../files/desired-files.ts";
import { readLastVersion } from "./deleted-files.ts";
import { repositoryPrefixOf } from "./git-directory.ts";
import { contentBlobId, listTree, readBlobs } from "./git-objects.ts";
import { describeEntries, listTrackedFiles, readReferencesIn } from "./referenced-paths.ts";

/** The desired-state files of a commit. `ids` maps each path to its blob ID, with symlinks resolved. */
type Listed = Pick<ResolvedEntries, "refused" | "storedAs"> &
  Pick<DesiredFiles, "repository"> & {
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
  readonly #converter: DesiredFiles["converter"];
  readonly #listed = new Map<string, Promise<Listed>>();
  readonly #contents = new Map<string, FileContent>();
  /** The same contents with the other mode. */
  readonly #otherModes = new Map<string, FileContent>();

  constructor(root: string, converter?: DesiredFiles["converter"]) {
    this.#converter = converter;
    this.#root = root;
  }

  async at(commit: string, origin: string, tree: WorkingTree | undefined): Promise<DesiredFiles> {
    const { ids, executables, refused, storedAs, repository } = await this.list(commit);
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
      converter: this.#converter,
      paths: [...ids.keys()],
      refused,
      storedAs,
      repository,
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
   * Returns a lazy list of the real paths of the desired-state files that differ from the commit. `git status` is not used,
   * because it hides files marked assume-unchanged and every unreviewed change must be reported.
   */
  async differing(commit: string, tree: DesiredFiles): Promise<() => readonly string[]> {
    const listed = await this.list(commit);
    const { ids, executables } = listed;
    const isSame = (path: string) => {
      const id = ids.get(path);
      const content = tree.read(path);
      if (id === undefined || content === undefined) return false;
      return contentBlobId(content, id) === id && executables.has(path) === (content.isExecutable ?? false);
    };

    return once(() => {
      const paths = [...new Set([...ids.keys(), ...tree.paths])].filter((path) => !isSame(path)).sort();
      return [...new Set(paths.map((path) => realPathOf(tree.read(path) === undefined ? listed : tree, path)))];
    });
  }

  list(commit: string): Promise<Listed> {
    const listed = this.#listed.get(commit) ?? list(this.#root, commit);
    this.#listed.set(commit, listed);
    return listed;
  }
}

async function list(root: string, commit: string): Promise<Listed> {
  const ownEntries = await listTree(root, commit, DESIRED_DIRECTORIES);
  const own = resolveEntries(await describeEntries(root, ownEntries));

  const prefix = repositoryPrefixOf(root);
  const references = await readReferencesIn(root, ownEntries, own);
  const referenced = references.length === 0 ? [] : await listTree(root, commit, referencedPaths(references), "top");
  const kinds = await describeEntries(root, referenced);
  const { files, refused, storedAs } = withReferencedEntries(own, references, kinds, prefix);

  const entries = [...ownEntries, ...referenced.map((entry) => ({ ...entry, path: relativePath(prefix, entry.path) }))];
  const ids = new Map(entries.map(({ path, id }) => [path, id]));
  const executable = new Set(
    entries.filter(({ path, mode }) => mode === "100755" && keepsExecutableBit(path)).map(({ path }) => path),
  );
  return {
    refused,
    storedAs,
    repository: {
      prefix,
      listTracked: once(() => listTrackedFiles(root, commit)),
      readLastVersion: (paths) => readLastVersion(root, commit, paths),
    },
    executables: new Set([...files].flatMap(([path, target]) => (executable.has(target) ? path : []))),
    ids: new Map([...files].map(([path, target]) => [path, ids.get(target) ?? ""])),
  };
}
