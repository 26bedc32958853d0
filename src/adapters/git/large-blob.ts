import { createHash, randomUUID } from "node:crypto";
import { closeSync, openSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { FileContent } from "../../model/file-content.ts";
import { hexDigest, readRange } from "../files/read-range.ts";
import { createCommandMap } from "../system/command-state.ts";
import { gitError } from "./git-process.ts";
import { runGitSync } from "./start-git.ts";

/** Without these settings, git loads a whole packed blob into memory before it prints it. */
const STREAMING = ["core.bigFileThreshold=1m", "core.packedGitWindowSize=8m", "core.packedGitLimit=32m"];

/** Caches large blobs by repository and ID, so that a blob shared by several commits is extracted and hashed once. */
const blobs = createCommandMap<FileContent>();

/** A blob that is too large for memory. It is extracted to a temporary file when it is first read. */
export function largeBlob(directory: string, id: string, size: number): FileContent {
  let descriptor: number | undefined;
  let digest: string | undefined;
  const range = (offset: number, length: number): Uint8Array => {
    descriptor ??= extract(directory, id);
    return readRange(descriptor, offset, length);
  };

  const key = `${id} ${directory}`;
  const content: FileContent = blobs.get(key) ?? {
    get sha256(): string {
      digest ??= hexDigest(createHash("sha256"), content);
      return digest;
    },
    size,
    range,
    bytes: () => range(0, size),
  };
  blobs.set(key, content);
  return content;
}

/**
 * Extracts a blob to a temporary file and returns the descriptor. The file is unlinked at once, so it is never left
 * behind.
 */
function extract(directory: string, id: string): number {
  const path = join(tmpdir(), `rollcall-${randomUUID()}`);
  const descriptor = openSync(path, "wx+", 0o600);
  unlinkSync(path);
  const words = [...STREAMING.flatMap((setting) => ["-c", setting]), "--no-replace-objects", "cat-file", "blob", id];
  const { code, err } = runGitSync(directory, words, { output: descriptor });
  if (code === 0) return descriptor;
  closeSync(descriptor);
  throw gitError(directory, `cannot extract a large file to ${tmpdir()}: ${err}`);
}
