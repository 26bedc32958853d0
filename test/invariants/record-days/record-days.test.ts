// The law of the record: after each command, the release that rollcall reports is the one on the machine, or is marked as
// uncertain. No old code starts on converted data without a person's word, and that includes following the advice.

import { afterAll, describe, it, vi } from "vitest";
import { LEFT_DATA } from "../../../src/shell/compose/data/left-data.ts";
import { isDeep } from "../../tiers.ts";
import { randomNumbers } from "../laws/days.ts";
import { EVENTS, type History, RecordDays, STACK_EVENTS } from "./record-days.ts";
import { CONVERTERS, FLEETS, listStackData, STACKS } from "./shop.ts";

const probe = vi.spyOn(LEFT_DATA, "simulate").mockImplementation(listStackData);
afterAll(() => probe.mockRestore());

async function play(history: History): Promise<void> {
  const days = new RecordDays(history);
  await days.play().catch((error) => {
    error.message += `\n${JSON.stringify(history)}\n${days.story.join("\n")}`;
    throw error;
  });
}

function generateHistory(seed: number): History {
  const random = randomNumbers(seed * 7919);
  const pick = (items: readonly string[]): string => items[Math.floor(random() * items.length)];

  const common = ["good release", "unhealthy release", "unhealthy setting"];
  const events = Array.from({ length: 6 }, () => pick(random() < 0.3 ? common : Object.keys(EVENTS)));
  return [pick(Object.keys(FLEETS)), CONVERTERS[seed % CONVERTERS.length], ...events] as History;
}

describe.each(["command and directory", "job"])("with a %s, the law holds after", (converter) => {
  it.each([
    ["two failures in a row", "unhealthy release", "unhealthy setting"],
    ["a rollback to a release that has stayed", "unhealthy release", "failing new check"],
    ["two failures that wrote no record", "no record", "unhealthy release", "no record", "unhealthy setting"],
    ["a leftover undo script", "controller is killed", "good setting", "unhealthy release", "unhealthy setting"],
    ["a merge of the earlier code", "good release", "earlier code"],
    ["a merge of code that no run had applied", "release that waits", "good release", "earlier code"],
    ["a return across a rename", "good release", "renamed role", "earlier code"],
    ["two failures under a new name", "unhealthy setting", "renamed role", "unhealthy setting"],
    ["an unmerged release", "unmerged release", "good setting"],
    ["an unmerged release that passes a merge", "release that waits", "unmerged release", "good setting"],
    ["a rollback of a merged trial", "merged trial", "rollback", "accepted rollback"],
    ["a force-push", "good release", "force-push"],
    ["a force-push that drops a second attempt", "good release", "earlier code", "newest code", "force-push"],
    ["the restore of a release that has stayed", "unhealthy release", "restore"],
  ])("%s", (_name, ...events) => play(["one node", converter, ...events]));
});

it.each(Array.from({ length: isDeep ? 500 : 15 }, (_, index) => index + 1))("the law holds in history %i", (seed) =>
  play(generateHistory(seed)),
);

it("a restore offers no choice of images while its role is held", () =>
  play(["stages", "image", "unmerged release", "night", "restore"]));

it("no revert is advised for a role with data that its last stage has never verified", () =>
  play(["stages", "job", "renamed role", "unmerged release", "unhealthy release"]));

it.each([
  ["good release", "stop or start", "earlier code", "stop or start"],
  ["stop or start", "good release", "stop or start", "rollback", "rollback"],
  ["unhealthy release", "stop or start", "rollback", "restore"],
  ["script dies at step 1", "stop or start", "night", "script dies at step 2", "stop or start"],
])("the law holds for a stopped stack after %s, %s, %s and %s", (...events) => play(["one node", "image", ...events]));

function generateStackHistory(seed: number): History {
  const random = randomNumbers(seed * 104_729);
  const pick = (items: readonly string[]): string => items[Math.floor(random() * items.length)];

  const events = Array.from({ length: 5 }, () => pick(Object.keys(random() < 0.4 ? STACK_EVENTS : EVENTS)));
  return [pick(Object.keys(FLEETS)), STACKS[seed % STACKS.length], "good release", ...events] as History;
}

it.each(Array.from({ length: isDeep ? 60 : 10 }, (_, index) => index + 1))(
  "the law holds with renames and upgrades by hand in history %i",
  (seed) => play(generateStackHistory(seed)),
);

it("a stack keeps running if its role is renamed again after a rename that has failed", () =>
  play(["one node", "image", "unhealthy release", "renamed role", "renamed stack"]));
