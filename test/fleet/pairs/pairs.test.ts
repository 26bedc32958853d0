import { appendFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { Judge } from "./judge.ts";
import { MeetingFleet } from "./meeting-fleet.ts";
import { allMeetings, sample, typePair } from "./meetings.ts";
import { Scenario } from "./scenario.ts";
import { loadShapes } from "./shapes.ts";

const { PAIRS_SEED: seed = "1", PAIRS_COUNT: count = "16", PAIRS_LOG: log } = process.env;
const shapes = loadShapes();
const meetings = allMeetings(shapes);
const chosen = sample(meetings, seed, count === "all" ? meetings.length : Number(count));

let host: MeetingFleet;

beforeAll(async () => {
  host = await MeetingFleet.start(`pairs-${seed}`);
}, 600_000);
afterAll(() => host?.fleet.stop());

it("every two resource types meet in at least one way", () => {
  const all = new Set(shapes.flatMap((one) => shapes.map((other) => typePair(one, other))));
  expect(new Set(meetings.map(({ first, second }) => typePair(first, second)))).toEqual(all);
});

it("every resource type is in the sample", () => {
  const types = chosen.flatMap(({ first, second }) => [first.type, second.type]);
  expect(new Set(types)).toEqual(new Set(shapes.map(({ type }) => type)));
});

it.each(chosen.map((meeting, number) => [meeting.title, meeting, number] as const))(
  `the laws hold for seed ${seed}: %s`,
  async (title, meeting, number) => {
    const scenario = new Scenario(meeting, number, seed, host);
    onTestFinished(() => scenario.cleanUp(), 120_000);
    const { kind, detail } = await new Judge(scenario, host).play();
    if (log !== undefined) appendFileSync(log, `${kind}\t${title}\t${detail}\n`);
    // Two types that share only a service have no conflict, so only a removal that would lose data may end early.
    if (meeting.sharesService && kind !== "completed") expect(detail).toMatch(/^\{[^}]*"removed"/);
  },
  300_000,
);
