import { randomBytes } from "node:crypto";
import { rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { DISK_FULL, DISK_FULL_HINT } from "../../kit/disk-full.ts";
import { ExpectedError } from "../../kit/expected-error.ts";

/** Returns a temporary file name in the same directory as `path`, so that renaming it to `path` is atomic. */
export function stagingPathFor(path: string): string {
  return join(dirname(path), `.${basename(path)}.${randomBytes(6).toString("hex")}.rollcall-staged`);
}

/** Returns true for a temporary file left by an interrupted edit. Such files are not part of the desired state. */
export function isStagingFile(name: string): boolean {
  return /^\..+\.[0-9a-f]{12}\.rollcall-staged$/.test(name);
}

/** Writes a file atomically, so that a concurrent reader sees either the old or the new content. */
export async function writeFileAtomically(path: string, text: string): Promise<void> {
  const staged = stagingPathFor(path);
  try {
    await writeFile(staged, text);
    await rename(staged, path);
  } catch (error) {
    await rm(staged, { force: true });
    if (DISK_FULL.test(String(error)))
      throw new ExpectedError(`${path} cannot be written: the disk is full`, {
        code: "disk-full",
        hint: DISK_FULL_HINT,
        cause: error,
      });

    const hint = "name a file in an existing, writable directory";
    throw new ExpectedError(`${path} cannot be written: ${(error as Error).message}`, {
      code: "file-unwritable",
      hint,
      cause: error,
    });
  }
}
