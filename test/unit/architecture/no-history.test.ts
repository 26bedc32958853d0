import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

/** The one place that knows what earlier releases have written. */
const MIGRATION = "features/migration/";

const HISTORY = [
  // A number such as 0.7.0, but not the end of an address.
  /(?<![\w.])v?0\.[1-9]\d?\.0(?!\w|\.\d)/,
  /\b(?:before|since|until|up to|releases?|versions?) 0\.(?:[1-9]|10)(?!\.?\d)/i,
  /\bformats? [1-7](?!\.?\d)/i,
  /\b(?:older|earlier|previous|former) (?:rollcall|(?:version|release|build)s? of rollcall)\b/i,
];

/** A comment may wrap anywhere. */
function findHistory(text: string): string[] {
  const unwrapped = text.replace(/\n\s*(?:\*|\/\/|#) ?/g, " ");
  return HISTORY.flatMap((pattern) => pattern.exec(unwrapped)?.[0] ?? []);
}

const core = readdirSync("src", { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map(({ parentPath, name }) => `${parentPath}/${name}`.replaceAll("\\", "/").slice("src/".length))
  .filter((path) => !path.startsWith(MIGRATION))
  .map((path) => ({ path, found: findHistory(readFileSync(`src/${path}`, "utf8")) }));

it("the core names no earlier release or format", () => {
  expect(core.length).toBeGreaterThan(1000);
  expect(core.flatMap(({ path, found }) => found.map((words) => `${path}: ${words}`))).toEqual([]);
});

it.each([
  ["// Version 0.7.0 noted this.", true],
  ["/** Records of 0.10.0. */", true],
  ["# as releases before 0.2 did", true],
  ["/**\n * It is absent in format\n * 5.\n */", true],
  ['const hint = "An earlier version of rollcall used this key";', true],
  ["// It restores the earlier version of the role.", false],
  ['const network = "10.0.1.0/24, 0.0.0.0 and 0.1.0.7";', false],
  ["// It is not in vault format 1.1.", false],
  ["# Since 0.18, restic prints it.", false],
  ["const threshold = 0.2;", false],
])("%j names history: %s", (text, expected) => {
  expect(findHistory(text).length > 0).toBe(expected);
});
