import { expect, it } from "vitest";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";
import { RELEASES } from "../../../compatibility/releases/fixture.ts";
import { readFacts, readSavedFacts } from "../../../compatibility/releases/stored-facts.ts";

// The first release must be migrated, which migrate.test.ts covers.
it.each(RELEASES.slice(1))("the state that release %s stored has the facts that it read itself", async (release) => {
  const { generation, facts } = readSavedFacts(release);
  const fleet = new ClonedFleet(release);
  expect(fleet.json("board")).toMatchObject({ generation, damaged: [] });
  expect(await readFacts((...words) => fleet.json(...words))).toMatchObject(facts);
});
