import type { Hash } from "node:crypto";
import { readSync } from "node:fs";
import { chunksOf, type FileContent } from "../../model/file-content.ts";

/** Reads `length` bytes of an open file, or fewer at its end. */
export function readRange(descriptor: number, offset: number, length: number): Uint8Array {
  const buffer = Buffer.allocUnsafe(length);
  let filled = 0;
  while (filled < length) {
    const read = readSync(descriptor, buffer, filled, length - filled, offset + filled);
    if (read === 0) break;
    filled += read;
  }
  return buffer.subarray(0, filled);
}

/** Finishes `hash` with the content, without holding all of it in memory. */
export function hexDigest(hash: Hash, content: Omit<FileContent, "sha256">): string {
  for (const chunk of chunksOf(content)) hash.update(chunk);
  return hash.digest("hex");
}
