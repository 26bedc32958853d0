import { describe, expect, it } from "vitest";
import { expiredRollouts } from "../../../../src/features/rollouts/history/retention.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { KEPT_ROUNDS } from "../../../../src/plan/rounds/due-rounds.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { snapshotBranch } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { APPLY, BACKUP, RecurringDesk, recurringFiles } from "../../../support/units/recurring-desk.ts";

const ALL = ["n1", "n2", "n3"];
const STAGES = {
  stages: [
    { name: "staging", match: ["n1"] },
    { name: "production", approval: "manual" },
  ],
};
const day = (number: number, time = "04:10") => `2026-12-${String(number).padStart(2, "0")}T${time}:00Z`;

async function scheduled(setup = {}) {
  const desk = new RecurringDesk(setup);
  await desk.runAt();
  if (setup.fleet === STAGES) {
    await desk.signal("promote", "role:web");
    await desk.runAt();
  }
  return desk;
}

describe("the schedule of a recurring parcel", () => {
  it("runs nothing at the merge, although its times have passed since the registration", async () => {
    const desk = new RecurringDesk();
    expect(await desk.runAt()).toMatchObject({ exit: 0, ran: [] });
    const board = await desk.board();
    expect(board.exit).toBe(0);
    expect(board.text).toContain("scheduled: round 1 is due at 2026-12-01T04:00:00Z");
    expect((await desk.runAt(day(1, "03:59"))).ran).toEqual([]);
  });

  it("runs each round once, canary first", async () => {
    const desk = await scheduled();
    expect(await desk.runAt(day(1))).toMatchObject({ exit: 0, ran: ALL });
    const waves = desk.seen.filter((event) => event.kind === "wave" && event.unit.startsWith(BACKUP));
    expect(waves[0].nodes).toHaveLength(1);
    const commits = desk.refs.observed.commits.length;
    expect((await desk.runAt(day(1, "23:00"))).ran).toEqual([]);
    expect(desk.refs.observed.commits).toHaveLength(commits);
    expect((await desk.runAt(day(2))).ran).toEqual(ALL);
    expect(await desk.parcelOnBoard()).toMatchObject({
      standing: "applied",
      applied: ALL,
      schedule: { round: 2, next_at: "2026-12-03T04:00:00.000Z", overdue: false },
    });
  });

  it("is refused with its place if it is invalid", async () => {
    const desk = new RecurringDesk();
    desk.commit({ "parcels/backup/parcel.yaml": 'id: backup\nkind: patch\ntargets: [all]\nrepeat: "0 25 * * *"\n' });
    expect((await desk.plan()).document.blocks).toMatchObject([
      { file: "parcels/backup/parcel.yaml", line: 4, message: expect.stringContaining("hour: 25") },
    ]);
  });

  it("gives the steps the start of their round", async () => {
    const desk = await scheduled();
    await desk.runAt(day(1));
    const operations = desk.sent.flatMap(({ steps }) => steps.flatMap((step) => step.operations));
    const starts = operations.flatMap((operation) => (operation.do === "run-step" ? operation.step.roundStart : []));
    expect(starts).toEqual(ALL.map(() => Date.parse(day(1)) / 1000));
  });

  it("collapses missed rounds into one", async () => {
    const desk = await scheduled();
    expect((await desk.runAt(day(20))).ran).toEqual(ALL);
    expect((await desk.runAt()).ran).toEqual([]);
    expect((await desk.parcelOnBoard()).schedule.round).toBe(1);
  });

  it("runs nothing again when the clock is set back", async () => {
    const desk = await scheduled();
    await desk.runAt(day(2));
    for (const time of [day(1, "03:00"), day(1), day(2, "03:00"), day(2, "04:30")])
      expect((await desk.runAt(time)).ran).toEqual([]);
  });

  it.each([
    ["repeats", "2026-10-24T12:00:00Z"],
    ["skips", "2026-03-28T12:00:00Z"],
  ])("runs once in the night in which daylight saving time %s the hour", async (_verb, now) => {
    const desk = await scheduled({ repeat: "30 2 * * * Europe/Berlin", now, names: ["n1"] });
    const ran = [];
    for (let minutes = 660; minutes <= 960; minutes += 20)
      ran.push(...(await desk.runAt(new Date(Date.parse(now) + minutes * 60_000).toISOString())).ran);
    expect(ran).toEqual(["n1"]);
  });

  it("does nothing where verify passes, and does not pause for it", async () => {
    const desk = await scheduled();
    for (const node of desk.nodes.values()) node.passing.add(`procedure:backup ${Date.parse(day(1)) / 1000}`);
    expect(await desk.runAt(day(1))).toMatchObject({ exit: 0, ran: [] });
    expect((await desk.parcelOnBoard()).applied).toEqual(ALL);
  });

  it("keeps the logs of the last rounds only, and compaction leaves those", async () => {
    const desk = await scheduled({ names: ["n1"] });
    for (let number = 1; number <= 12; number++) await desk.runAt(day(number));
    const { rollouts } = readObservedState(snapshotBranch(desk.refs.observed), snapshotBranch(desk.refs.live));
    expect([...rollouts.keys()].filter((id) => id.startsWith(BACKUP))).toHaveLength(KEPT_ROUNDS);
    expect(expiredRollouts(rollouts, new Date("2030-01-01"))).toEqual([]);
    expect((await desk.parcelOnBoard()).schedule.round).toBe(12);
    expect((await desk.log(BACKUP)).text).toContain("round 12 began");
  });
});

