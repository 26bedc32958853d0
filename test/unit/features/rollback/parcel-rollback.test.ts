import { describe, expect, it } from "vitest";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { type ParcelCase, parcelFiles } from "../../../support/units/parcel-files.ts";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3", "n4"];
const UNIT = "parcel:tz";
const APPLY = "timedatectl set-timezone UTC";
const ROLLBACK = "timedatectl set-timezone CET";

function deskWith(steps: ParcelCase["steps"] = {}): FleetDesk {
  const parcel = parcelFiles({ targets: NAMES, steps: { rollback: ROLLBACK, ...steps } });
  const desk = new FleetDesk(NAMES, { ...fleetFiles(NAMES, 1, "site\n"), ...parcel });
  for (const node of desk.nodes.values()) node.journal = [];
  return desk;
}

async function applied(steps: ParcelCase["steps"] = {}): Promise<FleetDesk> {
  const desk = deskWith(steps);
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  return desk;
}

const machine = (desk: FleetDesk, name: string): MemoryNode => desk.nodes.get(name) as MemoryNode;

const where = (desk: FleetDesk, isSo: (node: MemoryNode) => boolean | undefined): string =>
  NAMES.filter((name) => isSo(machine(desk, name))).join(" ");

const inPlace = (desk: FleetDesk): string => where(desk, ({ passing }) => passing.has("procedure:tz"));

const rolledBackOn = (desk: FleetDesk): string =>
  where(desk, ({ journal }) =>
    journal?.some(({ operation }) => operation.do === "run-step" && operation.step.run === ROLLBACK),
  );

