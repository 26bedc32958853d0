import { describe, expect, it } from "vitest";
import {
  deskWith,
  failing,
  flat,
  fleetFile,
  NEW,
  OLD,
  phases,
  spoil,
  UNIT,
  versions,
} from "../../support/units/upgrade-desk.ts";
import { upgradeFiles } from "../../support/units/upgrade-files.ts";
import type { FleetDesk } from "../../support/workspace/fleet-desk.ts";

describe("the upgrade phases of a node", () => {
  // upgrade-rollout/6.initial upgrade-rollout/6.preparing-stopped upgrade-rollout/6.stopped-mutating
  // upgrade-rollout/6.mutating-starting upgrade-rollout/6.starting-verifying upgrade-rollout/6.verifying-completed
  // upgrade-rollout/14.validating upgrade-rollout/14.succeeded
  it("run in order from PREPARING to VERIFYING", async () => {
    const desk = deskWith();
    await desk.reconcile();
    expect(phases(desk, "n1")).toBe("PREPARING STOPPED MUTATING STARTING VERIFYING converged");
  });

  // upgrade-rollout/6.rolled-back
  it.each([
    // upgrade-rollout/6.preparing-rollbacking
    [1, "PREPARING"],
    // upgrade-rollout/6.stopped-rollbacking
    [3, "PREPARING STOPPED"],
    // upgrade-rollout/6.mutating-rollbacking
    [5, "PREPARING STOPPED MUTATING"],
    // upgrade-rollout/6.starting-rollbacking
    [7, "PREPARING STOPPED MUTATING STARTING"],
    // upgrade-rollout/6.verifying-rollbacking
    [8, "PREPARING STOPPED MUTATING STARTING VERIFYING"],
  ])("end in a rollback when action %i fails", async (step, before) => {
    const desk = deskWith();
    desk.faults = failing(step, "n1");
    await desk.reconcile();
    expect(phases(desk, "n1")).toBe(`${before} ROLLBACKING rolled-back`);
    expect(versions(desk)).toBe(OLD);
  });
});

describe("an upgrade whose rollback fails", () => {
  const PLAN = "Restore the snapshot of the night.";
  const plan = { recovery_plan: PLAN, state_compatibility: { notes: "The index is new." } };

  // upgrade-rollout/6.failed-rollback upgrade-rollout/17.fails upgrade-rollout/15.failed-way-back upgrade-rollout/14.failed
  // upgrade-rollout/3.recovery-plan upgrade-rollout/1.damaged-data
  it("shows its recovery plan in every status output, and later runs change nothing", async () => {
    const desk = deskWith({ more: plan });
    Object.assign(desk.nodes.get("n1") ?? {}, { undoFails: true });
    desk.faults = failing(5, "n1");
    const run = await desk.reconcile();
    desk.faults = [];
    expect([run.exit, phases(desk, "n1")]).toEqual([1, expect.stringMatching(/ROLLBACKING failed-rollback$/)]);
    for (const told of [run, await desk.status(UNIT), await desk.board(), await desk.rolloutNodes(UNIT)])
      expect(flat(told.text)).toContain(`recovery plan: ${PLAN}`);
    for (const node of desk.nodes.values()) node.journal = [];
    expect(await desk.reconcile()).toMatchObject({ exit: 1 });
    expect([...desk.nodes.values()].flatMap(({ journal }) => journal)).toEqual([]);
  });

  // upgrade-rollout/17.crash-loop upgrade-rollout/17.tier-1
  it("reports that the old version crashes too, and quotes the declared migration_type", async () => {
    const desk = deskWith();
    spoil(desk, ["n1"], null);
    const run = await desk.reconcile();
    expect([run.exit, versions(desk)]).toEqual([1, OLD]);
    expect(flat(run.text)).toContain("the version before does not last either");
    expect(flat(run.text)).toContain("should suit the version before (migration_type: none)");
  });
});

describe("an upgrade whose health check prints nothing", () => {
  const CHECK = "api health";
  const files = upgradeFiles();
  const profile = {
    ...JSON.parse(files["roster/profiles/api.yaml"] ?? ""),
    health: { application: { command: CHECK } },
  };
  const asked = () => {
    const desk = deskWith({ more: { strategy: { type: "rolling", batch_size: "1", failure_threshold: "1" } } });
    desk.merge({ "roster/profiles/api.yaml": JSON.stringify(profile) });
    return desk;
  };

  // upgrade-rollout/4.start-done
  // upgrade-rollout/22.stalled
  it("pauses with the new version running, and retry repeats only the health check", async () => {
    const desk = asked();
    const n1 = desk.nodes.get("n1");
    n1?.commands.set(CHECK, { exitCode: 0, output: "" });
    const told = hooked(desk, "incident");
    const run = await desk.reconcile();
    expect([run.exit, versions(desk)]).toEqual([1, "v1.5.0 v1.4.2 v1.4.2 v1.4.2"]);
    expect(told("incident")).toMatchObject([{ data: { category: "upgrade_stalled" } }]);
    const status = await desk.status(UNIT);
    expect(status.document).toMatchObject({ status: { standing: "paused", hint: `rollcall rollout retry ${UNIT}` } });
    expect((await desk.board()).text).toContain("health unknown");
    expect(await desk.reconcile()).toMatchObject({ exit: 1 });
    await desk.signal("retry", UNIT);
    expect((await desk.plan()).text).not.toContain("api.service restart on n1");
    if (n1 !== undefined) n1.journal = [];
    expect([await desk.reconcile(), n1?.journal, versions(desk)]).toMatchObject([
      ...[{ exit: 1 }, [], "v1.5.0 v1.4.2 v1.4.2 v1.4.2"],
    ]);
    n1?.commands.delete(CHECK);
    await desk.signal("retry", UNIT);
    expect([await desk.reconcile(), versions(desk)]).toMatchObject([{ exit: 0 }, NEW]);
  });

  it("is rolled back when the retried health check reports critical", async () => {
    const desk = asked();
    desk.nodes.get("n1")?.commands.set(CHECK, { exitCode: 0, output: "" });
    await desk.reconcile();
    desk.nodes.get("n1")?.commands.set(CHECK, { exitCode: 0, output: "critical" });
    await desk.signal("retry", UNIT, { nodes: ["n1"] });
    await desk.reconcile();
    expect((await desk.status(UNIT)).text).toContain("n1 rolled-back");
    expect(versions(desk)).toMatch(/^v1\.4\.2/);
  });
});

