#!/usr/bin/env node
import nodeModule from "node:module";
import { join } from "node:path";

/** The package version, which build.mjs substitutes. */
declare const __ROLLCALL_VERSION__: string;

// Errors on stderr are ignored, so that a closed pipe, as in `rollcall apply 2>&1 | head`, cannot abort a run midway.
process.stderr.on("error", () => {});
let stdoutBroke = false;
process.stdout.on("error", () => {
  stdoutBroke = true;
});
process.on("uncaughtException", endWithoutTrace);

// The action runs on Node.js 24. An older version lacks functions that rollcall calls, and would fail in the middle of a run.
const isRuntimeTooOld = Number.parseInt(process.versions.node, 10) < 24;

if (process.argv.length === 3 && process.argv[2] === "--version") {
  console.log(__ROLLCALL_VERSION__);
} else if (isRuntimeTooOld) {
  printStartFailure(`rollcall cannot run on Node.js ${process.versions.node}`, "Install Node.js 26.");
  process.exitCode = 70;
} else {
  // The cache is run as code, so it stays beside the program. Other users can write to the default place, below /tmp.
  nodeModule.enableCompileCache(join(import.meta.dirname, "compile-cache"));
  const { runProgram } = await import("./cli/program.ts");
  await runProgram(process.argv, __ROLLCALL_VERSION__);
}

/** Reports an uncaught exception and exits with 70, because Node's default of 1 would be mistaken for drift. */
async function endWithoutTrace(error: unknown): Promise<void> {
  const { printFailure } = await import("./cli/program.ts").catch(unloadable);
  printFailure(error, process.argv.includes("--json") && !stdoutBroke);
  process.exit();
}

/** Reports that the program bundle is missing or incomplete, as during an installation. */
function unloadable(error: unknown): never {
  printStartFailure(`rollcall cannot be loaded: ${error}`, "Install it again: npm ci");
  process.exit(70);
}

/** Prints an error in the usual form, without the program, which cannot run. */
function printStartFailure(message: string, hint: string): void {
  const code = "internal-error";
  if (process.argv.includes("--json")) console.log(JSON.stringify({ ok: false, error: { code, message, hint } }));
  else console.error(`error ${code}: ${message}\n  ${hint}`);
}
