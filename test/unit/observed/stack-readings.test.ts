import { expect, it } from "vitest";
import { stackReadingWrites } from "../../../src/observed/stack-readings.ts";

const at = (hour: number) => ({ read_at: `2026-11-30T${hour}:00:00.000Z`, services: [] });

it.each([
  ["an earlier one", JSON.stringify({ v: 8, nodes: { n1: at(10), removed: at(10) } }), 11],
  ["a later one", JSON.stringify({ v: 8, nodes: { n1: at(12) } }), 12],
  ["one from the future", JSON.stringify({ v: 8, nodes: { n1: at(23) } }), 11],
  ["a damaged file", "{", 11],
])("a reading is merged with %s", (_what, stored, hour) => {
  const live = { paths: ["stacks.json"], read: () => stored };
  const writes = stackReadingWrites(live, new Map([["n1", at(11)]]), new Set(["n1"]), new Date(at(13).read_at));
  expect(JSON.parse(writes.get("stacks.json"))).toEqual({ v: 8, nodes: { n1: at(hour) } });
});
