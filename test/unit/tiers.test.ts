import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { expect, it } from "vitest";
import { RELEASE_COMMITS } from "../compatibility/releases/fixture.ts";
import { isBelow, isDeep, listTestFiles, PATHS, SUITES, sampled, tierOf } from "../tiers.ts";

const files = listTestFiles();

it("every test file is in a suite, so that its tier runs it", () => {
  expect(files.filter((file) => !SUITES.some((suite) => file.startsWith(`${suite}/`)))).toEqual([]);
});

it("every path in the table of tiers is listed once, and matches a test file", () => {
  const paths = Object.values(PATHS).flat();
  expect(paths.filter((path, index) => paths.indexOf(path) !== index)).toEqual([]);
  expect(paths.filter((path) => !files.some((file) => isBelow(file, path)))).toEqual([]);
});

it("the subject decides a file's tier, and the planner and the judge are quick", () => {
  expect(tierOf("unit/plan/fleet/planner-runs.test.ts")).toBe("quick");
  expect(tierOf("unit/features/rollback/record-rules.test.ts")).toBe("quick");
  expect(tierOf("unit/engine/run/new.test.ts")).toBe("ci");
  expect(tierOf("unit/new.test.ts")).toBe("quick");
  expect(tierOf("integration/new.test.ts")).toBe("ci");
});

it("CI keeps a test file of every directory that has a deep one", () => {
  const inCi = new Set(files.filter((file) => tierOf(file) !== "deep").map((file) => dirname(file)));
  expect(files.filter((file) => !inCi.has(dirname(file)))).toEqual([]);
});

it("claims.md covers the README and the first ten pages, with files that CI runs", () => {
  const claims = readFileSync("test/claims.md", "utf8");
  const pages = [...readFileSync("docs/README.md", "utf8").matchAll(/^\| \d+\. \[.*?\]\((.*?)\)/gm)];
  expect([...claims.matchAll(/^\| \[.*?\]\(\.\.\/(.*?)\)/gm)].map(([, page]) => page)).toEqual([
    "README.md",
    ...pages.map(([, page]) => `docs/${page}`),
  ]);
  const [, ...rows] = claims.split("\n").filter((line) => line.startsWith("| "));
  const named = rows
    .flatMap((row) => row.split("|")[3].split(","))
    .map((name) => `${name.trim().slice(1, -1)}.test.ts`);
  expect(named.filter((file) => !files.includes(file) || tierOf(file) === "deep")).toEqual([]);
});

it("CI upgrades real nodes from the newest release, and from no other", () => {
  const inCi = Object.keys(RELEASE_COMMITS).filter((version) =>
    files.some((file) => file.endsWith(`full-fleet-releases/${version}.test.ts`) && tierOf(file) === "ci"),
  );
  expect(inCi).toEqual(Object.keys(RELEASE_COMMITS).slice(-1));
});

it("no test of compatibility that needs no nodes is left to the deep tier", () => {
  const compatibility = files.filter((file) => file.includes("compatibility/"));
  expect(compatibility.length).toBeGreaterThan(0);
  const isSampled = (file) => readFileSync(`test/${file}`, "utf8").includes("/tiers.ts");
  expect(compatibility.filter((file) => tierOf(file) === "deep" || isSampled(file))).toEqual([]);
});

it("a sample has every case only in the deep tier, and is never empty", () => {
  expect(sampled([1, 2, 3], (one) => one === 2)).toEqual(isDeep ? [1, 2, 3] : [2]);
  expect(() => sampled([1, 2, 3], () => false)).toThrow("the sample is empty");
});
