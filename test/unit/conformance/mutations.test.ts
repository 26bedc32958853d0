import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { isCoreFault, readFaults, readRuleMutations } from "../../conformance/mutations/mutations.ts";
import { readResults } from "../../conformance/mutations/results.ts";
import { divideFiles } from "../../runner/parts.ts";
import { listTestFiles, tierOf } from "../../tiers.ts";

it("the text that each recorded mutation replaces occurs exactly once in the source", () => {
  const stale = [...readRuleMutations(), ...readFaults()].filter(
    ({ file, find }) => readFileSync(file, "utf8").split(find).length !== 2,
  );
  expect(stale, "update `find` in test/conformance/mutations").toEqual([]);
});

it("every recorded result of a fault belongs to a fault that still exists", () => {
  const ids = readFaults().map(({ name }) => `faults/${name}`);
  expect(Object.keys(readResults()).filter((id) => id.startsWith("faults/") && !ids.includes(id))).toEqual([]);
});

it("each fault of the core names a file that every run of CI has, and is recorded as caught", () => {
  const files = listTestFiles();
  const quick = files.filter((file) => tierOf(file) === "quick");
  const always = new Set([...quick, ...divideFiles(files).core].map((file) => `test/${file}`));
  const faults = readFaults().filter(isCoreFault);
  const results = readResults();

  expect(faults).not.toEqual([]);
  expect(faults.filter((fault) => !("test" in fault && always.has(fault.test)))).toEqual([]);
  expect(faults.filter(({ name }) => results[`faults/${name}`]?.outcome !== "caught")).toEqual([]);
});
