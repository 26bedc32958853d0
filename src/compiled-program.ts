import { closeSync, openSync, readFileSync, renameSync, rmSync, writeSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { Script } from "node:vm";

/** The CommonJS wrapper function in which build.mjs encloses the program. */
type Wrapped = (
  exports: object,
  require: NodeJS.Require,
  module: { exports: object },
  file: string,
  directory: string,
) => void;

/** The digest of program.cjs, which build.mjs substitutes. */
declare const __ROLLCALL_PROGRAM__: string;

/** The size of the cache file's header, which records how much bytecode V8 had compiled when the cache was written. */
const BYTES = 8;

/** In `dist/main.js`, this module replaces cli/program.ts, which build.mjs bundles separately. */
const program = compiled(join(import.meta.dirname, "program.cjs")) as typeof import("./cli/program.ts");
export const { printFailure, runProgram } = program;

/**
 * Loads a CommonJS module with a V8 code cache, since compilation dominates short commands. The cache is optional. Its
 * name includes the program's digest, because V8 checks only the source's length.
 */
function compiled(file: string): object {
  const cache = `${file}.${__ROLLCALL_PROGRAM__}.${process.version}.cache`;
  const kept = readIfThere(cache);
  const cachedData = kept?.subarray(BYTES) ?? null;
  const options = { filename: file };
  // The build leaves only ASCII, and V8 reads and compiles one-byte strings faster.
  const script = new Script(readFileSync(file, "latin1"), cachedData === null ? options : { ...options, cachedData });
  const module = { exports: {} };
  (script.runInThisContext() as Wrapped)(module.exports, createRequire(file), module, file, dirname(file));

  const known = script.cachedDataRejected === false ? (kept?.readDoubleLE() ?? 0) : 0;
  // The cache is rewritten at exit if this command compiled over 10% more code than the cache covers.
  process.once("exit", () => {
    if (compiledBytes() > 1.1 * known) keep(cache, script);
  });
  return module.exports;
}

function compiledBytes(): number {
  // node:v8 is loaded on demand, so that `--version` does not pay for it.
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
    // The cache is executed as code, so other users must not be able to write it, whatever the umask.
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
