import { describe, expect, it } from "vitest";
import { FLEET_STATE_FILE, nodeStatePath, segmentPath } from "../../../src/model/observed/observed-layout.ts";
import { damageHint } from "../../../src/observed/damage.ts";
import { boardOf } from "../../../src/plan/fleet/board.ts";
import { damagedStateRefusal } from "../../../src/plan/fleet/merge-fence.ts";
import { planFleet } from "../../../src/plan/fleet/planner.ts";
import type { BoardCell } from "../../../src/plan/status/cell.ts";
import { NOW, SimulatedFleet } from "../../support/plan/fleet/simulated-run.ts";
import { item, marker, report, stateOf } from "../../support/plan/recorded.ts";
import { withHints } from "../../support/with-hints.ts";
import { edge, fleet, node, three } from "../plan/fleet/edge-fleet.ts";

const SAID = "line 3: it is not JSON";

function damagedLog(one: SimulatedFleet) {
  const { digest } = one.planOf("role:edge").unit;
  const path = segmentPath("role:edge", digest, "run-1");
  one.observedState = { ...one.observedState, damaged: [{ path, message: SAID }] };
  return path;
}

describe("a damaged rollout log", () => {
  it("stops the rollout, and reports the file, the reason and the command to inspect it", () => {
    const one = fleet(three);
    one.observedState = { ...one.observedState, heartbeats: new Map(Object.keys(three).map((name) => [name, BEAT])) };
    one.run({ budget: 1 });
    expect(one.next("role:edge").kind).toBe("start");
    const path = damagedLog(one);
    expect(withHints(one.next("role:edge"))).toEqual({
      kind: "stopped",
      hold: "damaged-log",
      state: "running",
      detail: `its log is unreadable: ${path} ${SAID}; update rollcall if a newer one wrote it, or restore it on observed`,
      hint: `git log -p observed -- ${path}`,
    });
    const plan = one.planOf("role:edge");
    expect(plan.supersedes).toEqual([]);
    const pending = plan.cells.filter(({ state }) => state === "pending") as Extract<BoardCell, { state: "pending" }>[];
    expect(withHints(pending).map(({ reason, hint }) => [reason, hint])).toEqual([
      ["paused", `git log -p observed -- ${path}`],
      ["paused", `git log -p observed -- ${path}`],
    ]);
  });

  it("stops a failed rollout with a hint to inspect the log's history instead of retrying", () => {
    const one = fleet(three);
    one.run({ fails: (_, name) => name === "web-01" });
    const path = damagedLog(one);
    expect(withHints(one.next("role:edge"))).toMatchObject({ kind: "stopped", hint: `git log -p observed -- ${path}` });
  });

  it("blocks later versions of the unit, because the unreadable event may be a pause", () => {
    const one = fleet(three);
    one.run();
    damagedLog(one);
    expect(withHints(one.next("role:edge"))).toEqual({ kind: "nothing" });
    one.state = stateOf(three, { edge: { resources: [{ type: "file", path: "/etc/edge", content: "two\n" }] } });
    expect(withHints(one.next("role:edge"))).toMatchObject({ kind: "stopped" });
  });

  it("stops the rollout instead of restarting it, even when no event is readable", () => {
    const one = fleet(three);
    damagedLog(one);
    expect(one.planOf("role:edge")).toMatchObject({ rollout: null, next: { kind: "stopped", state: "paused" } });
  });
});

describe("a damaged node state file", () => {
  it("makes the node's units due again, and the board explains why", () => {
    const one = fleet(three);
    one.run();
    const states = new Map(one.observedState.states);
    states.delete("web-02");
    const damaged = [{ path: nodeStatePath("web-02"), message: "it is not JSON" }];
    one.observedState = { ...one.observedState, states, damaged };
    const plan = one.plan();
    expect(plan.units[0]?.next).toMatchObject({ kind: "start", because: "joined", waves: [["web-02"]] });
    const desired = { source: "main" as const, branch: "main", commit: null, unmerged: false };
    const board = boardOf(one.state, one.observedState, NOW, desired);
    expect(board.units[0]?.pending).toMatchObject([
      { node: "web-02", detail: expect.stringContaining("its state file is unreadable") },
    ]);
    expect(board.damaged).toEqual(damaged);
  });
});

