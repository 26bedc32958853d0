import { execFile } from "node:child_process";
import { remoteNames, type SshTarget, sshTargetOf } from "../../model/remote-name.ts";
import type { Origin } from "../../ports/repository.ts";
import { gitProcessEnvironment } from "./git-environment.ts";
import { tryGit } from "./git-process.ts";
import { REMOTE } from "./git-remote.ts";
import { readGitSetting } from "./git-settings.ts";

const LOOKUP_LIMIT_MS = 10_000;

/** Describes the remote as git reaches it, through `insteadOf` and SSH host aliases. Returns null if there is none. */
export async function readOrigin(directory: string): Promise<Origin | null> {
  const url = await tryGit(directory, "remote", "get-url", REMOTE);
  if (url === undefined) return null;
  const target = sshTargetOf(url);
  const realHost = target === null ? null : await resolveHost(directory, target);
  return { names: remoteNames(url, realHost), usesSsh: target !== null };
}

/**
 * Resolves an SSH host alias with the ssh command that git uses. `ssh -G` prints the configuration without connecting.
 */
async function resolveHost(directory: string, { destination, port }: SshTarget): Promise<string | null> {
  // ssh would parse a destination that starts with a dash as an option.
  if (destination.startsWith("-")) return null;

  const env = gitProcessEnvironment();
  const command = env.GIT_SSH_COMMAND || (await readGitSetting(directory, "core.sshcommand"));
  const words = ["-G", ...(port === null ? [] : ["-p", port]), destination];
  const program = command ? "sh" : env.GIT_SSH || "ssh";
  const programWords = command ? ["-c", `${command} "$@"`, "ssh", ...words] : words;

  return new Promise((resolve) => {
    const child = execFile(program, programWords, { cwd: directory, env, timeout: LOOKUP_LIMIT_MS }, (error, stdout) =>
      resolve(error === null ? (/^hostname (\S+)/m.exec(stdout)?.[1] ?? null) : null),
    );
    child.stdin?.end();
  });
}
