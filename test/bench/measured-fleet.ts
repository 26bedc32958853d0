import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished } from "vitest";

export const BENCH_TIMEOUT_MS = 7_200_000;

/** How often each command is measured. */
export const RUNS = Number(process.env.BENCH_RUNS ?? 3);

/** The account with which the compared tools log in. Any other than root uses sudo. */
export const LOGIN = process.env.BENCH_LOGIN ?? "ops";

/**
 * A hook with which the process reports its own resource usage on exit. It reads the path early, because rollcall
 * clears its environment.
 */
const REPORT = `
const file = process.env.BENCH_REPORT;
process.on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const fs = require("node:fs");
  // proc(5): the 16th and 17th field are the hundredths that git took.
  const ofChildren = fs.readFileSync("/proc/self/stat", "utf8").replace(/^.*\\) /, "").split(" ").slice(13, 15);
  const cpu = (userCPUTime + systemCPUTime) / 1e6 + (Number(ofChildren[0]) + Number(ofChildren[1])) / 100;
  fs.writeFileSync(file, JSON.stringify({ seconds: process.uptime(), cpu, memory: maxRSS / 1024 }));
});
`;

export interface Usage {
  /** Seconds of wall time. */
  readonly seconds: number;
  /** Seconds of CPU, including git. */
  readonly cpu: number;
  /** The peak resident set of rollcall in MB. */
  readonly memory: number;
}

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];
}

export function medianUsage(usages: readonly Usage[]): Usage {
  const of = (key: keyof Usage): number => median(usages.map((usage) => usage[key]));
  return { seconds: of("seconds"), cpu: of("cpu"), memory: of("memory") };
}

/** Runs a program of rollcall in a new process, and returns what it used. */
export async function usageOf(program: string, directory: string, words: readonly string[], more = {}): Promise<Usage> {
  const { environment, exitCode = 0, input = "" } = more;
  const [hook, report] = ["hook.cjs", "report"].map((file) => join(directory, ".git", file));
  writeFileSync(hook, REPORT);
  const profile =
    process.env.BENCH_PROFILES === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${process.env.BENCH_PROFILES}`];
  const child = spawn(process.execPath, [...profile, "--require", hook, program, ...words], {
    cwd: directory,
    env: { ...process.env, ...environment, BENCH_REPORT: report },
  });
  child.stdin.on("error", () => {}).end(input);
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (text) => (output = `${output}${text}`.slice(-2000)));
  const [code] = await once(child, "close");
  expect(code, `${words.join(" ")}: ${output}`).toBe(exitCode);
  return JSON.parse(readFileSync(report, "utf8"));
}

/** A fleet repository without a remote, which is deleted when the test ends. */
export class BenchRepository {
  readonly directory = mkdtempSync(join(tmpdir(), "rollcall-bench-"));

  constructor(files: Iterable<readonly [string, string]>) {
    if (process.env.BENCH_PROFILES === undefined)
      onTestFinished(() => rmSync(this.directory, { recursive: true, force: true }), BENCH_TIMEOUT_MS);
    this.git("init", "-q", "-b", "main");
    this.write(files);
    this.commit();
  }

  git(...words: string[]): string {
    const settings = ["user.name=b", "user.email=b@b", "gc.autoDetach=false"].flatMap((one) => ["-c", one]);
    return execFileSync("git", [...settings, ...words], { cwd: this.directory, encoding: "utf8" });
  }

  write(files: Iterable<readonly [string, string]>): void {
    for (const [path, text] of files) {
      mkdirSync(dirname(join(this.directory, path)), { recursive: true });
      writeFileSync(join(this.directory, path), text);
    }
  }

  edit(path: string, from: string | RegExp, to: string): void {
    const text = readFileSync(join(this.directory, path), "utf8");
    expect(text).toMatch(from);
    this.write([[path, text.replace(from, to)]]);
  }

  commit(): void {
    this.git("add", "-A");
    this.git("commit", "-q", "-m", "fleet");
  }
}
