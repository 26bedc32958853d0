import { createHash } from "node:crypto";
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { ExpectedError } from "../../../kit/expected-error.ts";

/** Reads a file written by an earlier job of this workflow run, and verifies it against the digest in its name. */
export async function readJobArtifact(directory: string, name: string): Promise<string> {
  const text = await readFile(join(directory, `${basename(name)}.json`), "utf8").catch(() => null);
  const digest = name.slice(name.lastIndexOf("-") + 1);
  if (text !== null && createHash("sha256").update(text).digest("hex") === digest) return text;
  const message = `${name}.json in ${directory} is ${text === null ? "missing" : "not what an earlier job left there"}`;
  throw new ExpectedError(message, {
    code: "not-handed-over",
    hint: "start a new run of the workflow, which checks the nodes and resumes the rollout",
  });
}

/**
 * Finds the name of the wave file when no job output provides it. In that case only the first job has written to the
 * directory.
 */
export async function findWaveName(directory: string): Promise<string> {
  const files = await readdir(directory).catch(() => []);
  return basename(files.find((file) => /^wave-[0-9a-f]{64}\.json$/.test(file)) ?? "wave", ".json");
}

/** Reads a text file, or returns null if it is missing or larger than `max` bytes. */
export async function readTextUpTo(path: string, max: number): Promise<string | null> {
  try {
    return (await stat(path)).size > max ? null : await readFile(path, "utf8");
  } catch {
    return null;
  }
}
