import type { Readable } from "node:stream";
import { DISK_FULL, DISK_FULL_HINT } from "../../kit/disk-full.ts";
import { Trouble } from "../../kit/expected-error.ts";
import { quote } from "../../shell/text.ts";
import { type GitAnswer, startGit } from "./start-git.ts";

export interface GitProcessOptions {
  readonly input?: string | Buffer;
}

/**
 * One git process with its exit status, its bytes and both of its streams, which simple-git does not tell apart. It speaks
 * English, whatever the caller's language (what it says is read), and never asks a person.
 */
export async function runGit(
  directory: string,
  words: readonly string[],
  { input }: GitProcessOptions = {},
): Promise<GitAnswer> {
  const child = startGit(directory, words);
  const exit = new Promise<number | null>((resolve, reject) => {
    child.on("error", reject);
    child.on("close", resolve);
  });
  // git may end before it has read all; its exit status tells.
  child.stdin.on("error", () => {});
  child.stdin.end(input ?? "");
  try {
    const [out, err] = [chunksOf(child.stdout), chunksOf(child.stderr)];
    const code = await exit;
    return { code, out: Buffer.concat(out), err: Buffer.concat(err).toString("utf8"), timedOut: false };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new Trouble("git is not installed", { code: "git-missing", hint: "install git", cause: error });
  }
}

/** Whole once the process has closed. `buffer` of node:stream/consumers goes through a Blob, at a cost above git's own. */
function chunksOf(stream: Readable): Buffer[] {
  const chunks: Buffer[] = [];
  stream.on("data", (chunk: Buffer) => chunks.push(chunk));
  return chunks;
}

/** What a question printed, less the last line break; undefined when git says no. */
export async function askGit(directory: string, ...words: readonly string[]): Promise<string | undefined> {
  const { code, out } = await runGit(directory, words);
  return code === 0 ? out.toString("utf8").replace(/\n$/, "") : undefined;
}

/** What git must be able to say; mostly one line. */
export async function gitLine(directory: string, ...words: readonly string[]): Promise<string> {
  return (await demandGit(directory, words)).toString().trim();
}

/**
 * The bytes that git must be able to give: anything else is trouble with the repository, in git's own words. A no without a
 * word is an answer.
 */
export async function demandGit(
  directory: string,
  words: readonly string[],
  options: GitProcessOptions = {},
): Promise<Buffer> {
  const { code, out, err } = await runGit(directory, words, options);
  if (code === 0 || (code === 1 && err === "")) return out;
  throw gitTrouble(directory, err.trim() || `git ${words[0]} ended with ${code}`);
}

export function gitTrouble(directory: string, complaint: string): Trouble {
  const message = gitWords(complaint);
  if (DISK_FULL.test(complaint)) return new Trouble(message, { code: "disk-full", hint: DISK_FULL_HINT });
  return new Trouble(message, {
    code: "git-failed",
    hint: `run git -C ${quote(directory)} status and fix what it reports`,
  });
}

/** The line of git's complaint that says most, without credentials: a server's own word, else the first error. */
export function gitWords(complaint: string): string {
  const lines = masked(complaint)
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== "" && line !== "remote:");
  const telling = [/^remote: (error|fatal): /, /^remote: /, /^(fatal|error): /].flatMap(
    (kind) => lines.find((line) => kind.test(line)) ?? [],
  );
  const first = telling[0] ?? lines[0] ?? "";
  // This line says only that ssh ended. The last lines before it are ssh's or the server's, and say why.
  const beforeIt = /^fatal: Could not read from remote/.test(first) ? lines.slice(0, lines.indexOf(first)) : [];
  if (beforeIt.length > 0) return [...new Set(beforeIt)].slice(-3).join(" ").slice(-400);
  // A line that ends in a colon has its cause on the next one.
  const cause = first.endsWith(":") ? (lines[lines.indexOf(first) + 1] ?? "") : "";
  return `${first} ${cause}`
    .trim()
    .replace(/^remote: /, "")
    .slice(0, 400);
}

/** Addresses of remotes may carry a name and a token: `https://x:token@host/…`. */
function masked(text: string): string {
  return text.replace(/\b([a-z][a-z0-9+.-]*:\/\/)[^\s/@]+(?:@[^\s/@]+)*@/gi, "$1***@");
}
