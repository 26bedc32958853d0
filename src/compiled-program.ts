import { closeSync, openSync, readFileSync, renameSync, rmSync, writeSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { Script } from "node:vm";

/** One function expression, `(exports, require, module, __filename, __dirname) => …`, as build.mjs writes it. */
type Wrapped = (
  exports: object,
  require: NodeJS.Require,
  module: { exports: object },
  file: string,
  directory: string,
) => void;

/** Digest of program.cjs, put in by build.mjs. */
declare const __ROLLCALL_PROGRAM__: string;

/** Before what V8 compiled stands how much was compiled when it was kept, Node's own code included, as a number of so many bytes. */
const BYTES = 8;

/** In `dist/main.js` this file stands for cli/program.ts, which is compiled on its own (build.mjs). */
const program = compiled(join(import.meta.dirname, "program.cjs")) as typeof import("./cli/program.ts");
export const { printFailure, runProgram } = program;

/**
 * Runs a CommonJS module with what V8 compiled of it before: most of a short verb's time would go into reading its own code. That lies beside
 * the module, for each version of Node; where it cannot be written everything works, and takes longer. V8 takes what it compiled of another
 * program for that of this one if both have the same length, so that the name says of which it is.
 */
function compiled(file: string): object {
  const cache = `${file}.${__ROLLCALL_PROGRAM__}.${process.version}.cache`;
  const kept = readIfThere(cache);
  const cachedData = kept?.subarray(BYTES) ?? null;
  const options = { filename: file };
  // esbuild writes ASCII only, and a string of one byte a character is read and compiled faster.
  const script = new Script(readFileSync(file, "latin1"), cachedData === null ? options : { ...options, cachedData });
  const module = { exports: {} };
  (script.runInThisContext() as Wrapped)(module.exports, createRequire(file), module, file, dirname(file));
  const known = script.cachedDataRejected === false ? (kept?.readDoubleLE() ?? 0) : 0;
  // At the end it has the functions that were needed. A verb that needed many others keeps them for the next one.
  process.once("exit", () => {
    if (compiledBytes() > 1.1 * known) keep(cache, script);
  });
  return module.exports;
}

function compiledBytes(): number {
  // Not imported: `--version` does without.
  return process.getBuiltinModule("node:v8").getHeapCodeStatistics().bytecode_and_metadata_size;
}

function readIfThere(file: string): Buffer | null {
  try {
    return readFileSync(file);
  } catch {
    return null;
  }
}

function keep(cache: string, script: Script): void {
  const temporary = `${cache}.${process.pid}`;
  try {
    // It is run as the program is: nobody else may write it, whatever the umask says.
    const handle = openSync(temporary, "wx", 0o644);
    try {
      const compiled = Buffer.alloc(BYTES);
      compiled.writeDoubleLE(compiledBytes());
      writeSync(handle, Buffer.concat([compiled, script.createCachedData()]));
    } finally {
      closeSync(handle);
    }
    renameSync(temporary, cache);
  } catch {
    rmSync(temporary, { force: true });
  }
}
