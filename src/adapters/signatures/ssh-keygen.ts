import { spawn } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ExpectedError } from "../../kit/expected-error.ts";
import { childEnvironment } from "../system/environment.ts";

export interface OpensshToolResult {
  /** The exit code, or null if a signal killed the process, as on a timeout. */
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** The maximum output to keep from ssh-keygen or ssh-add, far more than either normally prints. */
const MAX_OUTPUT = 1024 * 1024;

/** Runs `ssh-keygen` or `ssh-add`, and kills it after `limit` milliseconds. */
export async function runOpensshTool(
  program: "ssh-keygen" | "ssh-add",
  words: readonly string[],
  { input = "", limit }: { readonly input?: string | Uint8Array; readonly limit: number },
): Promise<OpensshToolResult> {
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

  // The program may exit before it has read all input. The exit code reports any failure.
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
    throw new ExpectedError(`there is no ${program} here`, {
      code: "openssh-missing",
      hint: "install OpenSSH",
      cause: error,
    });
  }
}

/** Writes the files to a temporary directory, passes their paths to `work`, and deletes them afterwards. */
export async function withTemporaryFiles<Name extends string, Result>(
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