describe("a finished round", () => {
  it("is not drift when verify fails later", async () => {
    const desk = await scheduled();
    await desk.runAt(day(1));
    for (const node of desk.nodes.values()) node.passing.clear();
    expect([(await desk.audit()).exit, (await desk.check()).exit, (await desk.board()).exit]).toEqual([0, 0, 0]);
    expect((await desk.apply({ unit: BACKUP })).exit).toBe(0);
    expect((await desk.runAt()).ran).toEqual([]);
    expect([...desk.nodes.values()].flatMap(({ passing }) => [...passing])).toEqual([]);
  });

  it("leaves a node that joins or is rebuilt to the next round", async () => {
    const desk = await scheduled();
    await desk.runAt(day(1));
    desk.join("n4");
    desk.nodes.set("n2", debianNode({ name: "new disk" }));
    await desk.audit();
    expect(await desk.runAt()).toMatchObject({ exit: 0, ran: [] });
    expect((await desk.parcelOnBoard()).applied).toEqual(["n1", "n3"]);
    expect((await desk.runAt(day(2))).ran).toEqual([...ALL, "n4"]);
  });

  it("is not kept open by a node that does not answer", async () => {
    const desk = await scheduled({ names: [...ALL, "n4", "n5"], fleet: { rollout: { failure_threshold: "0.5" } } });
    desk.faults = [{ node: "n5", fault: "unreachable" }];
    await desk.runAt(day(1));
    expect((await desk.runAt(day(2))).ran).toEqual([...ALL, "n4"]);
  });

  it.each(["unreachable", "marked down"])("leaves a node that was %s to the next round, or to apply", async (cause) => {
    const desk = await scheduled();
    const path = "roster/nodes/n3.yaml";
    const up = desk.files[path];
    const down = { reason: "disk", by: "octocat", since: day(1, "03:00") };
    if (cause === "marked down") desk.commit({ [path]: JSON.stringify({ ...JSON.parse(up), down }) });
    desk.faults = [{ node: "n3", fault: "unreachable" }];
    expect((await desk.runAt(day(1))).ran).toEqual(["n1", "n2"]);
    desk.faults = [];
    desk.commit({ [path]: up });
    await desk.audit();
    expect(await desk.runAt(day(1, "15:00"))).toMatchObject({ exit: 0, ran: [] });
    expect((await desk.parcelOnBoard()).pending).toMatchObject([{ node: "n3", reason: "missed-round" }]);
    const asked = desk.clone();
    await asked.apply({ unit: BACKUP, nodes: ["n3"] });
    expect(await asked.board()).toMatchObject({ exit: 0 });
    expect((await desk.runAt(day(2))).ran).toEqual(ALL);
  });

  it("cannot be checked or previewed by name", async () => {
    const desk = await scheduled();
    expect(await desk.apply({ unit: BACKUP, dryRun: true })).toMatchObject({
      exit: 64,
      text: expect.stringContaining("runs in rounds"),
    });
  });
});

