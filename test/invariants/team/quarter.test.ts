// The reference team's quarter in memory. Each chapter continues where the one before has ended.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { MemorySite } from "../../support/reference-team/memory-site.ts";
import { Quarter, readChapters } from "../../support/reference-team/quarter.ts";

const GOLDEN = join(import.meta.dirname, "../../golden/team");

const quarter = new Quarter(new MemorySite());
const written: string[] = [];

it.each(readChapters().map((chapter) => [chapter.chapter, chapter]))("the team %s", async (_, chapter) => {
  for (const [name, text] of await quarter.play(chapter)) {
    written.push(name);
    await expect.soft(text).toMatchFileSnapshot(join(GOLDEN, name));
  }
});

it("every golden file belongs to a step", () => {
  expect(readdirSync(GOLDEN).filter((name) => !written.includes(name))).toEqual([]);
});