describe("rollback of a command parcel", () => {
  // rollout-model/4.rollback-before
  it("runs the reviewed step everywhere, and holds the parcel until start", async () => {
    const desk = await applied();
    const run = await desk.rollBackParcel([UNIT]);
    expect([run.exit, inPlace(desk)], run.text).toEqual([0, ""]);
    expect(run.text).not.toMatch(/next: *$/m);

    await desk.reconcile();
    expect(inPlace(desk)).toBe("");
    expect(flat((await desk.board()).text)).toContain("rolled back by octocat: it is wrong");
    expect((await desk.status(UNIT)).text).toMatch(/1\/1 rolled back/);
    expect(await desk.rollBackParcel([UNIT])).toMatchObject({ exit: 2 });

    await desk.signal("start", UNIT);
    expect([(await desk.reconcile()).exit, inPlace(desk)]).toEqual([0, "n1 n2 n3 n4"]);
  });

  it("leaves a node alone on which verify passed without apply", async () => {
    const desk = deskWith();
    machine(desk, "n3").passing.add("procedure:tz");
    await desk.reconcile();
    expect(await desk.rollBackParcel([UNIT, "n3"])).toMatchObject({ exit: 2 });
    const run = await desk.rollBackParcel([UNIT]);
    expect([run.exit, rolledBackOn(desk), inPlace(desk)]).toEqual([0, "n1 n2 n4", "n3"]);
    expect(flat(run.text)).toContain("it stays on n3");
  });

  it("covers a node on which apply ran only later", async () => {
    const desk = deskWith();
    machine(desk, "n3").passing.add("procedure:tz");
    await desk.reconcile();
    machine(desk, "n3").passing.clear();
    await desk.audit();
    await desk.apply({ unit: UNIT, nodes: ["n3"] });
    await desk.rollBackParcel([UNIT]);
    expect(rolledBackOn(desk)).toBe("n1 n2 n3 n4");
  });

  it("takes the failed node alone, and the others with a second request", async () => {
    const desk = deskWith();
    machine(desk, "n4").commands.set(APPLY, { exitCode: 3, output: "no bus" });
    expect(flat((await desk.reconcile()).text)).toContain(`rollcall rollback ${UNIT} n4 (undoes it only where`);

    const run = await desk.rollBackParcel([UNIT, "n4"]);
    expect([run.exit, rolledBackOn(desk), inPlace(desk)], run.text).toEqual([0, "n4", "n1 n2 n3"]);
    await desk.reconcile();
    expect(rolledBackOn(desk)).toBe("n4");
    expect([(await desk.rollBackParcel([UNIT])).exit, inPlace(desk)]).toEqual([0, ""]);
  });

  it("does not run again where the failed visit has rolled itself back", async () => {
    const desk = deskWith({ on_failure: "rollback" });
    machine(desk, "n4").commands.set(APPLY, { exitCode: 3, output: "no bus" });
    await desk.reconcile();
    machine(desk, "n4").journal = [];
    expect([(await desk.rollBackParcel([UNIT])).exit, rolledBackOn(desk)]).toEqual([0, "n1 n2 n3"]);
  });

  it.each([
    ["fails", { exitCode: 1, output: "no such zone" }, "no such zone"],
    ["leaves verify passing", { exitCode: 0, output: "", isIdle: true }, "verify-passes"],
  ] as const)("stops at the first node on which the step %s", async (_, result, words) => {
    const desk = await applied();
    for (const node of desk.nodes.values()) node.commands.set(ROLLBACK, result);
    const run = await desk.rollBackParcel([UNIT]);
    await desk.reconcile();
    expect([run.exit, flat(run.text)]).toEqual([1, expect.stringContaining(words)]);
    expect((await desk.rolloutNodes(UNIT)).document).toMatchObject({
      nodes: [1, 0, 0, 0].map((attempts) => ({ attempts })),
    });
    expect(await desk.status(UNIT)).toMatchObject({ exit: 1, document: { rollout: { state: "failed" } } });
    expect(run.text).not.toContain("rollout force");

    for (const node of desk.nodes.values()) node.commands.clear();
    await desk.signal("retry", UNIT);
    await desk.reconcile();
    expect(inPlace(desk)).toBe("");
  });

  it("refuses a node whose file has changed since apply, until it is forced", async () => {
    const desk = await applied({ backup: ["/etc/timezone"] });
    putFile(machine(desk, "n1"), "/etc/timezone", "edited\n");
    const run = await desk.rollBackParcel([UNIT]);
    expect([run.exit, inPlace(desk), flat(run.text)]).toEqual([
      1,
      "n1 n2 n3 n4",
      expect.stringContaining("edited-since"),
    ]);
    expect(run.next.join()).toContain("rollout force");

    await desk.signal("force", UNIT, { reason: "saved it" });
    await desk.reconcile();
    expect(inPlace(desk)).toBe("");
  });

  it("works for a withdrawn parcel, and during a freeze", async () => {
    const desk = await applied();
    const withdrawn = [{ parcel: "tz", reason: "wrong", by: "octocat", at: "2026-11-30" }];
    desk.merge({ "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "3", withdrawn }) });
    await desk.reconcile();
    await desk.freeze("incident");
    const run = await desk.rollBackParcel([UNIT]);
    expect([run.exit, inPlace(desk)], run.text).toEqual([0, ""]);
    expect((await desk.board()).text).not.toContain(UNIT);
  });

  it("goes on without a node that does not answer, which follows later", async () => {
    const desk = await applied();
    desk.faults = [{ node: "n1", fault: "unreachable" }];
    expect([(await desk.rollBackParcel([UNIT])).exit, inPlace(desk)]).toEqual([1, "n1"]);
    desk.faults = [];
    await desk.reconcile();
    expect(inPlace(desk)).toBe("");
  });

  it("is shown by a plan while it is only recorded", async () => {
    const desk = await applied();
    await desk.signal("rollback", UNIT);
    const { text } = await desk.plan();
    expect(text).toContain("to-roll-back");
    expect(text).not.toContain(APPLY);
  });

  it.each([
    [{ rollback: undefined, risk: "safe" }, "names no rollback"],
    [{ rollback: "Restore the snapshot from last night." }, "must be rolled back by hand: Restore"],
    [{ repeat: "manual" }, "recurs"],
  ])("refuses a parcel with %j", async (steps, words) => {
    const desk = await applied(steps);
    const run = await desk.rollBackParcel([UNIT]);
    expect([run.exit, flat(run.text)]).toEqual([2, expect.stringContaining(words)]);
  });
});