// upgrade-rollout/6.reported upgrade-rollout/22.event-phase upgrade-rollout/22.told-rolled-back
it("the webhook is notified of upgrade phases and of a completed rollback", async () => {
  const desk = deskWith();
  const told = hooked(desk, "phase_changed", "rollback_completed");
  await desk.reconcile();
  const phases = told("node.upgrade_phase_changed").filter(({ subject }) => subject === "n1");
  expect(phases.map(({ data }) => data.phase)).toEqual([
    "PREPARING",
    "STOPPED",
    "MUTATING",
    "STARTING",
    "VERIFYING",
    "COMPLETED",
  ]);
  await desk.signal("rollback", UNIT, { reason: "slow" });
  await desk.reconcile();
  expect(told("rollout.rollback_completed")).toMatchObject([{ data: { unit: UNIT, state: "rolled_back" } }]);
});

it("the phases of a node end in ROLLED_BACK when its download is unavailable", async () => {
  const desk = deskWith();
  const told = hooked(desk, "phase_changed");
  desk.faults = failing(1, "n1").map((fault) => ({ ...fault, code: "fetch-later" }));
  await desk.reconcile();
  const own = told("node.upgrade_phase_changed").filter(({ subject }) => subject === "n1");
  expect(own.map(({ data }) => data.phase)).toEqual(["PREPARING", "ROLLBACKING", "ROLLED_BACK"]);
});

// upgrade-rollout/15.pause upgrade-rollout/15.cancel
it.each(["pause", "cancel"] as const)("after a %s during wave 1, nothing reports a start of wave 2", async (signal) => {
  const desk = deskWith({ more: { strategy: { type: "rolling", health_wait: "1s" } } });
  const told = hooked(desk, "progress");
  desk.afterVisit = async () => {
    // After a minute, the run would push its progress and find the signal before it forms the next wave.
    const { nowMs } = desk;
    await desk.signal(signal, UNIT);
    desk.nowMs = nowMs;
  };
  await desk.reconcile();

  expect(told("rollout.progress")).toEqual([]);
  expect((await desk.events(null)).text.match(/"type":"rollcall\.node\.upgrade_started"/g)).toHaveLength(1);
  const { document } = await desk.get(UNIT);
  expect(document).toMatchObject({ wave: 1, nodes: [1, 0, 0, 0].map((attempts) => ({ attempts })) });
});

// upgrade-rollout/22.rollback-failed
it("an upgrade rollback that fails on a node sends an incident to the webhook", async () => {
  const desk = deskWith();
  const told = hooked(desk, "incident", "phase_changed");
  await desk.reconcile();
  await desk.signal("rollback", UNIT, { reason: "slow" });
  desk.faults = failing(5, "n1");
  await desk.reconcile();
  expect(told("node.upgrade_phase_changed").findLast(({ subject }) => subject === "n1")?.data.phase).toBe(
    "FAILED_ROLLBACK",
  );
  expect(told("incident")).toMatchObject([{ subject: "n1", data: { category: "upgrade_rollback_failed" } }]);
});

/** Subscribes a webhook to these events, and returns a function that lists the received events of a type. */
function hooked(desk: FleetDesk, ...on: readonly string[]) {
  const notify = { url: { secret_ref: "env:HOOK" }, on };
  desk.merge({ "roster/fleet.yaml": fleetFile(3, { notify, secrets: { env: ["HOOK"] } }) });
  desk.secrets = { "env:HOOK": "https://hook.example.org" };
  return (type: string) => desk.told.filter((event) => event.type === `rollcall.${type}`);
}

it("an upgrade that fails and cannot be undone sends an incident with its recovery plan", async () => {
  const desk = deskWith({ more: { recovery_plan: "Restore the snapshot." } });
  const told = hooked(desk, "incident");
  Object.assign(desk.nodes.get("n1") ?? {}, { undoFails: true });
  desk.faults = failing(5, "n1");
  await desk.reconcile();
  const message = expect.stringContaining("recovery plan: Restore the snapshot.");
  // upgrade-rollout/22.upgrade-failed upgrade-rollout/17.crash-loop-incident
  expect(told("incident")).toMatchObject([{ subject: "n1", data: { category: "upgrade_failed", message } }]);
  desk.faults = [];
  for (const node of desk.nodes.values()) node.journal = [];
  // upgrade-rollout/17.crash-loop-degraded
  expect(await desk.reconcile()).toMatchObject({ exit: 1 });
  expect(desk.nodes.get("n1")?.journal).toEqual([]);
});
