// Every git process starts here, so that all of them get the same environment.
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { gitProcessEnvironment } from "./git-environment.ts";

/** How one git process ended. Credentials in its output are not masked yet. */
export interface GitAnswer {
  readonly code: number | null;
  readonly out: Buffer;
  readonly err: string;
  /** rollcall ended the process because it was silent for too long. */
  readonly timedOut: boolean;
}

export function startGit(directory: string, args: readonly string[]): ChildProcessWithoutNullStreams {
  return spawn("git", args, { cwd: directory, env: gitProcessEnvironment() });
}

interface SyncOptions {
  readonly input?: string;
  /** A file descriptor that receives the standard output, which is then not held in memory. */
  readonly output?: number;
  /** Replaces the usual environment. */
  readonly env?: NodeJS.ProcessEnv;
}

/** Runs git for a caller that cannot wait, such as a file that is read on first use. */
export function runGitSync(
  directory: string,
  args: readonly string[],
  { input = "", output, env = gitProcessEnvironment() }: SyncOptions = {},
): GitAnswer {
  const { status, stdout, stderr, error } = spawnSync("git", args, {
    cwd: directory,
    env,
    input,
    stdio: ["pipe", output ?? "pipe", "pipe"],
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  return { code: status, out: stdout ?? Buffer.alloc(0), err: String(stderr ?? error?.message), timedOut: false };
}

/**
 * simple-git refuses variables that name a program or a setting, and editors, desktops and runners set many of them. They are the
 * caller's own, like their gitconfig, and nothing from a repository or another person can set one.
 */
const CALLERS_SETTINGS = Object.fromEntries(
  `Alias AskPass CommandBinaries ConfigEnvCount ConfigPaths CredentialHelper DiffExternal DiffTextConv Editor Filter FsMonitor
  GitProxy GpgProgram HooksPath Include MergeDriver Pager ProtocolOverride SshCommand Submodule TemplateDir UrlRewrite`
    .split(/\s+/)
    .map((what) => [`allowUnsafe${what}`, true]),
);

/** Runs git with extra `name=value` settings, and ends it once it has printed nothing for `limitMs`. */
export async function runGitWithTimeout(
  directory: string,
  args: readonly string[],
  settings: readonly string[],
  limitMs: number,
): Promise<GitAnswer> {
  const { simpleGit } = await import("simple-git");
  const environment = gitProcessEnvironment();
  let answer: GitAnswer | undefined;
  const git = simpleGit({
    baseDir: directory,
    allowEnvironment: Object.keys(environment),
    unsafe: CALLERS_SETTINGS,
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
