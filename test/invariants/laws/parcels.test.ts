import { expect, it } from "vitest";
import { sampled } from "../../tiers.ts";
import { type ParcelOperation, searchedParcels } from "./parcel-search.ts";
import { findingText } from "./search.ts";

const SEARCHES: [string, ParcelOperation[], number][] = [
  ["unprovable parcels", ["unprovable parcel", "approve", "off or on n2", "swap names"], 4],
  ["names and addresses", ["parcel for n1", "move n1 to new hardware", "swap names", "audit"], 4],
  ["missed upgrades", ["upgrade binary", "upgrade config", "upgrade both", "off or on n2"], 3],
  ["upgrades on new hardware", ["upgrade binary", "upgrade config", "move n1 to new hardware"], 4],
];

it.each(sampled(SEARCHES, ([name]) => name === "missed upgrades"))(
  "no sequence of parcel operations with %s breaks an invariant",
  async (_name, operations, depth) => {
    const { states, findings } = await searchedParcels(operations, depth);
    expect(findings.map(findingText)).toEqual([]);
    expect(states).toBeGreaterThan(40);
  },
);
