import { expect, it } from "vitest";
import { inParallelByGroup } from "../../../src/kit/in-parallel-by-group.ts";

const turn = () => new Promise((resolve) => setImmediate(resolve));

/** Returns the items in progress at the moment when each item starts. */
async function together(items: readonly string[], limit: number, most: Readonly<Record<string, number>>) {
  const atWork = new Set<string>();
  const seen: string[] = [];
  const turns = { limit, groupOf: (item: string) => item.charAt(0), max: (group: string) => most[group] ?? 99 };
  await inParallelByGroup(items, turns, async (item) => {
    atWork.add(item);
    seen.push([...atWork].join(" "));
    await turn();
    atWork.delete(item);
  });
  return seen;
}

it.each<[string, number, Readonly<Record<string, number>>, readonly string[]]>([
  ["as many as the limit", 2, {}, ["a1", "a1 a2", "a2 a3", "a3 b1"]],
  ["no more of a group than it may have, others meanwhile", 9, { a: 1 }, ["a1", "a1 b1", "b1 a2", "a3"]],
  ["one of a group that may have none", 1, { a: 0, b: 0 }, ["a1", "a2", "a3", "b1"]],
])("inTurns limits concurrency by running %s", async (_what, limit, most, expected) => {
  const seen = await together(["a1", "a2", "a3", "b1"], limit, most);
  expect(seen).toEqual(expected);
});
