import { describe, expect, it } from "vitest";
import { appendEvents } from "../../../src/observed/append-events.ts";
import { readSegments } from "../../../src/observed/read-segments.ts";
import type { ObservedFiles } from "../../../src/ports/observed-store.ts";
import { created, DIGEST, fail, UNIT, unplaced, wave } from "../../support/plan/rollout/rollout-log.ts";

const DIRECTORY = `rollouts/role/edge/${DIGEST.slice(0, 12)}`;
const files = (texts: Readonly<Record<string, string>>): ObservedFiles => ({
  commit: null,
  paths: Object.keys(texts).sort(),
  read: (path) => texts[path],
});
const append = (texts: Readonly<Record<string, string>>, run = "run-1", bodies = [wave(1)]) =>
  Object.fromEntries(appendEvents(files(texts), UNIT, DIGEST, run, bodies.map(unplaced))) as Record<string, string>;
const places = (text: string | undefined) =>
  [...(text ?? "").matchAll(/"seq":(\d+)/g)].map(([, place]) => Number(place));

describe("appendEvents", () => {
  it("numbers events from 1, and continues the sequence across all of a rollout's log files", () => {
    const first = append({}, "run-1", [created([["a"]]), wave(1)]);
    expect(places(first[`${DIRECTORY}/run-1.jsonl`])).toEqual([1, 2]);
    const second = append(first, "run-2");
    expect([Object.keys(second), places(second[`${DIRECTORY}/run-2.jsonl`])]).toEqual([
      [`${DIRECTORY}/run-2.jsonl`],
      [3],
    ]);
    const third = append({ ...first, ...second }, "run-1");
    expect(places(third[`${DIRECTORY}/run-1.jsonl`])).toEqual([1, 2, 4]);
    const log = [...readSegments(files({ ...first, ...second, ...third }), []).values()].flat();
    expect(log.map(({ seq }) => seq)).toEqual([1, 2, 3, 4]);
  });

  it("ignores sequence numbers in other rollouts and inside messages", () => {
    const other = { [`rollouts/role/edge/${"9".repeat(12)}/run-1.jsonl`]: '{"seq":40}\n' };
    expect(places(append(other)[`${DIRECTORY}/run-1.jsonl`])).toEqual([1]);
    const told = append({}, "run-1", [
      created([["a"]]),
      { ...fail("a"), message: '"seq":99' } as ReturnType<typeof fail>,
    ]);
    expect(places(append(told, "run-2")[`${DIRECTORY}/run-2.jsonl`])).toEqual([3]);
  });

  it("skips the numbers of unreadable lines, and starts a new line after a truncated one", () => {
    const newer = { [`${DIRECTORY}/run-1.jsonl`]: '{"event":"of-a-newer-version","seq":8}\n{"torn' };
    expect(append(newer)[`${DIRECTORY}/run-1.jsonl`]).toMatch(/\{"torn\n\{.*"seq":9/s);
    expect(places(append({ [`${DIRECTORY}/x.jsonl`]: "?\n?\n?\n" })[`${DIRECTORY}/run-1.jsonl`])).toEqual([4]);
  });

  it("writes nothing for an empty list of events", () => expect(append({}, "run-1", [])).toEqual({}));
});
