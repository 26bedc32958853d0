import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

interface Options {
  readonly environment?: NodeJS.ProcessEnv;
  readonly flags?: readonly string[];
  /** The demo gets SIGINT once it has printed this. */
  readonly interruptAt?: string;
}

/** Runs the built demo with piped output. `leftovers` lists what remained in its temporary directory. */
export async function playDemo({ environment, flags = [], interruptAt }: Options = {}) {
  const temporary = mkdtempSync(join(tmpdir(), "rollcall-demo-test-"));
  const env = { ...process.env, TMPDIR: temporary, NO_COLOR: "1", FORCE_COLOR: undefined, ...environment };
  const child = spawn(process.execPath, ["dist/demo.js", ...flags], { cwd: ROOT, env });
  const output = { stdout: "", stderr: "" };
  child.stderr.on("data", (piece) => (output.stderr += piece));
  child.stdout.on("data", (piece) => {
    output.stdout += piece;
    if (interruptAt !== undefined && output.stdout.includes(interruptAt)) child.kill("SIGINT");
  });
  const exitCode = await new Promise((resolve) => child.on("close", resolve));
  const leftovers = readdirSync(temporary);
  rmSync(temporary, { recursive: true });
  return { exitCode, leftovers, ...output };
}
