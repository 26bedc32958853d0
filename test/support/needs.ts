import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { beforeEach } from "vitest";

/** Something that a test needs from the machine, beyond Node.js, git and the OpenSSH client. */
interface Need {
  readonly what: string;
  readonly isMet: () => boolean;
}

const succeeds = (script: string): boolean => spawnSync("/bin/sh", ["-c", script], { stdio: "ignore" }).status === 0;

export const ROOT: Need = { what: "root", isMet: () => process.getuid?.() === 0 };

/** What the scripts for nodes expect. macOS has neither `flock` nor the GNU options. */
export const LINUX: Need = {
  what: "Linux with GNU coreutils and util-linux",
  isMet: () => process.platform === "linux" && succeeds("stat -c %a / && command -v flock"),
};

export function installed(program: string): Need {
  return { what: program, isMet: () => succeeds(`command -v ${program}`) };
}

export function existing(path: string): Need {
  return { what: path, isMet: () => existsSync(path) };
}

/**
 * Skips the tests of the current file or `describe`, with the reason, unless the machine has all of these. A skipped
 * test fails CI. `beforeAll` and `afterAll` still run, so the result says whether they have anything to do.
 */
export function needs(...wanted: readonly Need[]): boolean {
  const missing = wanted.filter(({ isMet }) => !isMet()).map(({ what }) => what);
  if (missing.length > 0) beforeEach(({ skip }) => skip(`needs ${missing.join(", ")}`));
  return missing.length === 0;
}
