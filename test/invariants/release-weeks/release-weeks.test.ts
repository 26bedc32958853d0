import { expect, it } from "vitest";
import { isDeep, SEARCH_SEED } from "../../tiers.ts";
import { Week } from "./week.ts";

const COUNT = Number(process.env.RELEASE_WEEKS ?? (isDeep ? 500 : 0));
const SAMPLE = [1, 2];
const SEEDS = COUNT === 0 ? SAMPLE : Array.from({ length: COUNT }, (_, index) => SEARCH_SEED + index);

it.each(SEEDS)("the laws of releases hold in week %i", async (seed) => {
  const week = new Week(seed);
  await week.play();
  expect(Object.fromEntries(week.laws.broken), week.log.join("\n")).toEqual({});
});
