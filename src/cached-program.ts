// build.mjs puts this module in place of `cli/program.ts` in the launcher. It runs the bundled program with V8's cached code.
// Node's own cache is written before any function has run, so every command would compile all that it calls again.
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { Script } from "node:vm";
// An old Node.js lacks `crc32`. A named import would fail before the launcher can say which version it needs.
import zlib from "node:zlib";

const { crc32 } = zlib;
const PROGRAM = join(import.meta.dirname, "program.cjs");
/** The cache is run as code, so it stays beside the program. Other users can write to the usual places, below /tmp. */
const CACHE = join(import.meta.dirname, "compile-cache", "program");

interface CodeCache {
  readonly code: Buffer;
  /** The CPU time of the run of each command that has added its functions, in microseconds. */
  readonly runs: Readonly<Record<string, number>>;
}

const source = readFileSync(PROGRAM);
const sourceChecksum = crc32(source);
const cache = readCache();
const script = new Script(`(function (module, require, __dirname) {${source}\n})`, {
  filename: PROGRAM,
  cachedData: cache?.code,
});

const program = { exports: {} as typeof import("./cli/program.ts") };
script.runInThisContext()(program, createRequire(PROGRAM), import.meta.dirname);
process.once("exit", extendCache);

export const { runProgram, printFailure } = program.exports;

/** Returns null if the cache is missing, damaged or from another build. V8 itself compares only the source's length. */
function readCache(): CodeCache | null {
  try {
    const stored = readFileSync(CACHE);
    const headerLength = stored.indexOf("\n");
    const { checksum, runs } = JSON.parse(stored.toString("utf8", 0, headerLength));
    const code = stored.subarray(headerLength + 1);
    return checksum === crc32(code, sourceChecksum) ? { code, runs } : null;
  } catch {
    return null;
  }
}

/** Stores the functions of a command's first run, and of one that does far more, as when the first had nothing to do. */
function extendCache(): void {
  const runs = cache === null || script.cachedDataRejected ? {} : cache.runs;
  const command = findCommandKey(process.argv.slice(2));
  const { user, system } = process.cpuUsage();
  if (user + system < 2 * (runs[command] ?? 0)) return;

  const staged = `${CACHE}.${process.pid}`;
  try {
    // This fails before the slow part if the installation is read-only.
    mkdirSync(dirname(CACHE), { recursive: true });
    writeFileSync(staged, "", { mode: 0o600 });
  } catch {
    return;
  }

  const code = script.createCachedData();
  const header = { checksum: crc32(code, sourceChecksum), runs: { ...runs, [command]: user + system } };
  try {
    writeFileSync(staged, Buffer.concat([Buffer.from(`${JSON.stringify(header)}\n`), code]));
    renameSync(staged, CACHE);
  } catch {
    rmSync(staged, { force: true });
  }
}

/** The key is a short hash, because a mistyped command could be a secret. */
function findCommandKey(words: readonly string[]): number {
  const command = words.find((word, index) => !word.startsWith("-") && words[index - 1] !== "-C");
  return crc32(command ?? "") % 4096;
}
