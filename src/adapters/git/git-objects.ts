import { createHash, type Hash } from "node:crypto";
import type { FileContent } from "../../model/file-content.ts";
import { hexDigest } from "../files/read-range.ts";
import { gitError } from "./git-process.ts";
import { largeBlob } from "./large-blob.ts";
import { objectReaderFor, parseCatFileResponse } from "./object-reader.ts";
import { runGitSync } from "./start-git.ts";

/** A file, link or submodule of a commit. */
export interface TreeEntry {
  /** The file mode as git prints it, such as `100644`, `120000` or `160000`. */
  readonly mode: string;
  readonly type: "blob" | "commit";
  readonly id: string;
  readonly path: string;
}

/** Resolves a ref to a full commit ID, or returns undefined if it does not exist. */
export async function resolveCommit(directory: string, name: string): Promise<string | undefined> {
  return name === "" ? undefined : (await objectReaderFor(directory).ask("info", `${name}^{commit}`))?.id;
}

export async function hasCommit(directory: string, commit: string): Promise<boolean> {
  return (await resolveCommit(directory, commit)) !== undefined;
}

/** Returns the raw commit object, which is what its ID and signature cover. */
export async function commitText(directory: string, commit: string): Promise<Buffer> {
  const found = await objectReaderFor(directory).ask("contents", `${commit}^{commit}`);
  if (found === undefined) throw new Error(`git has no commit ${commit}`);
  return found.bytes;
}

/** Returns the parents listed in the commit object, including those that a shallow clone lacks. */
export async function parentsOf(directory: string, commit: string): Promise<string[]> {
  const [header = ""] = (await commitText(directory, commit)).toString("latin1").split("\n\n", 1);
  return header.split("\n").flatMap((line) => /^parent ([0-9a-f]+)$/.exec(line)?.[1] ?? []);
}

/**
 * Lists the files of a commit in path order, limited to those at or below `names` if given. `from` selects whether
 * paths are relative to `directory` or to the repository root.
 */
export async function listTree(
  directory: string,
  commit: string,
  names?: readonly string[],
  from: "folder" | "top" = names === undefined ? "top" : "folder",
): Promise<TreeEntry[]> {
  const reader = objectReaderFor(directory);
  const below = async (tree: string, prefix: string, only?: readonly string[]): Promise<TreeEntry[]> => {
    const bytes = (await reader.ask("contents", tree))?.bytes;
    if (bytes === undefined) return [];

    const lists = entriesOf(bytes, commit.length).map(({ mode, id, name }) => {
      const path = prefix + name;
      const parts = only?.filter((each) => each.startsWith(`${name}/`)).map((each) => each.slice(name.length + 1));
      const isWhole = only === undefined || only.includes(name);
      if (!isWhole && parts?.length === 0) return [];
      if (mode === "40000") return below(id, `${path}/`, isWhole ? undefined : parts);
      return [{ mode, type: mode === "160000" ? ("commit" as const) : ("blob" as const), id, path }];
    });
    return (await Promise.all(lists)).flat();
  };
  return below(from === "top" ? `${commit}^{tree}` : `${commit}:./`, "", names);
}

/** Lists the files and links directly in `path`, which is relative to `directory`. */
export async function listDirectory(directory: string, commit: string, path: string): Promise<TreeEntry[]> {
  // With the final slash, git finds nothing but a directory.
  const tree = await objectReaderFor(directory).ask("contents", `${commit}:./${path}/`);
  return (tree === undefined ? [] : entriesOf(tree.bytes, commit.length))
    .filter(({ mode }) => mode !== "40000" && mode !== "160000")
    .map(({ mode, id, name }) => ({ mode, type: "blob", id, path: `${path}/${name}` }));
}

/** Parses a git tree object, a sequence of `<mode> <name>\0<id>`. `digits` is the length of an object ID in hex. */
function entriesOf(tree: Buffer, digits: number): { mode: string; id: string; name: string }[] {
  const entries = [];
  for (let at = 0; at < tree.length;) {
    const blank = tree.indexOf(32, at);
    const zero = tree.indexOf(0, at);
    const end = zero + 1 + digits / 2;
    entries.push({
      mode: tree.toString("latin1", at, blank),
      name: tree.toString("utf8", blank + 1, zero),
      id: tree.toString("hex", zero + 1, end),
    });
    at = end;
  }
  return entries;
}

