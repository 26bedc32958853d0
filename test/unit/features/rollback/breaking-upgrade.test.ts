import { expect, it } from "vitest";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { BREAKING, UpgradeStory } from "../../../support/units/upgrade-story.ts";

const UNIT = "parcel:2.0.0";

it("the rollback of a breaking upgrade needs consent, and stops at the first node that fails", async () => {
  const story = await UpgradeStory.start(["n1", "n2", "n3", "n4"]);
  const { desk } = story;
  await story.apply("2.0.0", BREAKING);
  await desk.signal("approve-canary", UNIT);
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });

  const refused = await desk.rollBackParcel([UNIT]);
  expect([refused.exit, flat(refused.text)]).toEqual([
    2,
    expect.stringMatching(/Restore the snapshot.*--allow-irreversible/),
  ]);

  for (const name of desk.nodes.keys()) story.crashing.add(`${name} 1.0.0`);
  story.starts.length = 0;
  expect(await desk.rollBackParcel([UNIT], { allowsIrreversible: true })).toMatchObject({ exit: 0 });
  await desk.reconcile();
  await desk.reconcile();
  expect([...new Set(story.starts.map((start) => start.split(" ")[0]))]).toHaveLength(1);
  expect(await desk.status(UNIT)).toMatchObject({ exit: 1 });
});
