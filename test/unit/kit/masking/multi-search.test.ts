import * as fc from "fast-check";
import { expect, it } from "vitest";
import { multiSearch } from "../../../../src/kit/masking/multi-search.ts";
import { expectLinearGrowth } from "../../../support/linear-growth.ts";

it("multiSearch covers the same characters as searching for each pattern separately", async () => {
  const word = (size: number) => fc.string({ unit: fc.constantFrom("a", "b", "c"), minLength: 1, maxLength: size });
  await fc.assert(
    fc.property(fc.array(word(5), { maxLength: 6 }), word(60), (patterns, text) => {
      const expected = new Set<number>();
      for (const pattern of patterns) {
        for (let at = text.indexOf(pattern); at !== -1; at = text.indexOf(pattern, at + 1)) {
          for (let index = at; index < at + pattern.length; index++) expected.add(index);
        }
      }
      const covered = new Set<number>();
      for (const { start, end } of multiSearch(patterns)(text)) {
        expect(patterns).toContain(text.slice(start, end));
        for (let index = start; index < end; index++) covered.add(index);
      }
      expect([...covered].sort()).toEqual([...expected].sort());
    }),
    { numRuns: 500 },
  );
});

it("multiSearch takes linear time on a long text where the patterns almost match everywhere", () => {
  // The patterns grow with the text, so comparing them at each position would be quadratic.
  expectLinearGrowth(1_000_000, (size) => {
    const shortest = size / 500;
    const patterns = Array.from({ length: 50 }, (_, index) => `${"a".repeat(shortest + index)}b`);
    const text = `${"a".repeat(size)}b`;
    return () => expect(multiSearch(patterns)(text)).toEqual([{ start: size - shortest - 49, end: size + 1 }]);
  });
});
