import { expect, it } from "vitest";
import { startAuthority } from "../authority.ts";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { CONTRACT_PACKAGES } from "../resources/catalogue-contract.ts";
import { count, describeMeetings, needsEngine, runName, seed } from "./describe-meetings.ts";
import { allMeetings, sample, typePair } from "./meetings.ts";
import { loadShapes } from "./shapes.ts";

const shapes = loadShapes();
const meetings = allMeetings(shapes);
const own = meetings.filter((meeting) => !needsEngine(meeting));
const chosen = sample(own, seed, count === "all" ? own.length : Number(count ?? 16));

it("every two resource types meet in at least one way", () => {
  const all = new Set(shapes.flatMap((one) => shapes.map((other) => typePair(one, other))));
  expect(new Set(meetings.map(({ first, second }) => typePair(first, second)))).toEqual(all);
});

it("every resource type that needs no engine is in the sample", () => {
  const types = chosen.flatMap(({ first, second }) => [first.type, second.type]);
  expect(new Set(types)).toEqual(new Set(shapes.flatMap((shape) => (shape.needsEngine ? [] : shape.type))));
});

// Without a count, as in CI, only the first few are played.
describeMeetings(count === undefined ? chosen.slice(0, 3) : chosen, async () => {
  const fleet = await ParcelFleet.start(`pairs-${runName}`, 1, CONTRACT_PACKAGES);
  await startAuthority(fleet.canary, { validates: false });
  return fleet;
});
