import type { FileContent } from "../../model/file-content.ts";
import { NO_FILES } from "../../ports/no-files.ts";
import type { ObservedConverter } from "../../ports/observed-converter.ts";
import type { ObservedFiles, ObservedWrites } from "../../ports/observed-store.ts";
import { blobId, lazyFileContent, listTree, readBlobs } from "../git/git-objects.ts";

/** Keeps a byte order mark, so that different bytes always decode to different text. */
const TEXT = new TextDecoder("utf-8", { ignoreBOM: true });

/** The files of a commit in the current format. */
export interface ConvertedFiles extends ObservedFiles {
  /** The writes that the commit lacks to have these files. Absent if it needs none. */
  readonly conversion?: ObservedWrites;
}

/**
 * Reads the files of successive commits on one branch, caching blobs so that each is read only once. Without a converter,
 * it returns them as they are stored.
 */
export class CommitFiles {
  readonly #directory: string;
  readonly #convert: ObservedConverter;
  #files: ConvertedFiles = NO_FILES;
  /** The blobs of the commit that was read last, as they are stored. */
  #blobs: Blobs = NO_BLOBS;

  /** The blob that this process last wrote to each path. */
  readonly #written = new Map<string, string>();

  constructor(directory: string, convert: ObservedConverter = async () => new Map()) {
    this.#convert = convert;
    this.#directory = directory;
  }

  async at(commit: string | null): Promise<ConvertedFiles> {
    if (commit === null) return NO_FILES;
    return this.#files.commit === commit ? this.#files : this.#load(commit);
  }

  /**
   * Updates the cache for a new commit, made by applying `writes` to the last commit read, or to an empty tree if
   * `from` is null. They must include its conversion.
   */
  advance(from: string | null, commit: string, writes: ObservedWrites): ObservedFiles {
    const base = from === null ? NO_BLOBS : this.#blobs;
    const blobs = blobsWithWrites(base, writes, commit.length);
    for (const path of writes.keys()) {
      const id = blobs.ids.get(path);
      if (id !== undefined) this.#written.set(path, id);
    }

    this.#blobs = blobs;
    this.#files = filesOf(commit, blobs);
    return this.#files;
  }

  /** Returns whether a file of the commit that was read last is one that this process wrote. */
  isOwn(path: string): boolean {
    return this.#written.has(path) && this.#written.get(path) === this.#blobs.ids.get(path);
  }

  async #load(commit: string): Promise<ConvertedFiles> {
    const listed = await listTree(this.#directory, commit, undefined, "top");
    // Symlinks and submodules are skipped because rollcall never writes them.
    const files = listed.filter(({ type, mode }) => type === "blob" && mode !== "120000");

    const known = this.#blobs.contents;
    const news = await readBlobs(
      this.#directory,
      files.flatMap(({ id }) => (known.has(id) ? [] : id)),
    );
    const contents = new Map(files.map(({ id }) => [id, news.get(id) ?? known.get(id)] as const));
    const ids = new Map(files.map(({ path, id }) => [path, id]));
    const blobs = { ids, contents: contents as ReadonlyMap<string, FileContent> };

    const stored = filesOf(commit, blobs);
    const conversion = await this.#convert(stored);
    this.#blobs = blobs;
    this.#files =
      conversion.size === 0
        ? stored
        : { ...filesOf(commit, blobsWithWrites(blobs, conversion, commit.length)), conversion };
    return this.#files;
  }
}

interface Blobs {
  /** The blob ID of each path. */
  readonly ids: ReadonlyMap<string, string>;
  readonly contents: ReadonlyMap<string, FileContent>;
}

const NO_BLOBS: Blobs = { ids: new Map(), contents: new Map() };

function blobsWithWrites(base: Blobs, writes: ObservedWrites, idLength: number): Blobs {
  const ids = new Map(base.ids);
  const contents = new Map(base.contents);
  for (const [path, text] of writes) {
    if (text === null) ids.delete(path);
    else {
      const bytes = Buffer.from(text);
      const id = blobId(bytes, idLength);
      ids.set(path, id);
      contents.set(
        id,
        lazyFileContent(bytes.length, () => bytes),
      );
    }
  }
  return { ids, contents };
}

function filesOf(commit: string, { ids, contents }: Blobs): ObservedFiles {
  return {
    commit,
    paths: [...ids.keys()].sort(),
    read(path) {
      const bytes = contents.get(ids.get(path) ?? "")?.bytes();
      return bytes === undefined ? undefined : TEXT.decode(bytes);
    },
  };
}

/** Returns only the writes that would change a file. */
export function dropNoOpWrites(files: ObservedFiles, requested: ObservedWrites): ObservedWrites {
  return new Map([...requested].filter(([path, text]) => (files.read(path) ?? null) !== text));
}
