import { randomBytes } from "node:crypto";
import { rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { DISK_FULL, DISK_FULL_HINT } from "../../kit/disk-full.ts";
import { Trouble } from "../../kit/expected-error.ts";

/** A name beside a file, for what is renamed onto it: the same folder, so that the rename is one step. */
export function stagedName(path: string): string {
  return join(dirname(path), `.${basename(path)}.${randomBytes(6).toString("hex")}.rollcall-staged`);
}

/** A leftover of an editor that was killed; no part of desired state. */
export function isStaged(name: string): boolean {
  return /^\..+\.[0-9a-f]{12}\.rollcall-staged$/.test(name);
}

/** Whoever reads the file meanwhile has the old one or the new one, whole. */
export async function writeWhole(path: string, text: string): Promise<void> {
  const staged = stagedName(path);
  try {
    await writeFile(staged, text);
    await rename(staged, path);
  } catch (error) {
    await rm(staged, { force: true });
    if (DISK_FULL.test(String(error)))
      throw new Trouble(`${path} cannot be written: the disk is full`, {
        code: "disk-full",
        hint: DISK_FULL_HINT,
        cause: error,
      });
    const hint = "name a file in an existing, writable directory";
    throw new Trouble(`${path} cannot be written: ${(error as Error).message}`, {
      code: "file-unwritable",
      hint,
      cause: error,
    });
  }
}
