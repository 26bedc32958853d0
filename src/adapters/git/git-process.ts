import type { Readable } from "node:stream";
import { DISK_FULL, DISK_FULL_HINT } from "../../kit/disk-full.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import { quote } from "../../shell/text.ts";
import { type GitResult, startGit } from "./start-git.ts";

export interface GitProcessOptions {
  readonly input?: string | Buffer;
}

/**
 * Runs git and returns its exit code, stdout and stderr. simple-git is not used because it does not keep these apart.
 */
export async function runGit(
  directory: string,
  words: readonly string[],
  { input }: GitProcessOptions = {},
): Promise<GitResult> {
  const child = startGit(directory, words);
  const exit = new Promise<number | null>((resolve, reject) => {
    child.on("error", reject);
    child.on("close", resolve);
  });

  // git may exit before it has read all input. The exit code reports any failure.
  child.stdin.on("error", () => {});
  child.stdin.end(input ?? "");
  try {
    const out = chunksOf(child.stdout);
    const err = chunksOf(child.stderr);
    const code = await exit;
    return { code, out: Buffer.concat(out), err: Buffer.concat(err).toString("utf8"), timedOut: false };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new ExpectedError("git is not installed", { code: "git-missing", hint: "install git", cause: error });
  }
}

/**
 * Collects a stream's chunks into an array that is complete once the process has closed. This is much faster than
 * `buffer` from node:stream/consumers.
 */
function chunksOf(stream: Readable): Buffer[] {
  const chunks: Buffer[] = [];
  stream.on("data", (chunk: Buffer) => chunks.push(chunk));
  return chunks;
}

/** Runs git and returns its output without the final newline, or undefined if git fails. */
export async function tryGit(directory: string, ...words: readonly string[]): Promise<string | undefined> {
  const { code, out } = await runGit(directory, words);
  return code === 0 ? out.toString("utf8").replace(/\n$/, "") : undefined;
}

/** Runs a git command that must succeed, and returns its trimmed output. */
export async function gitLine(directory: string, ...words: readonly string[]): Promise<string> {
  return (await runGitOrThrow(directory, words)).toString().trim();
}

/**
 * Runs a git command that must succeed, and returns its raw output. Exit code 1 with an empty stderr counts as success;
 * any other failure throws with git's message.
 */
export async function runGitOrThrow(
  directory: string,
  words: readonly string[],
  options: GitProcessOptions = {},
): Promise<Buffer> {
  const { code, out, err } = await runGit(directory, words, options);
  if (code === 0 || (code === 1 && err === "")) return out;
  throw gitError(directory, err.trim() || `git ${words[0]} ended with ${code}`);
}

export function gitError(directory: string, stderr: string): ExpectedError {
  const message = summarizeGitError(stderr);
  if (DISK_FULL.test(stderr)) return new ExpectedError(message, { code: "disk-full", hint: DISK_FULL_HINT });
  return new ExpectedError(message, {
    code: "git-failed",
    hint: `run git -C ${quote(directory)} status and fix what it reports`,
  });
}

/**
 * Extracts the most informative line of git's stderr, with credentials masked. A message from the server is preferred.
 */
export function summarizeGitError(stderr: string): string {
  const lines = masked(stderr)
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== "" && line !== "remote:");
  const telling = [/^remote: (error|fatal): /, /^remote: /, /^(fatal|error): /].flatMap(
    (kind) => lines.find((line) => kind.test(line)) ?? [],
  );
  const first = telling[0] ?? lines[0] ?? "";

  // git's "Could not read from remote" only means that ssh exited. The preceding lines from ssh or the server give the
  // cause.
  const beforeIt = /^fatal: Could not read from remote/.test(first) ? lines.slice(0, lines.indexOf(first)) : [];
  if (beforeIt.length > 0) return [...new Set(beforeIt)].slice(-3).join(" ").slice(-400);

  // A line that ends in a colon has its cause on the next one.
  const cause = first.endsWith(":") ? (lines[lines.indexOf(first) + 1] ?? "") : "";
  return `${first} ${cause}`
    .trim()
    .replace(/^remote: /, "")
    .slice(0, 400);
}

/** Masks credentials in remote URLs such as `https://user:token@host/`. */
function masked(text: string): string {
  return text.replace(/\b([a-z][a-z0-9+.-]*:\/\/)[^\s/@]+(?:@[^\s/@]+)*@/gi, "$1***@");
}
