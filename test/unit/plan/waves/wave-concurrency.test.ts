import { expect, it } from "vitest";
import { waveConcurrency } from "../../../../src/plan/waves/wave-concurrency.ts";

it.each([
  [3, 1],
  [7, 1],
  [8, 2],
  [10, 3],
  [50, 13],
])("of %d nodes in a class, %d restart at once", (count, expected) => {
  const targets = Array.from({ length: count }, (_, index) => ({ node: `n${index}`, class: "web" }));
  const turns = waveConcurrency([{ targets, pace: { interrupts: true, parallel: 50 } }], 50, () => true);
  expect(turns.max(turns.groupOf(targets[0]))).toBe(expected);
});