it("an unreadable fleet.json is reported as record-damaged instead of being treated as missing", () => {
  const damaged = [{ path: FLEET_STATE_FILE, message: "it is not JSON" }];
  expect(damagedStateRefusal({ damaged }, "watched")).toEqual({
    code: "record-damaged",
    message: "fleet.json on watched, the record of the last run, cannot be read: it is not JSON",
    hint: expect.stringContaining("git log -p watched -- fleet.json"),
  });
  expect(damagedStateRefusal({ damaged: [{ path: nodeStatePath("web-01"), message: "" }] }, "watched")).toBeNull();
  expect(damageHint("heartbeats.json", "observed")).toBe("it is ignored; the next run writes a new one");
});

describe("drift that is listed in drift.ignore", () => {
  const lostOn = (one: SimulatedFleet) => {
    const digest = one.planOf("role:edge").unit.targets.find(({ node: name }) => name === "web-02")?.digest ?? "";
    const items = [item({ host: "web-02" })];
    const seen = report({ node: "web-02", digests: { "role:edge": digest }, items });
    one.observedState = { ...one.observedState, reports: new Map([["web-02", seen]]) };
  };
  const ignoring = (until: string) => {
    const ignore = [{ host: "web-02", resource: "file:/etc/edge", reason: "tried out there", until }];
    const fleetFile = JSON.stringify({ version: 3, generation: 42, drift: { heal: true, ignore } });
    return stateOf(three, edge, { "roster/fleet.yaml": fleetFile });
  };

  it.each([
    ["takes no proof away and is not healed", "2026-11-30", "applied", "nothing"],
    ["counts again when its day is over", "2026-11-29", "pending", "start"],
  ])("with an until date %s", (_what, until, state, next) => {
    const one = new SimulatedFleet(ignoring(until));
    one.run();
    lostOn(one);
    const plan = one.planOf("role:edge");
    expect([plan.cells.find((cell) => cell.node === "web-02")?.state, plan.next.kind]).toEqual([state, next]);
  });

  it("is ignored only on the named host", () => {
    const one = new SimulatedFleet(ignoring("2026-12-31"));
    one.run();
    lostOn(one);
    const [seen] = one.observedState.reports.values();
    if (seen === undefined) throw new Error("nothing was seen");
    one.observedState = { ...one.observedState, reports: new Map([["web-01", { ...seen, node: "web-01" }]]) };
    expect(one.planOf("role:edge").next.kind).toBe("start");
  });
});

describe("a rollout whose role was deleted", () => {
  it("is closed only by a run over the whole fleet", () => {
    const one = fleet(three);
    one.run({ silent: () => true });
    const { id, unit, digest } = one.rollout("role:edge");
    one.state = stateOf({ "web-01": {} }, {});
    expect(one.plan().ownerless).toEqual([{ id, unit, digest }]);
    expect(
      planFleet(one.state, one.observedState, NOW, { heal: true, units: new Set(["role:host"]) }).ownerless,
    ).toEqual([]);
  });

  it("is not closed as ownerless if it has finished or a node must still release the role", () => {
    const ended = fleet({ "web-01": node() });
    ended.run();
    ended.prove("web-01", marker({ result: "released" }));
    ended.state = stateOf({ "web-01": {} }, {});
    expect(ended.plan()).toMatchObject({ ownerless: [], units: [] });
    const held = fleet(three);
    held.run({ fails: (_, name) => name === "desk-01" });
    held.state = stateOf({ "web-01": {} }, {});
    expect(held.plan()).toMatchObject({ ownerless: [], units: [{ supersedes: [{ state: "failed" }] }] });
  });
});

describe("a role with mode: observe", () => {
  const seen = { edge: { ...edge.edge, mode: "observe" } };
  it.each([
    ["as declared", [], "as declared"],
    ["as different", [item()], "1 difference: file:/etc/edge (write)"],
    [
      "as different in several",
      [item(), item({ resource: { type: "file", id: "file:/etc/b" } })],
      "2 differences: file:/etc/edge (write), file:/etc/b (write)",
    ],
  ])("is shown %s according to the last drift report", (_what, items, detail) => {
    const one = fleet({ "web-01": node() }, seen);
    const digest = one.planOf("role:edge").unit.targets[0]?.digest ?? "";
    one.observedState = {
      ...one.observedState,
      reports: new Map([["web-01", report({ digests: { "role:edge": digest }, items })]]),
    };
    const heartbeats = new Map([["web-01", BEAT]]);
    one.observedState = { ...one.observedState, heartbeats };
    expect(one.planOf("role:edge")).toMatchObject({ next: { kind: "observe" }, cells: [{ reason: "due", detail }] });
  });
});

const BEAT = {
  observed_at: "2026-11-30T09:00:00Z",
  attempted_at: "2026-11-30T09:00:00Z",
  outcome: "converged" as const,
  message: "",
  failing_since: null,
  recheck: null,
};
