import { fileKind, roleOfFile } from "../../desired/layout.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { ImageUpdate } from "./image-updates.ts";

/**
 * A tag is one word together with the digest behind it, so that pinning it replaces one word. The dash in `${TAG:-1.4}`
 * is no part of it.
 */
const WORD = /(?!(?<=:)-)([\w.-]+(?:@sha256:[0-9a-f]{64})?)/;

/** Splits an image's name. The colon before a registry's port starts no tag, because a slash follows it. */
export function parseImage(image: string): {
  readonly repository: string;
  readonly tag: string;
  readonly digest: string;
} {
  const [named = "", digest = ""] = image.split("@");
  const tag = /:([^:/]*)$/.exec(named)?.[1];
  return { repository: tag === undefined ? named : named.slice(0, -tag.length - 1), tag: tag ?? "", digest };
}

export function findChangedPaths(base: DesiredFiles, head: DesiredFiles): readonly string[] {
  return [...new Set([...base.paths, ...head.paths])].filter(
    (path) => base.read(path)?.sha256 !== head.read(path)?.sha256,
  );
}

/**
 * Returns whether a file only has old versions of these images replaced by their new ones. This finds the edits that no
 * node shows yet, such as a branch of a template that is not taken.
 */
export function editsOnlyVersions(
  path: string,
  [base, head]: readonly [DesiredFiles, DesiredFiles],
  updates: readonly ImageUpdate[],
): boolean {
  const { kind } = fileKind(path);
  const own = updates.filter(({ role }) => kind === "group" || kind === "node" || role === roleOfFile(path));
  if (own.length === 0) return false;

  const before = wordsOf(base.read(path));
  const after = wordsOf(head.read(path));
  if (before === null || after === null || before.length !== after.length) return false;

  return before.every((old, index) => {
    const now = after[index] ?? "";
    const isWord = index % 2 === 1;
    return old === now || (isWord && own.some((update) => replacesVersion(old, now, update)));
  });
}

/** Returns the words at odd indexes, between the texts that separate them. A missing or binary file has none. */
function wordsOf(content: FileContent | undefined): readonly string[] | null {
  const text = content === undefined ? null : new TextDecoder().decode(content.bytes());
  return text === null || text.includes("\uFFFD") ? null : text.split(WORD);
}

/** A variable may hold a part of the tag, as `1.4` in `v1.4-alpine`, but never a part of a number. */
function replacesVersion(old: string, now: string, { from, to }: ImageUpdate): boolean {
  const word = new RegExp(`(?<![\\d.])${old.replaceAll(".", "\\.")}(?![\\d.])`, "g");
  const before = parseImage(from);
  const after = parseImage(to.image);
  const parts = [
    [from, to.image],
    [before.tag, after.tag],
    [before.digest, after.digest],
  ] as const;

  return parts.some(([was, is]) =>
    [...was.matchAll(word)].some(({ index }) => was.slice(0, index) + now + was.slice(index + old.length) === is),
  );
}
