import { expect, it } from "vitest";
import { isDeep, SEARCH_SEED } from "../../tiers.ts";
import { People } from "./people.ts";

const FIRST = Number(process.env.BAD_DAY_SEED ?? SEARCH_SEED);
const COUNT = Number(process.env.BAD_DAYS ?? (isDeep ? 100 : 8));
/** These seeds have found a fault, so they always run. */
const REGRESSIONS = [44, 55, 68, 76, 20_821_038, 20_823_054, 20_823_055];

async function play(people: People, judge = () => {}): Promise<People> {
  try {
    await people.play();
    judge();
  } catch (error) {
    error.message += `\n\n${people.story.join("\n")}`;
    throw error;
  }
  return people;
}

it.each([...new Set([...Array.from({ length: COUNT }, (_, index) => FIRST + index), ...REGRESSIONS])])(
  "bad day %i ends green, no rolled-back version returns, and unrelated events change no outcome",
  async (seed) => {
    const { lines } = (await play(new People(seed))).outcomes;
    const disturbed = new People(seed, true);
    await play(disturbed, () => {
      const index = lines.findIndex((line, place) => line !== disturbed.outcomes.lines[place]);
      expect(disturbed.outcomes.lines[index], `Independence, at outcome ${index}`).toBe(lines[index]);
    });
  },
  1_200_000,
);
