import { spawn } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Trouble } from "../../kit/expected-error.ts";
import { childEnvironment } from "../system/environment.ts";

export interface ToolAnswer {
  /** null: ended by a signal, as when it took too long. */
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** More than any of their answers; a file of allowed signers cannot make more of them. */
const MAX_OUTPUT = 1024 * 1024;

/** `ssh-keygen` or `ssh-add`: it is ended after `limit` milliseconds. */
export async function runTool(
  program: "ssh-keygen" | "ssh-add",
  words: readonly string[],
  { input = "", limit }: { readonly input?: string | Uint8Array; readonly limit: number },
): Promise<ToolAnswer> {
  const child = spawn(program, words, { env: { ...childEnvironment(process.env), LC_ALL: "C" }, timeout: limit });
  const texts = { out: "", err: "" };
  for (const [name, stream] of [
    ["out", child.stdout],
    ["err", child.stderr],
  ] as const) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      if (texts[name].length < MAX_OUTPUT) texts[name] += text;
    });
  }
  // It may end before it has read all; its exit status tells.
  child.stdin.on("error", () => {});
  child.stdin.end(input);
  try {
    const code = await new Promise<number | null>((resolve, reject) => {
      child.on("error", reject);
      child.on("close", resolve);
    });
    return { code, ...texts };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new Trouble(`there is no ${program} here`, {
      code: "openssh-missing",
      hint: "install OpenSSH",
      cause: error,
    });
  }
}

/** Writes files that these programs want to have by name, for as long as `work` takes. */
export async function withFiles<Name extends string, Result>(
  files: Readonly<Record<Name, string | Uint8Array>>,
  work: (paths: Readonly<Record<Name, string>>) => Promise<Result>,
): Promise<Result> {
  const directory = await mkdtemp(join(tmpdir(), "rollcall-signature-"));
  try {
    const entries = Object.entries(files) as [Name, string | Uint8Array][];
    const paths = entries.map(([name]) => [name, join(directory, name)] as const);
    for (const [name, data] of entries) await writeFile(join(directory, name), data, { mode: 0o600 });
    return await work(Object.fromEntries(paths) as Record<Name, string>);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
