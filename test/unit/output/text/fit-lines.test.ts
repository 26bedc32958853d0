import * as fc from "fast-check";
import { expect, it } from "vitest";
import { fitLines } from "../../../../src/output/text/fit-lines.ts";

it("prose keeps its words, and fits every width", async () => {
  await fc.assert(
    fc.property(fc.lorem({ maxCount: 60 }), fc.integer({ min: 40, max: 120 }), (text, width) => {
      const lines = fitLines([`  rollcall will ${text}`], { width });
      expect(lines.map((line) => line.trim()).join(" ")).toBe(`rollcall will ${text}`);
      expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(width);
    }),
    { seed: 1, numRuns: 100 },
  );
});

it.each([
  ["next: %", 'git add . && git commit -m "one, two. Three; (four)" && git push && rollcall reconcile'],
  ["fix the file, push, and run %, or wait", "rollcall rollout retry role:a-very-long-name n1 n2 n3"],
  ["compare with its console, then: %; nothing has changed", `sed -i 's|${"A".repeat(60)}|B|' roster/known_hosts`],
  ["  \u001b[36m%   # once\u001b[39m", "rollcall vendor add https://example.org/a.git --into host-roles/a/files/a"],
  ["    %", "│ a line of a log that is much wider than this very narrow terminal"],
])("in %j, what someone would paste stays on one line", (text, whole) => {
  expect(fitLines([text.replace("%", whole)], { width: 40 }).some((line) => line.includes(whole))).toBe(true);
});

it("output to a pipe is not wrapped", () => {
  expect(fitLines(["word ".repeat(99)], {})).toHaveLength(1);
});