describe("an unfinished round", () => {
  it("is called a round in every status, and its failure does not suggest ending the schedule", async () => {
    const desk = new RecurringDesk();
    expect((await desk.runAt()).text).toMatch(/scheduled +no round yet/);
    await desk.runAt(day(1));
    expect((await desk.status(BACKUP)).text).toContain("round 2 is due at 2026-12-02T04:00:00Z");
    for (const node of desk.nodes.values()) node.commands.set(APPLY, { exitCode: 1, output: "disk full" });
    await desk.signal("start", BACKUP);
    await desk.runAt();
    const { next } = await desk.parcelOnBoard();
    expect(next.hint).toBe(`rollcall rollout retry ${BACKUP}, or rollcall rollout cancel ${BACKUP} --reason "…"`);
    await desk.signal("retry", BACKUP);
    const { text } = await desk.board();
    expect(text).toContain("due: round 2 is not finished");
    expect(text).toContain("has an earlier round");
  });

  it("blocks the next after a failure, until it is retried", async () => {
    const desk = await scheduled();
    for (const node of desk.nodes.values()) node.commands.set(APPLY, { exitCode: 1, output: "disk full" });
    expect((await desk.runAt(day(1))).ran).toHaveLength(1);
    expect(await desk.runAt(day(3))).toMatchObject({ exit: 1, ran: [] });
    expect((await desk.board()).text).toContain("round 2 is overdue since 2026-12-02T04:00:00Z: it waits for round 1");
    for (const node of desk.nodes.values()) node.commands.clear();
    await desk.signal("retry", BACKUP);
    expect(await desk.runAt()).toMatchObject({ exit: 0, ran: ALL });
    expect(await desk.parcelOnBoard()).toMatchObject({
      behind: true,
      schedule: { round: 1 },
      next: { hint: "rollcall reconcile" },
    });
    expect((await desk.runAt()).ran).toEqual(ALL);
    expect((await desk.board()).exit).toBe(0);
  });

  it("waits for its own approval, and repairs no earlier round meanwhile", async () => {
    const desk = await scheduled({ fleet: STAGES });
    for (const number of [1, 2]) {
      expect((await desk.runAt(day(number))).ran).toEqual(["n1"]);
      desk.nodes.get("n2").passing.clear();
      await desk.audit();
      expect((await desk.runAt()).ran).toEqual([]);
      expect((await desk.signal("promote", BACKUP)).exit).toBe(0);
      expect((await desk.runAt()).ran).toEqual(["n2", "n3"]);
    }
  });

  it("is abandoned by cancel and start", async () => {
    const desk = await scheduled({ fleet: STAGES });
    await desk.runAt(day(1));
    await desk.signal("cancel", BACKUP);
    expect((await desk.runAt(day(2))).ran).toEqual([]);
    expect((await desk.signal("start", BACKUP)).text).toContain("round 2 is due");
    expect(await desk.runAt()).toMatchObject({ exit: 0, ran: ["n1"] });
    expect(await desk.parcelOnBoard()).toMatchObject({ standing: "staged", schedule: { round: 2 } });
  });

  it("blocks the next if its log is damaged", async () => {
    const desk = await scheduled();
    await desk.runAt(day(1));
    const files = new Map(desk.refs.observed.files);
    const [path, text] = [...files].find(([, content]) => content.includes('"number":1'));
    desk.refs.observed = { ...desk.refs.observed, files: files.set(path, text.replace('"number":1', '"number":')) };
    expect(await desk.runAt(day(1, "05:00"))).toMatchObject({ exit: 1, ran: [] });
  });
});

describe("operators' signals between rounds", () => {
  it("start begins one round, however often it is sent", async () => {
    const desk = await scheduled({ repeat: "manual" });
    expect((await desk.runAt(day(20))).ran).toEqual([]);
    const answers = [await desk.signal("start", BACKUP), await desk.signal("start", BACKUP)];
    expect(answers.map(({ document }) => document.recorded)).toEqual([true, false]);
    expect((await desk.runAt()).ran).toEqual(ALL);
    expect((await desk.runAt()).ran).toEqual([]);
    await desk.signal("start", BACKUP);
    expect((await desk.runAt()).ran).toEqual(ALL);
  });

  it("start works before the first run", async () => {
    const desk = new RecurringDesk();
    await desk.signal("start", BACKUP);
    expect((await desk.runAt()).ran).toEqual(ALL);
  });

  it("pause is refused before the first round, with the way to stop the parcel", async () => {
    const { exit, text } = await (await scheduled()).signal("pause", BACKUP);
    expect([exit, text]).toEqual([2, expect.stringContaining("rollcall parcel withdraw backup")]);
  });

  it("pause holds the schedule until resume", async () => {
    const desk = await scheduled();
    await desk.runAt(day(1));
    expect((await desk.signal("pause", BACKUP, { reason: "holidays" })).exit).toBe(0);
    expect((await desk.runAt()).exit).toBe(0);
    const held = await desk.runAt(day(5));
    expect(held).toMatchObject({ exit: 1, ran: [], next: [`rollcall rollout resume ${BACKUP}`] });
    expect(held.text).toContain("holidays");
    expect((await desk.signal("start", BACKUP)).exit).toBe(2);
    expect((await desk.signal("resume", BACKUP)).exit).toBe(0);
    expect((await desk.runAt()).ran).toEqual(ALL);
  });
});

