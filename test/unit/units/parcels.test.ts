import { describe, expect, it, vi } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import { PARCEL_KIND } from "../../../src/units/parcel.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { type ParcelCase, parcelFiles } from "../../support/units/parcel-files.ts";
import { FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3"];
const UNIT = "parcel:tz";

function deskWith(given: ParcelCase = {}): FleetDesk {
  return new FleetDesk(NAMES, { ...fleetFiles(NAMES, 1, "site\n"), ...parcelFiles(given) });
}

function passing(desk: FleetDesk): readonly boolean[] {
  return [...desk.nodes.values()].map((node) => node.passing.has("procedure:tz"));
}

describe("a parcel", () => {
  // rollout-model/5.verify-first rollout-model/5.both-ok rollout-model/5.twice
  it("is applied in waves where its verify fails, and is not repeated by the next run", async () => {
    const desk = deskWith();
    const plan = await desk.plan();
    expect(plan.document.units).toContainEqual(expect.objectContaining({ unit: UNIT, kind: "parcel" }));
    const [, told = ""] = plan.text.split(`\n${UNIT}`);
    expect(told).toContain("1 node before the first gate; commands run, which may restart services");
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(passing(desk)).toEqual([true, true, true]);
    const board = await desk.board();
    expect([board.exit, board.text]).toEqual([0, expect.stringContaining(UNIT)]);
    for (const node of desk.nodes.values()) node.journal = [];
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect([...desk.nodes.values()].flatMap(({ journal }) => journal)).toEqual([]);
  });

  // rollout-model/5.verify-first rollout-model/5.twice
  it("never runs apply on a node where verify already passes, even when applied explicitly", async () => {
    const desk = deskWith();
    desk.nodes.get("n3")?.passing.add("procedure:tz");
    for (const node of desk.nodes.values()) node.journal = [];
    await desk.reconcile();
    await desk.apply({ unit: UNIT });
    const runs = [...desk.nodes.values()].map(({ journal }) =>
      journal?.filter(({ operation }) => operation.do === "run-step"),
    );
    expect(runs.map((steps) => steps?.length)).toEqual([1, 1, 0]);
  });

  it("targets a node that was renamed after registration, unless a newer parcel supersedes it there", () => {
    const renamed = "name: n1\nclass: server\naddress: 192.0.2.1\naliases: [old]\n";
    const files = { ...fleetFiles(NAMES, 1, "site\n"), ...parcelFiles({ targets: ["n2", "old"] }) };
    const newer = parcelFiles({ steps: { id: "utc", supersedes: ["tz"] }, targets: ["n1"] });
    const directory = (name: string) => ({
      [`parcels/utc/${name}`]: newer[`parcels/tz/${name}` as keyof typeof newer],
    });
    const targets = (more: Readonly<Record<string, string>>) => {
      const { state } = loadDesired(textFiles({ ...files, "roster/nodes/n1.yaml": renamed, ...more }));
      const units = state === null ? [] : PARCEL_KIND.units(state);
      return units.find(({ id }) => id === UNIT)?.targets.map(({ node }) => node);
    };
    expect(targets({})).toEqual(["n1", "n2"]);
    expect(targets({ ...directory("parcel.yaml"), ...directory("registration.yaml") })).toEqual(["n2"]);
  });

  it("that was undone by hand is reported by audit, and reapplied only by apply --unit", async () => {
    const desk = deskWith();
    await desk.reconcile();
    desk.nodes.get("n2")?.passing.clear();
    expect(await desk.audit()).toMatchObject({
      exit: 1,
      next: [expect.stringMatching(/^rollcall parcel withdraw tz /)],
    });
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    const whole = await desk.apply({ nodes: ["n2"] });
    expect([whole.exit, whole.text.replace(/\s+/g, " ")]).toEqual([
      1,
      expect.stringContaining("names the parcel with --unit"),
    ]);
    expect(passing(desk)).toEqual([true, false, true]);
    expect(await desk.apply({ nodes: ["n2"], unit: UNIT })).toMatchObject({ exit: 0 });
    expect(passing(desk)).toEqual([true, true, true]);
    expect(await desk.board()).toMatchObject({ exit: 0 });
  });

  // rollout-model/2.fact-older-than-change
  it("whose verify already passes everywhere pauses until an operator accepts that", async () => {
    const desk = deskWith();
    for (const node of desk.nodes.values()) node.passing.add("procedure:tz");
    const run = await desk.reconcile();
    const accept = `rollcall rollout resume ${UNIT} --accept-already-true --reason "…"`;
    expect([run.exit, run.next]).toEqual([1, [accept]]);
    const board = await desk.board();
    expect([board.exit, board.next, board.document]).toEqual([1, [accept], expect.anything()]);
    expect((await desk.status(UNIT)).text).toContain("paused");
    expect(await desk.signal("resume", UNIT, { acceptAlreadyTrue: true, reason: "checked by hand" })).toMatchObject({
      exit: 0,
    });
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(await desk.board()).toMatchObject({ exit: 0 });
  });

  it("whose link dropped after apply completes in the next run without operator approval", async () => {
    const desk = deskWith();
    desk.faults = NAMES.map((node) => ({
      node,
      fault: "link-lost",
      at: { step: 0, operation: 1 },
      orphan: "dies",
    }));
    expect(await desk.reconcile()).toMatchObject({ exit: 1 });
    desk.faults = [];
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(await desk.board()).toMatchObject({ exit: 0 });
  });

  it("with risk: safe whose verify already passes on some nodes is applied to the others", async () => {
    const desk = deskWith({ steps: { risk: "safe" } });
    desk.nodes.get("n1")?.passing.add("procedure:tz");
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(await desk.board()).toMatchObject({ exit: 0 });
  });

  // rollout-model/5.apply-fails rollout-model/5.apply-fails-rollback
  it("that fails stops at its canary, and prints the rollback command", async () => {
    const desk = deskWith({ steps: { rollback: 'cp "$STATE/before/x" /x' } });
    // rollout-model/4.rollback-before
    expect((await desk.plan()).text).toMatch(/rollback +cp "\$STATE\/before\/x" \/x$/m);
    for (const node of desk.nodes.values())
      node.commands.set("timedatectl set-timezone UTC", { exitCode: 3, output: "no bus" });
    const run = await desk.reconcile();
    const typed = "rollcall rollback parcel:tz n1 (undoes it only where it has failed)";
    expect([run.exit, run.text.replace(/\s+/g, " ")]).toEqual([1, expect.stringContaining(typed)]);
    expect(passing(desk)).toEqual([false, false, false]);
    expect((await desk.board()).text).toContain("no bus");
  });

  // rollout-model/5.verify-fails-message
  it("with on_failure: rollback is rolled back when verify still fails after apply", async () => {
    const desk = deskWith({ steps: { on_failure: "rollback" } });
    for (const node of desk.nodes.values()) {
      node.journal = [];
      node.commands.set("timedatectl set-timezone UTC", { exitCode: 0, output: "", isIdle: true });
    }
    const run = await desk.reconcile();
    expect([run.exit, run.text]).toEqual([1, expect.stringContaining("rolled-back")]);
    expect(run.text.replace(/\s+/g, " ")).toContain(
      "either apply does something else, or verify reads the wrong place",
    );
    const steps = [...desk.nodes.values()].flatMap(({ journal }) => journal ?? []);
    const runs = steps.flatMap(({ operation }) => (operation.do === "run-step" ? operation.step.run : []));
    expect(runs).toEqual(["timedatectl set-timezone UTC", "restore"]);
  });

  // rollout-model/1.claimed-prose rollout-model/2.unprovable-claimed-only
  it("whose apply is written in prose never runs, and can only be claimed", async () => {
    const desk = deskWith({ steps: { apply: "Move the machine to rack 4", risk: "safe" } });
    const run = await desk.reconcile();
    expect([run.exit, run.next[0]]).toEqual([1, expect.stringMatching(/^rollcall node claim n1 parcel:tz/)]);
    expect(passing(desk)).toEqual([false, false, false]);
    const digest = (await desk.board()).document.units.find(({ unit }) => unit === UNIT)?.digest;
    const claims = [{ unit: UNIT, digest, note: "moved", by: "octocat", at: "2026-11-30" }];
    desk.merge({
      "roster/nodes/n1.yaml": JSON.stringify({ ...JSON.parse(desk.files["roster/nodes/n1.yaml"]), claims }),
    });
    const { units } = (await desk.board()).document;
    expect(units).toContainEqual(expect.objectContaining({ unit: UNIT, applied: [], claimed: ["n1"] }));
  });

  // rollout-model/1.claimed-noop rollout-model/2.unprovable-claimed-only rollout-model/5.both-ok-claimed
  it("with a verify step that always passes runs only once, and is shown as claimed", async () => {
    const desk = deskWith({ steps: { verify: "exit 0", risk: "safe" } });
    // rollout-model/7.apply-0-claimed
    expect(await desk.apply({ unit: UNIT })).toMatchObject({ exit: 0 });
    for (const node of desk.nodes.values()) node.journal = [];
    await desk.reconcile();
    const steps = [...desk.nodes.values()].flatMap(({ journal }) => journal ?? []);
    expect(steps.filter(({ operation }) => operation.do === "run-step")).toHaveLength(0);
    const board = await desk.board();
    expect([board.exit, board.text]).toEqual([1, expect.stringContaining("claimed")]);
  });

  it("with start: manual waits until an operator starts it", async () => {
    const desk = deskWith({ steps: { start: "manual" } });
    const run = await desk.reconcile();
    expect([run.exit, run.next]).toEqual([1, [`rollcall rollout start ${UNIT}`]]);
    expect(passing(desk)).toEqual([false, false, false]);
    await desk.signal("start", UNIT);
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(passing(desk)).toEqual([true, true, true]);
  });

  it("with reboot: if-needed reboots only the nodes that require it", async () => {
    const desk = deskWith({ steps: { reboot: "if-needed" } });
    const n2 = desk.nodes.get("n2");
    if (n2 !== undefined) n2.rebootRequired = true;
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect([...desk.nodes.values()].map(({ boots }) => boots)).toEqual([1, 2, 1]);
  });

  it("shows its overridden registration checks in plan, reconcile and board", async () => {
    const escapes = [{ gate: "node-local-path", reason: "same path everywhere", by: "octocat" }];
    const desk = deskWith({ registration: { escapes } });
    const plan = await desk.plan();
    const run = await desk.reconcile();
    const board = await desk.board();
    for (const { text } of [plan, run, board]) expect(text).toContain("same path everywhere");
  });

  it("that is unsigned runs no command on any node, not even its verify", async () => {
    const desk = deskWith();
    desk.merge({ "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "2", signatures: "required" }) });
    const [reads, changes] = [
      vi.spyOn(MemoryTransport.prototype, "observe"),
      vi.spyOn(MemoryTransport.prototype, "change"),
    ];
    const runs = [await desk.reconcile(), await desk.audit(), await desk.check(), await desk.apply()];
    expect(runs[0]?.text).toContain("not signed");
    const asked = [...reads.mock.calls.map(([, one]) => one), ...changes.mock.calls.map(([, one]) => one.queries)];
    expect(asked.length).toBeGreaterThan(NAMES.length * runs.length);
    expect(asked.flatMap(({ checks }) => checks)).toEqual([]);
    vi.restoreAllMocks();
  });

  it.each([1, 40])(
    "is reapplied to a machine reinstalled %i days later, but only if the signature check passes",
    async (days) => {
      const desk = deskWith();
      await desk.reconcile();
      desk.nowMs += days * 86_400_000;
      desk.nodes.set("n2", debianNode({ name: "another machine" }));
      await desk.audit();
      desk.merge({ "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "3", signatures: "required" }) });
      expect((await desk.reconcile()).text).toContain("not signed");
      expect(passing(desk)).toEqual([true, false, true]);
      desk.merge({ "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "4", signatures: "off" }) });
      expect(await desk.reconcile()).toMatchObject({ exit: 0 });
      expect(passing(desk)).toEqual([true, true, true]);
    },
  );

  // rollout-model/7.apply-2-payload
  it("whose payload changed after registration is refused with exit 2", async () => {
    const desk = deskWith();
    desk.merge({ "parcels/tz/payload/extra": "came later" });
    const apply = await desk.apply({ unit: UNIT });
    expect([apply.exit, apply.text]).toEqual([2, expect.stringContaining("payload-changed")]);
    expect(passing(desk)).toEqual([false, false, false]);
  });

  // rollout-model/7.apply-2-signature
  it("is refused with exit 2 when a required signature is missing", async () => {
    const desk = deskWith();
    desk.merge({ "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "3", signatures: "required" }) });
    const apply = await desk.apply({ unit: UNIT });
    expect([apply.exit, apply.text]).toEqual([2, expect.stringContaining("signature")]);
    expect(passing(desk)).toEqual([false, false, false]);
  });

  // rollout-model/1.status-old-records
  it("has its status computed from markers on each read, and not stored in any file", async () => {
    const desk = deskWith();
    await desk.reconcile();
    expect(desk.files["parcels/tz/registration.yaml"]).toBe(parcelFiles()["parcels/tz/registration.yaml"]);
    expect([...desk.refs.observed.files.keys()].filter((path) => path.includes("status"))).toEqual([]);
    expect((await desk.board()).exit).toBe(0);
    const replaced = JSON.stringify({ ...JSON.parse(desk.files["roster/nodes/n1.yaml"]), machine_id: "f".repeat(64) });
    desk.merge({ "roster/nodes/n1.yaml": replaced });
    const { units } = (await desk.board()).document;
    expect(units).toContainEqual(expect.objectContaining({ unit: UNIT, applied: ["n2", "n3"] }));
  });

  it("that is withdrawn is not applied and does not appear on the board", async () => {
    const desk = deskWith();
    const files = parcelFiles();
    const withdrawn = [{ parcel: "tz", reason: "not needed", by: "octocat", at: "2026-11-30" }];
    const fleet = { ...JSON.parse(files["roster/fleet.yaml"]), withdrawn };
    desk.merge({ "roster/fleet.yaml": JSON.stringify(fleet) });
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(passing(desk)).toEqual([false, false, false]);
    expect((await desk.board()).text).not.toContain(UNIT);
  });
});
