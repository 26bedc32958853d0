import { expect, it } from "vitest";
import { readingLimits } from "../../../../src/adapters/ssh/reading-limits.ts";
import { NodeRepository } from "../../../../src/features/backups/node-repository.ts";

const TARGET = { name: "n1", stepTimeoutMs: 30_000, visitTimeoutMs: 120_000 };
const NOTHING = { checks: [], payloads: [] };

it.each([
  ["a minute", {}, 60_000],
  ["the time of its checks too", { checks: [{ timeoutSeconds: 20 }] }, 80_000],
  ["no longer than a visit for its checks", { checks: [{ timeoutSeconds: 500 }] }, 120_000],
  ["the whole visit for an upload", { payloads: [{}] }, 120_000],
])("a reading may take %s", (_title, queries, longestMs) => {
  expect(readingLimits({ ...NOTHING, ...queries }, TARGET)).toEqual({ idleTimeoutMs: 30_000, longestMs });
});

it("a backup repository may take longer than a step or a visit to answer", async () => {
  const limits = [];
  const observe = async (target, queries) => {
    limits.push(readingLimits(queries, target));
    throw new Error("the test ends here");
  };

  const repository = new NodeRepository(TARGET, { transport: { observe } });
  await expect(repository.listSnapshots("compose:shop")).rejects.toThrow("the test ends here");
  expect(limits).toEqual([{ idleTimeoutMs: 900_000, longestMs: 960_000 }]);
});
