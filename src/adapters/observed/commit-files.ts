import type { FileContent } from "../../model/file-content.ts";
import { NO_FILES } from "../../ports/no-files.ts";
import type { ObservedFiles, ObservedWrites } from "../../ports/observed-store.ts";
import { blobId, contentOf, readBlobs, treeOf } from "../git/git-objects.ts";

/** Of a byte-order mark nothing is dropped: what differs in bytes must differ as text. */
const TEXT = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * Reads the files of one ref again and again, each content once: two processes a commit, however many files it has, and
 * none for a commit that was read last.
 */
export class CommitFiles {
  readonly #directory: string;
  #files: ObservedFiles = NO_FILES;
  /** By path, of the files that were read last; and what blobs hold. */
  #ids: ReadonlyMap<string, string> = new Map();
  #contents: ReadonlyMap<string, FileContent> = new Map();

  constructor(directory: string) {
    this.#directory = directory;
  }

  async at(commit: string | null): Promise<ObservedFiles> {
    if (commit === null) return NO_FILES;
    return this.#files.commit === commit ? this.#files : this.#load(commit);
  }

  /** Of a commit that was made by `writes` on the one that was read last, or on nothing. */
  advance(from: string | null, commit: string, writes: ObservedWrites): ObservedFiles {
    const ids = new Map(from === null ? [] : this.#ids);
    const contents = new Map(this.#contents);
    for (const [path, text] of writes) {
      if (text === null) ids.delete(path);
      else {
        const bytes = Buffer.from(text);
        const id = blobId(bytes, commit.length);
        ids.set(path, id);
        contents.set(
          id,
          contentOf(bytes.length, () => bytes),
        );
      }
    }
    return this.#keep(commit, ids, contents);
  }

  async #load(commit: string): Promise<ObservedFiles> {
    const listed = await treeOf(this.#directory, commit, undefined, "top");
    // Links and submodules are nothing that rollcall writes.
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

/** What of the wished writes would change anything. */
export function changedWrites(files: ObservedFiles, wished: ObservedWrites): ObservedWrites {
  return new Map([...wished].filter(([path, text]) => (files.read(path) ?? null) !== text));
}
