import { appendFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { isDeep, SEARCH_SEED } from "../../tiers.ts";
import type { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { Judge } from "./judge.ts";
import { MeetingFleet } from "./meeting-fleet.ts";
import type { Meeting } from "./meetings.ts";
import { Scenario } from "./scenario.ts";

export const { PAIRS_SEED: seed = String(SEARCH_SEED), PAIRS_COUNT: count = isDeep ? "60" : undefined } = process.env;
const { PAIRS_LOG: log, PAIRS_PART = "1/1" } = process.env;
const [part, parts] = PAIRS_PART.split("/").map(Number);
/** Tells apart the fleets of runs that are started together. */
export const runName = `${seed}-${part}`;

export function needsEngine({ first, second }: Meeting): boolean {
  return first.needsEngine === "true" || second.needsEngine === "true";
}

/** Plays these meetings on the one node of the fleet that `start` boots. */
export function describeMeetings(chosen: readonly Meeting[], start: () => Promise<ParcelFleet>): void {
  let host: MeetingFleet;

  beforeAll(async () => {
    host = await MeetingFleet.on(await start());
  });
  afterAll(() => host?.fleet.stop());

  const numbered = chosen.map((meeting, number) => [meeting.title, meeting, number] as const);
  it.each(numbered.filter((_one, number) => number % parts === part - 1))(
    `the laws hold for seed ${seed}: %s`,
    async (title, meeting, number) => {
      const scenario = new Scenario(meeting, number, seed, host);
      onTestFinished(() => scenario.cleanUp(), 120_000);
      const { kind, detail } = await new Judge(scenario, host).play();
      if (log !== undefined) appendFileSync(log, `${kind}\t${title}\t${detail}\n`);
      // Two types that share only a service have no conflict, so only a removal that would lose data may end early.
      if (meeting.sharesService && kind !== "completed") expect(detail).toMatch(/^\{[^}]*"removed"/);
    },
  );
}
