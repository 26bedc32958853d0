import { spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Frame, frameReader } from "../../../src/shell/framing.ts";
import { wrapNodeScript } from "../../../src/shell/script.ts";

/** Resolves a program name through symlinks. The result is empty if the program is missing. */
const programOf = ([name = ""]: readonly string[]): string =>
  spawnSync("sh", ["-c", 'readlink -f -- "$(command -v "$0")"', name], { encoding: "utf8" }).stdout.trim();

/** The distinct shells on this machine that can be /bin/sh on a node. */
export const SHELLS: readonly (readonly string[])[] = [
  ["sh", "-s"],
  ["dash", "-s"],
  ["bash", "--posix", "-s"],
  ["busybox", "sh", "-s"],
].filter((shell, index, all) => programOf(shell) !== "" && all.map(programOf).indexOf(programOf(shell)) === index);

export interface Answer {
  readonly frame: Frame;
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number | null;
  readonly progress: readonly number[];
}

export function newBoundary(): string {
  return randomBytes(16).toString("hex");
}

/** Runs the body as a node would, with the given state directory. */
export async function answerOf(shell: readonly string[], body: string, stateDirectory: string): Promise<Answer> {
  const boundary = newBoundary();
  const { stdout, stderr, code } = await pipeInto(shell, wrapNodeScript(body, { boundary, stateDirectory }));
  const progress: number[] = [];
  const reader = frameReader(boundary, (index) => progress.push(index));
  reader.push(stdout);
  return { frame: reader.frame(), stdout, stderr, code, progress };
}

/** Pipes a script into a shell, and returns stdout and stderr as Latin-1. */
export function pipeInto(
  shell: readonly string[],
  script: string | Buffer,
): Promise<{ readonly stdout: string; readonly stderr: string; readonly code: number | null }> {
  return new Promise((resolve, reject) => {
    const child = spawn(shell[0] as string, shell.slice(1), { stdio: "pipe" });
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("latin1").on("data", (piece: string) => {
      stdout += piece;
    });
    child.stderr.setEncoding("latin1").on("data", (piece: string) => {
      stderr += piece;
    });
    child.on("error", reject);
    child.on("close", (code) => resolve({ stdout, stderr, code }));
    child.stdin.on("error", () => {}); // A shell may exit before it has read all input.
    child.stdin.end(script);
  });
}

/** Runs the callback with a temporary directory, and removes it afterwards. */
export async function inDirectory<Result>(work: (directory: string) => Promise<Result>): Promise<Result> {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-shell-"));
  try {
    return await work(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
