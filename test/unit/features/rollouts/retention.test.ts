import { describe, expect, it } from "vitest";
import { expiredRollouts } from "../../../../src/features/rollouts/history/retention.ts";
import type { RolloutEvent, RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { digestOf } from "../../../support/plan/recorded.ts";
import { begin, created, fail, logOf, signal, succeed, wave } from "../../../support/plan/rollout/rollout-log.ts";

const BEFORE = new Date("2026-09-01T00:00:00Z");
const DONE: readonly RolloutEventBody[] = [wave(1), begin("a"), succeed("a"), { event: "completed" }];
const FAILED: readonly RolloutEventBody[] = [wave(1), begin("a"), fail("a")];
const SUPERSEDED: readonly RolloutEventBody[] = [...FAILED, { event: "superseded", by: "a fix" }];

/** Returns the log of a rollout whose digest repeats `figure`, and whose events all have the time `at`. */
function log(figure: string, at: string, bodies = DONE, more: { unit?: string; generation?: number } = {}) {
  const digest = digestOf(figure);
  const unit = more.unit ?? "agent:edge";
  const events = logOf([
    created([["a"]], { digest, generation: Number.parseInt(figure, 16), ...more, unit }),
    ...bodies,
  ]);
  return [`${unit}@${digest.slice(0, 12)}`, events.map((event) => ({ ...event, at }))] as const;
}

const logs = (...all: readonly (readonly [string, readonly RolloutEvent[]])[]) => new Map(all);
const OLD = "2026-08-01T00:00:00Z";
const id = (figure: string, unit = "agent:edge") => `${unit}@${digestOf(figure).slice(0, 12)}`;

describe("pruning old rollout logs", () => {
  it("drops old finished rollouts, but keeps a unit's newest one and its revert target", () => {
    expect(expiredRollouts(logs(log("1", OLD), log("2", OLD), log("3", OLD)), BEFORE)).toEqual([id("1")]);
  });

  it("keeps the ten releases of a role to which a rollback can return", () => {
    const all = [..."123456789abc"].map((figure) => log(figure, OLD, DONE, { unit: "role:web" }));
    expect(expiredRollouts(logs(...all), BEFORE)).toEqual([id("1", "role:web"), id("2", "role:web")]);
  });

  it("treats each unit separately", () => {
    const other = { unit: "agent:web" };
    const all = logs(log("1", OLD), log("2", OLD, DONE, other), log("3", OLD, DONE, other), log("4", OLD, DONE, other));
    expect(expiredRollouts(all, BEFORE)).toEqual([id("2", "agent:web")]);
  });

  it("keeps a rollout until exactly the cutoff, in any time zone", () => {
    const newer = ["4", "5"].map((figure) => log(figure, "2026-10-01T00:00:00Z"));
    const at = (moment: string) => expiredRollouts(logs(log("1", moment), ...newer), BEFORE);
    expect(at("2026-09-01T00:00:00Z")).toEqual([]);
    expect(at("2026-08-31T23:59:59.999Z")).toEqual([id("1")]);
    expect(at("2026-09-01T01:59:00+02:00")).toEqual([id("1")]);
    expect(at("2026-08-31T22:00:00-02:00")).toEqual([]);
  });

  it("keeps a rollout with any recent event, even if its last event has an older timestamp", () => {
    const [name, events] = log("1", OLD);
    const young = events.map((event, index) => (index === 1 ? { ...event, at: "2026-10-01T00:00:00Z" } : event));
    const newer = ["4", "5"].map((figure) => log(figure, "2026-10-02T00:00:00Z"));
    expect(expiredRollouts(logs([name, young], ...newer), BEFORE)).toEqual([]);
    expect(expiredRollouts(logs([name, events], ...newer), BEFORE)).toEqual([id("1")]);
  });

  it.each<[string, readonly RolloutEventBody[]]>([
    ["never began", []],
    ["runs", [wave(1), begin("a")]],
    ["has failed", FAILED],
  ])("keeps an unfinished rollout that %s", (_what, bodies) => {
    expect(expiredRollouts(logs(log("1", OLD, bodies), log("4", OLD), log("5", OLD)), BEFORE)).toEqual([]);
  });

  it("drops superseded rollouts, but keeps the last completed one before the newest", () => {
    const all = logs(log("1", OLD), log("2", OLD, SUPERSEDED), log("3", OLD, SUPERSEDED), log("4", OLD));
    expect(expiredRollouts(all, BEFORE)).toEqual([id("2"), id("3")]);
  });

  it("picks the newest rollouts by generation, not by the time of their last event", () => {
    const canceled = [wave(1), signal("cancel")];
    const all = logs(log("1", OLD), log("2", "2026-08-20T00:00:00Z", canceled), log("3", OLD), log("4", OLD));
    expect(expiredRollouts(all, BEFORE)).toEqual([id("1")]);
    const more = logs(...all, log("5", OLD));
    expect(expiredRollouts(more, BEFORE)).toEqual([id("1"), id("3")]);
  });

  it("keeps a log that has no created event", () => {
    const [name, events] = log("1", OLD);
    expect(expiredRollouts(logs([name, events.slice(1)], log("4", OLD), log("5", OLD)), BEFORE)).toEqual([]);
  });
});
