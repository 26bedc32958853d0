import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { readFaults, readRuleMutations } from "../../conformance/mutations/mutations.ts";
import { readResults } from "../../conformance/mutations/results.ts";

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