describe("the targets of a round", () => {
  it("must pass the registration checks again", async () => {
    const desk = await scheduled({ manifest: { apply: "systemctl restart backup" } });
    desk.join("mac", { os: "macos" });
    expect((await desk.plan()).document.warnings).toContainEqual(
      expect.objectContaining({ code: "round-blocked", line: 1 }),
    );
    const run = await desk.runAt(day(1));
    expect(run).toMatchObject({ exit: 1, ran: [] });
    expect(run.text).toContain("which only Linux has");
    expect((await desk.signal("start", BACKUP)).exit).toBe(2);
  });

  it("need a signature that still holds", async () => {
    const desk = await scheduled();
    await desk.runAt(day(1));
    desk.commit({}, { signatures: "required" });
    const run = await desk.runAt(day(2));
    expect(run).toMatchObject({ exit: 1, ran: [], next: ["rollcall parcel register backup"] });
  });

  it("move to a parcel that supersedes this one", async () => {
    const desk = await scheduled();
    await desk.runAt(day(1));
    desk.commit(recurringFiles({ repeat: "0 6 * * *", supersedes: ["backup"] }, "later"));
    await desk.runAt();
    expect(await desk.parcelOnBoard()).toBeUndefined();
    expect((await desk.signal("start", BACKUP)).text).toContain("withdrawn, superseded or not on main");
    expect([(await desk.runAt(day(1, "06:10"))).ran, (await desk.runAt(day(2))).ran]).toEqual([ALL, []]);
  });
});

describe("the plan", () => {
  it("shows a new schedule with its commands and its next rounds", async () => {
    const { document, text } = await new RecurringDesk({ repeat: "0 4 * * 2 Europe/Berlin" }).plan();
    expect(text).toContain("next rounds  2026-12-01 03:00 UTC, 2026-12-08 03:00 UTC, 2026-12-15 03:00 UTC");
    expect(text).toContain(`│ ${APPLY}`);
    expect(document.units.map(({ unit }) => unit)).toEqual(["role:web"]);
    expect(document.schedules).toMatchObject([
      {
        unit: BACKUP,
        is_new: true,
        nodes: ALL,
        next: ["2026-12-01T03:00:00.000Z", "2026-12-08T03:00:00.000Z", "2026-12-15T03:00:00.000Z"],
        runs: expect.arrayContaining([{ step: "apply", text: APPLY, as: "root" }]),
      },
    ]);
  });

  it("shows the parcel again only when it gets a target", async () => {
    const desk = await scheduled();
    expect((await desk.plan()).document.schedules).toBeUndefined();
    desk.join("n4");
    expect((await desk.plan()).document.schedules).toMatchObject([{ is_new: false, nodes: ["n4"], targets: 4 }]);
  });

  it("does not attribute a round that waits for approval to another change", async () => {
    const desk = await scheduled({ fleet: STAGES });
    await desk.runAt(day(1));
    desk.commit({ "README.md": "Notes.\n" });
    const { document, text } = await desk.plan();
    expect(document.units).toMatchObject([{ unit: BACKUP, unrelated: true }]);
    expect(text).not.toContain("earlier change");
  });

  it("leads with a new schedule, and not with another change that waits", async () => {
    const desk = await scheduled({ fleet: STAGES });
    await desk.runAt(day(1));
    desk.commit(recurringFiles({ repeat: "0 6 * * *" }, "later"));
    expect((await desk.plan()).text).toMatch(/^Schedules parcel later on 3 nodes/);
  });

  it("shows a round that is due, with its commands on every node", async () => {
    const desk = await scheduled();
    await desk.runAt(day(1));
    desk.nowMs = Date.parse(day(2));
    const [unit] = (await desk.plan()).document.units;
    expect(unit).toMatchObject({ unit: BACKUP, round: 2, groups: [{ nodes: ALL }] });
    expect(unit.groups[0].items[0].runs[0].text).toBe(APPLY);
  });
});
