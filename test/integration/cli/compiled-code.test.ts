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
  copyFileSync(`${DIST}program.mjs`, join(directory, "program.mjs"));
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

  const program = join(directory, "program.mjs");
  writeFileSync(program, readFileSync(program, "utf8").replace("a command is missing", "a command is lacking"));
  expect(rollcall("node")).toContain("a command is lacking");
});

test("a command works if the cache cannot be created", () => {
  writeFileSync(join(directory, "compile-cache"), "");
  expect(rollcall("--help")).toMatch(/^Usage: rollcall/);
});