/** A blob is read lazily if it exceeds `BLOB_LIMIT` bytes or would push the total past `BUDGET`. */
const BLOB_LIMIT = 4 * 1024 * 1024;
const BUDGET = 256 * 1024 * 1024;

/** Returns the contents of blobs by ID. Blobs that are large or exceed the memory budget are read lazily. */
export async function readBlobs(
  directory: string,
  ids: readonly string[],
  budget = BUDGET,
): Promise<ReadonlyMap<string, FileContent>> {
  const reader = objectReaderFor(directory);
  const sizes = new Map(
    await Promise.all([...new Set(ids)].map(async (id) => [id, (await reader.ask("info", id))?.size ?? 0] as const)),
  );

  let left = budget;
  const eager = [...sizes].flatMap(([id, size]) => {
    if (size > BLOB_LIMIT || size > left) return [];
    left -= size;
    return id;
  });

  const read = new Map(
    await Promise.all(eager.map(async (id) => [id, (await reader.ask("contents", id))?.bytes] as const)),
  );
  const later = lazyBlobReader(directory, new Map([...sizes].filter(([id]) => read.get(id) === undefined)));

  return new Map(
    [...sizes].map(([id, size]) => {
      if (size > GROUP) return [id, largeBlob(directory, id, size)];
      const bytes = read.get(id);
      return [id, lazyFileContent(size, bytes === undefined ? () => later(id) : () => bytes)];
    }),
  );
}

export function lazyFileContent(size: number, bytes: () => Uint8Array): FileContent {
  let digest: string | undefined;
  return {
    get sha256() {
      digest ??= createHash("sha256").update(bytes()).digest("hex");
      return digest;
    },
    size,
    bytes,
  };
}

const hashed = new WeakMap<FileContent, string>();

/** Computes the git blob ID of the content, using the same hash algorithm as the ID `example`. */
export function contentBlobId(content: FileContent, example: string): string {
  const id = hashed.get(content) ?? hexDigest(blobHash(content.size, example.length), content);
  hashed.set(content, id);
  return id;
}

/** Computes the git blob ID of the bytes. `digits` is 40 for SHA-1 and 64 for SHA-256. */
export function blobId(bytes: Uint8Array, digits: number): string {
  return blobHash(bytes.length, digits).update(bytes).digest("hex");
}

function blobHash(size: number, digits: number): Hash {
  return createHash(digits === 64 ? "sha256" : "sha1").update(`blob ${size}\0`);
}

/** The maximum number of blob bytes that one git process reads in a batch. */
const GROUP = 16 * 1024 * 1024;

/**
 * Returns a lazy blob reader. It reads adjacent blobs in one batch, since callers usually need them next, and caches
 * the last batch.
 */
function lazyBlobReader(directory: string, sizes: ReadonlyMap<string, number>): (id: string) => Uint8Array {
  const groups = new Map<string, string[]>();
  let [group, bytes]: [string[], number] = [[], 0];
  for (const [id, size] of sizes) {
    if (bytes + size > GROUP) [group, bytes] = [[], 0];
    group.push(id);
    groups.set(id, group);
    bytes += size;
  }

  let last: ReadonlyMap<string, Uint8Array> = new Map();
  return (id) => {
    if (!last.has(id)) last = new Map(readBlobBatch(directory, groups.get(id) ?? []));
    const found = last.get(id);
    if (found === undefined) throw new Error(`git has no blob ${id}`);
    return found;
  };
}

function readBlobBatch(directory: string, ids: readonly string[]): [string, Uint8Array][] {
  const input = `${ids.join("\n")}\n`;
  const { code, out, err } = runGitSync(directory, ["--no-replace-objects", "cat-file", "--batch"], {
    input,
  });
  if (code !== 0) throw gitError(directory, err);

  let rest = out;
  return ids.flatMap((id) => {
    const answer = parseCatFileResponse(rest, true);
    if (typeof answer === "number") return [];
    rest = rest.subarray(answer.length);
    return answer.object === undefined ? [] : [[id, answer.object.bytes]];
  });
}
