import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { typescriptArguments } from "../../../support/loader/typescript-process.ts";
import { V8_FLAGS } from "../../../support/v8-flags.ts";

/** Runs a script of this directory with nodes in memory, and returns what it wrote to DIRECTORY/results.json. */
export async function runScript(name: string, directory: string) {
  const script = typescriptArguments(new URL(name, import.meta.url));
  const replacing = ["--import", new URL("register.mjs", import.meta.url).href];
  const words = [...V8_FLAGS, ...script.slice(0, -1), ...replacing, ...script.slice(-1), directory];
  const env = { PATH: process.env.PATH, HOME: directory, ROLLCALL_TEST_TIER: process.env.ROLLCALL_TEST_TIER };
  await promisify(execFile)(process.execPath, words, { env });
  return JSON.parse(readFileSync(join(directory, "results.json"), "utf8"));
}
