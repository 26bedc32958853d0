import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { childEnvironment } from "../../system/environment.ts";

/** Starts an OpenSSH program. It forces English messages, which are parsed, and `/bin/sh` for any ProxyCommand. */
export function spawnOpenssh(
  program: "ssh" | "ssh-agent" | "ssh-add",
  words: readonly string[],
  more: NodeJS.ProcessEnv = {},
): ChildProcessWithoutNullStreams {
  const env = { ...childEnvironment(process.env), LC_ALL: "C", SHELL: "/bin/sh", ...more };
  // A separate process group keeps Ctrl-C from killing the connections while the run shuts down gracefully.
  const child = spawn(program, words, { env, detached: true });
  // The program may exit before it has read all input. The exit code reports any failure.
  child.stdin.on("error", () => {});
  return child;
}

/** Kills a child's whole process group, including any proxy that it started. */
export function killProcessGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}

/** Throws if the `ssh` program is not installed. */
export async function requireSsh(): Promise<void> {
  const child = spawnOpenssh("ssh", ["-V"]);
  const missing = await new Promise<Error | null>((resolve) => {
    child.on("error", resolve);
    child.on("close", () => resolve(null));
  });
  if (missing === null) return;

  const hint = "install OpenSSH's client (Debian: apt-get install openssh-client)";
  const message =
    "some nodes are reached by the program ssh, which is missing here (transport: openssh, or a certificate)";
  throw new ExpectedError(message, { code: "openssh-missing", hint, cause: missing });
}

/** Builds a `-o KEY="value"` option, escaping `%` so that ssh does not expand tokens in the value. */
export function sshOption(key: string, value: string): string[] {
  return ["-o", `${key}="${value.replaceAll("%", "%%")}"`];
}

/** Quotes a word for a ProxyCommand, against both ssh's `%` expansion and the shell. */
export function quoteProxyWord(word: string): string {
  return `'${word.replaceAll("%", "%%").replaceAll("'", "'\\''")}'`;
}
