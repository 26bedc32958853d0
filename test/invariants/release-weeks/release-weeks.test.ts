import { expect, it } from "vitest";
import { isDeep, SEARCH_SEED } from "../../tiers.ts";
import { Week } from "./week.ts";

const COUNT = Number(process.env.RELEASE_WEEKS ?? (isDeep ? 500 : 0));
/**
 * With the two stories, these break every law in 0.8.0. In week 269, a repeated revert leaves an empty commit. In week
 * 491, main moves just before a plan fails. In week 20821397, a revert ends the conflict of a pull request. In week
 * 20823053, a rebuild of the same code is rolled back. In week 20823332, a job meets the hold of a run in progress.
 */
const SAMPLE = [1, 6, 22, 32, 44, 269, 491, 20821397, 20823053, 20823332];
const SEEDS = COUNT === 0 ? SAMPLE : Array.from({ length: COUNT }, (_, index) => SEARCH_SEED + index);

it.each(SEEDS)("the laws of releases hold in week %i", async (seed) => {
  const week = new Week(seed);
  await week.play();
  expect(Object.fromEntries(week.laws.broken), week.log.join("\n")).toEqual({});
});

it.each([
  ["TAG 3, WEB 1, review, TAG 2", { TAG: 3, WEB: 1 }],
  ["TAG 1, rollback, revert, WEB 2, review, TAG 3", { TAG: 0, WEB: 2 }],
])("the laws of releases hold in the story %s", async (story, deployed) => {
  const week = new Week(0);
  await week.playStory(story.split(", "));
  expect(Object.fromEntries(week.laws.broken), week.log.join("\n")).toEqual({});
  expect(week.laws.roles.staging.deployed).toEqual(deployed);
});
