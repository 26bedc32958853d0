// The reference team's quarter on real nodes. Each chapter continues where the one before has ended.
import { afterAll, beforeAll, it } from "vitest";
import { Quarter, readChapters } from "../../support/reference-team/quarter.ts";
import { RealSite } from "../../support/reference-team/real-site.ts";
import { sampled } from "../../tiers.ts";

const site = new RealSite();
const quarter = new Quarter(site);
const chapters = sampled(readChapters(), ({ isSampled }) => isSampled === true);
let hasFailed = false;

beforeAll(() => site.start());
afterAll(() => site.stop());

it.each(chapters.map((chapter) => [chapter.chapter, chapter]))("the team %s", async (_, chapter) => {
  if (hasFailed) throw new Error("an earlier chapter has failed");
  hasFailed = true;
  await quarter.play(chapter);
  hasFailed = false;
});
