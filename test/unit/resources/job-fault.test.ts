import { expect, it } from "vitest";
import { UNKNOWN_UNIT } from "../../../src/model/node/node-facts.ts";
import { unitKey } from "../../../src/model/node/node-query.ts";
import { findJobFault } from "../../../src/resources/systemd-unit/job-fault.ts";
import { unitsQueryBlock } from "../../../src/shell/queries/units.ts";

const TIMER = { name: "dump.timer", user: null };
const CALENDAR = "SubState=waiting\nTimersCalendar={ OnCalendar=daily ; next_elapse=n/a }";
const AFTER_END = "SubState=running\nTimersMonotonic={ OnUnitInactiveUSec=1h ; next_elapse=0 }";
const ONCE = "SubState=running\nTimersMonotonic={ OnBootUSec=1min ; next_elapse=0 }";

const WAITS = { activeState: "activating", subState: "auto-restart" };
const RUNS = { activeState: "activating", subState: "start" };
const REMAINS = { activeState: "active", subState: "exited", remainAfterExit: true };
const DAEMON = { type: "simple", activeState: "active", subState: "running", restarts: 5 };

it.each([
  ["waits for its restart after a failure", CALENDAR, { ...WAITS, result: "exit-code" }, "service-failed"],
  ["runs again after a failure", CALENDAR, { ...RUNS, restarts: 7 }, "service-failed"],
  ["is no oneshot, and has just crashed again", CALENDAR, { ...DAEMON, activeForMs: 500 }, "service-failed"],
  ["has run for long since its restart", CALENDAR, { ...DAEMON, activeForMs: 3_600_000 }, undefined],
  ["runs without a health wait having seen it", CALENDAR, { ...DAEMON, restarts: 0, replaced: true }, undefined],
  ["waits for its restart after a success", CALENDAR, { ...WAITS, type: "simple" }, undefined],
  ["has succeeded on a retry", CALENDAR, { activeState: "inactive", subState: "dead", restarts: 2 }, undefined],
  ["runs ExecStartPost= after a retry", CALENDAR, { ...RUNS, subState: "start-post", restarts: 1 }, undefined],
  ["runs for the first time", AFTER_END, RUNS, undefined],
  ["remains active, while its timer waits for its end", AFTER_END, REMAINS, "job-blocked"],
  ["remains active, and is meant to run once", ONCE, REMAINS, undefined],
])("the fault of a job that %s", (_what, timer, state, code) => {
  const answer = `manager 0 100\nId=dump.timer\nActiveState=active\nTriggers=dump.service\n${timer}\nshown\n`;
  const fact = unitsQueryBlock.parse(answer, [TIMER]).get(unitKey(TIMER));
  const job = { ...UNKNOWN_UNIT, id: "dump.service", type: "oneshot", result: "success", ...state };
  const units = new Map([[unitKey({ name: job.id, user: null }), job]]);
  expect(findJobFault(TIMER, fact, { units })?.code).toBe(code);
});
