import { execFileSync } from "node:child_process";
import { quote } from "../../../src/shell/text.ts";

/** Nothing of the person who runs the tests: no configuration, and no name, as on a runner. vitest.config.ts sets the machine's. */
export const BARE_ENVIRONMENT = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null" };

export function gitIn(directory: string, ...words: string[]): string {
  return run(directory, "git", words);
}

/**
 * Commands of git one after the other, and what they print. A shell starts them: the process of a test is so large that to start a program from it
 * takes longer than what git has to do.
 */
export function gitEach(directory: string, ...commands: readonly (readonly string[])[]): string {
  return run(directory, "/bin/sh", ["-ec", commands.map((words) => `git ${words.map(quote).join(" ")}`).join("\n")]);
}

function run(directory: string, program: string, words: readonly string[]): string {
  const options = { cwd: directory, env: BARE_ENVIRONMENT, stdio: "pipe", maxBuffer: 256 * 1024 * 1024 } as const;
  return execFileSync(program, words, { ...options, encoding: "utf8" }).trim();
}
