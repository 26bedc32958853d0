import { execFileSync } from "node:child_process";
import { quote } from "../../../src/shell/text.ts";

/**
 * Hides the git configuration and name of the user who runs the tests, as on a CI runner. vitest.config.ts sets the
 * system configuration.
 */
export const BARE_ENVIRONMENT = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null" };

export function gitIn(directory: string, ...words: string[]): string {
  return run(directory, "git", words);
}

/**
 * Runs git commands in sequence and returns their output. One shell starts them all, because spawning from the large
 * test process takes longer than the git commands themselves.
 */
export function gitEach(directory: string, ...commands: readonly (readonly string[])[]): string {
  return run(directory, "/bin/sh", ["-ec", commands.map((words) => `git ${words.map(quote).join(" ")}`).join("\n")]);
}

function run(directory: string, program: string, words: readonly string[]): string {
  const options = { cwd: directory, env: BARE_ENVIRONMENT, stdio: "pipe", maxBuffer: 256 * 1024 * 1024 } as const;
  return execFileSync(program, words, { ...options, encoding: "utf8" }).trim();
}
