import { expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { People } from "./people.ts";

const FIRST = Number(process.env.BAD_DAY_SEED ?? 1);
const COUNT = Number(process.env.BAD_DAYS ?? (isDeep ? 100 : 3));

it.each(Array.from({ length: COUNT }, (_, index) => FIRST + index))(
  "bad day %i has the same outcomes with a referenced stack as with a copy",
  async (seed) => {
    const copied = new People(seed);
    await copied.play();
    const referenced = new People(seed);
    await referenced.play({ isReferenced: true });

    const expected = copied.outcomes.lines.map((line) => line.replaceAll("host-roles/web/files/shop/", "stacks/shop/"));
    expect(referenced.outcomes.lines, referenced.story.join("\n")).toEqual(expected);
  },
  1_200_000,
);
