// What the compared tools share.
import { spawnSync } from "node:child_process";
import { expect } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";

/** Returns the version of a program on the PATH, or null if it is not there. */
export function findVersion(program: string): string | null {
  const { status, stdout } = spawnSync(program, ["--version"], { encoding: "utf8" });
  return status === 0 ? (/\d+\.\d+[\w.]*/.exec(stdout)?.[0] ?? "") : null;
}

/** Runs a tool with `home` as its home directory, so that it reads none of the user's settings. */
export async function runPeer(
  program: string,
  words: readonly string[],
  home: string,
  environment = {},
): Promise<void> {
  const env = { ...process.env, HOME: home, ...environment };
  const { code, stdout, stderr } = await runProcess(program, words, { env, timeoutMs: 1_800_000 });
  expect(code, stdout.slice(-2000) + stderr.slice(-2000)).toBe(0);
}

/** OpenSSH's default key exchange costs several times the CPU of this one. */
export function sshOptions({ keyFile, knownHostsFile }, configuration = "none") {
  const options = { IdentityFile: keyFile, UserKnownHostsFile: knownHostsFile, KexAlgorithms: "curve25519-sha256" };
  return ["-F", configuration, ...Object.entries(options).flatMap(([name, value]) => ["-o", `${name}=${value}`])];
}

export function contentOf({ content, vars }) {
  return (
    content ??
    Object.entries(vars)
      .map(([name, value]) => `${name}=${value}\n`)
      .join("")
  );
}

export function attributesOf({ type, mode = type === "directory" ? "0755" : "0644", owner = "root", group = "root" }) {
  return { mode, owner, group };
}
