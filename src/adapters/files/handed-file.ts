import { createHash } from "node:crypto";
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { Trouble } from "../../kit/expected-error.ts";

/** A file that an earlier job of this run left, by its name, which ends with the digest of what is in it. */
export async function handedFile(directory: string, name: string): Promise<string> {
  const text = await readFile(join(directory, `${basename(name)}.json`), "utf8").catch(() => null);
  const digest = name.slice(name.lastIndexOf("-") + 1);
  if (text !== null && createHash("sha256").update(text).digest("hex") === digest) return text;
  const message = `${name}.json in ${directory} is ${text === null ? "missing" : "not what an earlier job left there"}`;
  throw new Trouble(message, {
    code: "not-handed-over",
    hint: "start the workflow again: it reads the nodes and goes on",
  });
}

/** Finds the name of the wave's file when no output says it. No shard job has run then, so only the first job wrote the directory. */
export async function findWaveName(directory: string): Promise<string> {
  const files = await readdir(directory).catch(() => []);
  return basename(files.find((file) => /^wave-[0-9a-f]{64}\.json$/.test(file)) ?? "wave", ".json");
}

/** null: it is not there, or larger than so many bytes. */
export async function smallText(path: string, max: number): Promise<string | null> {
  try {
    return (await stat(path)).size > max ? null : await readFile(path, "utf8");
  } catch {
    return null;
  }
}
