// Every git process starts here, so that all of them get the same environment.
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { gitProcessEnvironment } from "./git-environment.ts";

/** The result of a git process. Credentials in its output are not masked yet. */
export interface GitResult {
  readonly code: number | null;
  readonly out: Buffer;
  readonly err: string;
  /** True if rollcall killed the process because it produced no output for too long. */
  readonly timedOut: boolean;
}

export function startGit(directory: string, args: readonly string[]): ChildProcessWithoutNullStreams {
  return spawn("git", args, { cwd: directory, env: gitProcessEnvironment() });
}

interface SyncOptions {
  readonly input?: string;
  /** A file descriptor that receives the standard output, which is then not held in memory. */
  readonly output?: number;
  /** The environment to use instead of the default one for git. */
  readonly env?: NodeJS.ProcessEnv;
}

/** Runs git synchronously, for callers that cannot await, such as a lazily read file. */
export function runGitSync(
  directory: string,
  args: readonly string[],
  { input = "", output, env = gitProcessEnvironment() }: SyncOptions = {},
): GitResult {
  const { status, stdout, stderr, error } = spawnSync("git", args, {
    cwd: directory,
    env,
    input,
    stdio: ["pipe", output ?? "pipe", "pipe"],
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  return { code: status, out: stdout ?? Buffer.alloc(0), err: String(stderr ?? error?.message), timedOut: false };
}

/** Runs git with extra `name=value` settings, and kills it if it prints nothing for `limitMs`. */
export async function runGitWithTimeout(
  directory: string,
  args: readonly string[],
  settings: readonly string[],
  limitMs: number,
): Promise<GitResult> {
  const { simpleGit } = await import("simple-git");
  const environment = gitProcessEnvironment();
  let answer: GitResult | undefined;

  const git = simpleGit({
    baseDir: directory,
    // simple-git refuses or warns about variables and settings that it does not know to be harmless. These come from
    // rollcall or from the user's own environment, never from a repository.
    allowEnvironment: Object.keys(environment),
    allowConfig: ["*"],
    unsafe: { allowUnsafeConfigEnvCount: true },
    config: [...settings],
    timeout: { block: limitMs },
    completion: { onClose: true, onExit: false },
    // A failure is returned and not thrown, because callers classify it from git's whole output.
    errors(error, { exitCode, stdOut, stdErr }) {
      const timedOut = error instanceof Error && /block timeout/.test(error.message);
      answer = { code: exitCode, out: Buffer.concat(stdOut), err: Buffer.concat(stdErr).toString("utf8"), timedOut };
      return undefined;
    },
  });
  const printed = await git.env(environment as Record<string, string>).raw([...args]);
  return answer ?? { code: 0, out: Buffer.from(printed), err: "", timedOut: false };
}
