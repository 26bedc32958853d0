import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";

const DIST = fileURLToPath(new URL("../../../dist/", import.meta.url));
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "rollcall-compiled-"));
  mkdirSync(join(directory, "tmp"));
  copyFileSync(`${DIST}main.js`, join(directory, "main.mjs"));
  copyFileSync(`${DIST}program.cjs`, join(directory, "program.cjs"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function rollcall(...words: string[]): string {
  const env = { PATH: process.env.PATH, TMPDIR: join(directory, "tmp") };
  return spawnSync(process.execPath, [join(directory, "main.mjs"), ...words], { env, encoding: "utf8" }).output.join(
    "",
  );
}

test("compiled code is cached beside the program, where only its owner can write it", () => {
  rollcall("--help");

  const entries = readdirSync(join(directory, "compile-cache"), { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  expect(files.map((file) => statSync(file).mode & 0o022)).toEqual([0]);
  expect(readdirSync(join(directory, "tmp"))).toEqual([]);
});

test("the cache of a different build of equal size is not reused", () => {
  expect(rollcall("node")).toContain("a command is missing");

  const program = join(directory, "program.cjs");
  writeFileSync(program, readFileSync(program, "utf8").replace("a command is missing", "a command is lacking"));
  expect(rollcall("node")).toContain("a command is lacking");
});

test("a command adds its functions to the cache once", () => {
  const cache = join(directory, "compile-cache", "program");
  rollcall("--help");
  const sizeAfterHelp = statSync(cache).size;
  rollcall("explain", "usage");
  expect(statSync(cache).size).toBeGreaterThan(sizeAfterHelp);

  // No run takes twice as long as these.
  const stored = readFileSync(cache, "latin1").replace(/^(.*"runs":)(.*)/, (_, start, runs) =>
    start.concat(runs.replace(/:\d+/g, ":1e12")),
  );
  writeFileSync(cache, stored, "latin1");
  rollcall("explain", "usage");
  expect(readFileSync(cache, "latin1") === stored).toBe(true);
});

test("a damaged cache is replaced, and not run", () => {
  const cache = join(directory, "compile-cache", "program");
  rollcall("--help");
  const damaged = readFileSync(cache).fill(0xff, 4096);
  writeFileSync(cache, damaged);

  expect(rollcall("--help")).toMatch(/^Usage: rollcall/);
  expect(readFileSync(cache).equals(damaged)).toBe(false);
});

test("a command works if the cache cannot be created", () => {
  writeFileSync(join(directory, "compile-cache"), "");
  expect(rollcall("--help")).toMatch(/^Usage: rollcall/);
});
