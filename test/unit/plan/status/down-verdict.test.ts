import { describe, expect, it } from "vitest";
import type { Heartbeat } from "../../../../src/model/observed/node-record.ts";
import { downStatus } from "../../../../src/plan/status/down-verdict.ts";
import { heartbeat } from "../../../support/plan/recorded.ts";

const NOW = new Date("2026-11-30T10:00:00Z");
const asked = (at: string, passed: boolean): Partial<Heartbeat> => ({
  observed_at: null,
  recheck: { at, passed, message: "" },
});

describe("the status of a node that is marked down", () => {
  it.each<[string, { since: string; recheck?: string }, Partial<Heartbeat> | null, string]>([
    ["of today", { since: "2026-11-30T09:00:00Z" }, null, "down until 2026-12-30T09:00:00.000Z"],
    ["a second before its 30 days end", { since: "2026-10-31T10:00:01Z" }, null, "down until 2026-11-30T10:00:01.000Z"],
    // rollout-model/6.down-expires
    ["when its 30 days end", { since: "2026-10-31T10:00:00Z" }, null, "expired until 2026-11-30T10:00:00.000Z"],
    ["with an offset", { since: "2026-10-31T12:00:01+02:00" }, null, "down until 2026-11-30T10:00:01.000Z"],
    ["that is a date", { since: "2026-11-29" }, null, "down until 2026-12-29T00:00:00.000Z"],
    ["of tomorrow, where it has begun already", { since: "2026-12-01" }, null, "down until 2026-12-31T00:00:00.000Z"],
    ["of next year", { since: "2027-11-29" }, null, "expired until null"],
    ["that nobody can date", { since: "last week" }, null, "expired until null"],
    [
      "whose recheck passed since",
      { since: "2026-11-29T00:00:00Z" },
      asked("2026-11-29T08:00:00Z", true),
      "recovered until 2026-12-29T00:00:00.000Z",
    ],
    [
      "whose recheck passed before",
      { since: "2026-11-29T00:00:00Z" },
      asked("2026-11-28T08:00:00Z", true),
      "down until 2026-12-29T00:00:00.000Z",
    ],
    [
      "whose recheck failed since",
      { since: "2026-11-29T00:00:00Z" },
      asked("2026-11-29T08:00:00Z", false),
      "down until 2026-12-29T00:00:00.000Z",
    ],
    [
      "of a day on which its recheck passed, perhaps before",
      { since: "2026-11-29" },
      asked("2026-11-29T08:00:00Z", true),
      "down until 2026-12-29T00:00:00.000Z",
    ],
    [
      "of a day after which its recheck passed",
      { since: "2026-11-29" },
      asked("2026-11-30T08:00:00Z", true),
      "recovered until 2026-12-29T00:00:00.000Z",
    ],
    [
      "of a node that was read since",
      { since: "2026-11-30T08:00:00Z" },
      {},
      "recovered until 2026-12-30T08:00:00.000Z",
    ],
    [
      "of a node that was read since and has fallen silent again",
      { since: "2026-11-30T08:00:00Z" },
      { failing_since: "2026-11-30T09:30:00Z" },
      "down until 2026-12-30T08:00:00.000Z",
    ],
    [
      "that asks for more than to be reached",
      { since: "2026-11-30T08:00:00Z", recheck: "tcp:443" },
      {},
      "down until 2026-12-30T08:00:00.000Z",
    ],
  ])("is down, expired or recovered as expected for an entry %s", (_what, verdict, beat, expected) => {
    const down = { reason: "psu dead", recheck: "reachable", by: "octocat", ...verdict };
    const standing = downStatus(down, beat === null ? undefined : heartbeat(beat), NOW);
    expect("until" in standing ? `${standing.standing} until ${standing.until}` : standing.standing).toBe(expected);
  });

  it("is none when the node has no down entry", () => {
    expect(downStatus(null, heartbeat(), NOW)).toEqual({ standing: "none" });
  });
});
