import type { FileContent } from "../../model/file-content.ts";
import { NO_FILES } from "../../ports/no-files.ts";
import type { ObservedFiles, ObservedWrites } from "../../ports/observed-store.ts";
import { blobId, lazyFileContent, listTree, readBlobs } from "../git/git-objects.ts";

/** Keeps a byte order mark, so that different bytes always decode to different text. */
const TEXT = new TextDecoder("utf-8", { ignoreBOM: true });

/** Reads the files of successive commits on one branch, caching blobs so that each is read only once. */
export class CommitFiles {
  readonly #directory: string;
  #files: ObservedFiles = NO_FILES;
  /** The blob ID of each path in the commit that was read last. */
  #ids: ReadonlyMap<string, string> = new Map();
  #contents: ReadonlyMap<string, FileContent> = new Map();

  /** The blob that this process last wrote to each path. */
  readonly #written = new Map<string, string>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  async at(commit: string | null): Promise<ObservedFiles> {
    if (commit === null) return NO_FILES;
    return this.#files.commit === commit ? this.#files : this.#load(commit);
  }

  /**
   * Updates the cache for a new commit, made by applying `writes` to the last commit read, or to an empty tree if
   * `from` is null.
   */
  advance(from: string | null, commit: string, writes: ObservedWrites): ObservedFiles {
    const ids = new Map(from === null ? [] : this.#ids);
    const contents = new Map(this.#contents);
    for (const [path, text] of writes) {
      if (text === null) ids.delete(path);
      else {
        const bytes = Buffer.from(text);
        const id = blobId(bytes, commit.length);
        ids.set(path, id);
        this.#written.set(path, id);
        contents.set(
          id,
          lazyFileContent(bytes.length, () => bytes),
        );
      }
    }
    return this.#keep(commit, ids, contents);
  }

  /** Returns whether a file of the commit that was read last is one that this process wrote. */
  isOwn(path: string): boolean {
    return this.#written.has(path) && this.#written.get(path) === this.#ids.get(path);
  }

  async #load(commit: string): Promise<ObservedFiles> {
    const listed = await listTree(this.#directory, commit, undefined, "top");
    // Symlinks and submodules are skipped because rollcall never writes them.
    const files = listed.filter(({ type, mode }) => type === "blob" && mode !== "120000");

    const known = this.#contents;
    const news = await readBlobs(
      this.#directory,
      files.flatMap(({ id }) => (known.has(id) ? [] : id)),
    );
    const contents = new Map(files.map(({ id }) => [id, news.get(id) ?? known.get(id)] as const));
    const ids = new Map(files.map(({ path, id }) => [path, id]));
    return this.#keep(commit, ids, contents as ReadonlyMap<string, FileContent>);
  }

  #keep(commit: string, ids: ReadonlyMap<string, string>, contents: ReadonlyMap<string, FileContent>): ObservedFiles {
    this.#ids = ids;
    this.#contents = contents;
    this.#files = {
      commit,
      paths: [...ids.keys()].sort(),
      read(path) {
        const bytes = contents.get(ids.get(path) ?? "")?.bytes();
        return bytes === undefined ? undefined : TEXT.decode(bytes);
      },
    };
    return this.#files;
  }
}

/** Returns only the writes that would change a file. */
export function dropNoOpWrites(files: ObservedFiles, requested: ObservedWrites): ObservedWrites {
  return new Map([...requested].filter(([path, text]) => (files.read(path) ?? null) !== text));
}
