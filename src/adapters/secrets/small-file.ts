import { constants } from "node:fs";
import { type FileHandle, open, realpath } from "node:fs/promises";
import { sep } from "node:path";
import { type SourceProblem, secretProblem } from "./contract.ts";

export type LocatedFile =
  { readonly kind: "found"; readonly path: string } | { readonly kind: "missing" } | SourceProblem;

/** Resolves all symlinks in a path. `what` names the file in error messages. */
export async function locateSecretFile(path: string, what: string): Promise<LocatedFile> {
  try {
    return { kind: "found", path: await realpath(path) };
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? "";
    if (code === "ENOENT" || code === "ENOTDIR") return { kind: "missing" };
    return unreadable(what, error);
  }
}

/** Returns true if the already resolved `path` is inside `directory`, whose symlinks are resolved too. */
export async function isInsideDirectory(path: string, directory: string): Promise<boolean> {
  return path.startsWith(`${await realpath(directory)}${sep}`);
}

/** Reads at most `limit + 1` bytes of a regular file. Pipes and devices are rejected without blocking. */
export async function readSmallFile(path: string, what: string, limit: number): Promise<Uint8Array | SourceProblem> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    if (!(await file.stat()).isFile())
      return secretProblem("not-a-file", `${what} is not a regular file`, "Name a file.");
    const buffer = Buffer.alloc(limit + 1);
    let length = 0;
    for (let read = 1; read > 0 && length < buffer.length; length += read) {
      ({ bytesRead: read } = await file.read(buffer, length, buffer.length - length));
    }
    return buffer.subarray(0, length);
  } catch (error) {
    return unreadable(what, error);
  } finally {
    await file?.close();
  }
}

function unreadable(what: string, error: unknown): SourceProblem {
  const code = (error as NodeJS.ErrnoException).code;
  if (code === undefined) throw error;
  return secretProblem("unreadable", `${what} cannot be read: ${code}`, "Let the account that runs rollcall read it.");
}
