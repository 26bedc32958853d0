import { describe, expect, it } from "vitest";
import { desiredFleet, file, killed, World } from "./reconcile-world.ts";

const OURS = { id: "a".repeat(32), home: "acme/fleet" };
const THEIRS = { id: "b".repeat(32), home: "acme/other" };

const motd = (path: string) => ({ motd: { resources: [file(path, "x\n")], on_release: "remove" } });

/** `adopt` is the timestamp of the node's adopt entry. */
function fleetOf(identity: object, path: string, adopt: string | null = null) {
  const line = adopt === null ? {} : { adopt: { reason: "moved here", by: "octocat", at: adopt } };
  return desiredFleet({ fleet: { fleet: identity }, nodes: { n: { roles: ["motd"], ...line } }, roles: motd(path) });
}

/** Returns two repositories with separate observed state that share one machine. */
function twoFleets() {
  const [ours, theirs] = [new World(["n"]), new World([])];
  const machine = ours.node("n");
  theirs.nodes.set("n", machine);
  const has = (path: string) => machine.files.get(path) !== undefined;
  const at = (minutes: number) => {
    ours.nowMs = Date.parse("2026-12-01T10:00:00Z") + minutes * 60_000;
    theirs.nowMs = ours.nowMs;
    return new Date(ours.nowMs).toISOString().replace(".000Z", "Z");
  };
  return { ours, theirs, machine, has, at };
}

const outcomes = ({ result }: Awaited<ReturnType<World["reconcile"]>>) => result.outcomes.map(({ outcome }) => outcome);

describe("a node that is managed by another fleet", () => {
  it("is refused with foreign-fleet and left unchanged, and the message names its fleet", async () => {
    const { ours, theirs, machine, has } = twoFleets();
    await ours.reconcile(fleetOf(OURS, "/etc/ours"));
    const before = machine.journal?.length;
    const run = await theirs.reconcile(fleetOf(THEIRS, "/etc/theirs"));
    expect(run.result.outcomes).toMatchObject([
      {
        outcome: "foreign-fleet",
        message: expect.stringMatching(/a{32} \(acme\/fleet\).*rollcall node adopt n --reason/),
      },
    ]);
    expect([machine.journal?.length, has("/etc/ours"), has("/etc/theirs")]).toEqual([before, true, false]);
    expect(theirs.observedState.states.get("n")?.markers ?? []).toEqual([]);
    expect((await ours.reconcile(fleetOf(OURS, "/etc/ours2"))).result.units[0]?.standing).toBe("applied");
    expect([has("/etc/ours"), has("/etc/ours2")]).toEqual([false, true]);
  });

  it("is also refused by a fleet that has no id", async () => {
    const { ours, theirs } = twoFleets();
    await ours.reconcile(fleetOf(OURS, "/etc/ours"));
    const nameless = desiredFleet({ nodes: { n: { roles: ["motd"] } }, roles: motd("/etc/theirs") });
    expect(outcomes(await theirs.reconcile(nameless))).toEqual(["foreign-fleet"]);
  });

  it("can be adopted without removing anything that the other fleet created", async () => {
    const { ours, theirs, machine, has, at } = twoFleets();
    await ours.reconcile(fleetOf(OURS, "/etc/ours"));
    const adopt = at(10);
    expect(outcomes(await theirs.reconcile(fleetOf(THEIRS, "/etc/theirs", adopt)))).toEqual(["converged"]);
    expect(machine.authority).toMatchObject({ fleet: THEIRS.id, home: "acme/other" });
    expect([has("/etc/ours"), has("/etc/theirs")]).toEqual([true, true]);
    expect(machine.owned.map(({ id }) => id)).toEqual(["file:/etc/theirs"]);
    at(20);
    expect(outcomes(await ours.reconcile(fleetOf(OURS, "/etc/again")))).toEqual(["foreign-fleet"]);
  });

  it("is adopted even when it needs no other change", async () => {
    const { ours, theirs, machine, at } = twoFleets();
    await ours.reconcile(fleetOf(OURS, "/etc/same"));
    await theirs.reconcile(fleetOf(THEIRS, "/etc/same", at(10)));
    expect([machine.authority?.fleet, machine.owned]).toMatchObject([THEIRS.id, [{ origin: "found" }]]);
  });

  it("can be adopted back, after which the other fleet's older adopt entry has no effect", async () => {
    const { ours, theirs, machine, has, at } = twoFleets();
    await ours.reconcile(fleetOf(OURS, "/etc/ours"));
    const first = at(10);
    await theirs.reconcile(fleetOf(THEIRS, "/etc/theirs", first));
    const second = at(20);
    const back = await ours.reconcile(fleetOf(OURS, "/etc/ours", second));
    expect([outcomes(back), machine.authority?.fleet, has("/etc/theirs")]).toEqual([["converged"], OURS.id, true]);
    at(30);
    expect(outcomes(await theirs.reconcile(fleetOf(THEIRS, "/etc/new", first)))).toEqual(["foreign-fleet"]);
    expect(machine.authority?.fleet).toBe(OURS.id);
  });

  it("keeps the other fleet's files when the adoption is interrupted", async () => {
    const { ours, theirs, has, at } = twoFleets();
    await ours.reconcile(fleetOf(OURS, "/etc/ours"));
    const adopted = fleetOf(THEIRS, "/etc/theirs", at(10));
    for (const moment of [
      { step: 0, operation: 0 },
      { step: 0, operation: 1 },
    ]) {
      const fault = { node: "n", fault: "controller-killed", at: moment, orphan: "dies" } as const;
      await killed(theirs.reconcile(adopted, { faults: [fault] }));
    }
    await theirs.reconcile(adopted);
    expect([has("/etc/ours"), has("/etc/theirs")]).toEqual([true, true]);
  });

  it("is not changed when the other fleet takes it between the check and the apply", async () => {
    const { ours, theirs, has } = twoFleets();
    const beforeChange = async () => void (await theirs.reconcile(fleetOf(THEIRS, "/etc/theirs")));
    const run = await ours.reconcile(fleetOf(OURS, "/etc/ours"), { beforeChange });
    expect([outcomes(run), has("/etc/ours"), has("/etc/theirs")]).toEqual([["foreign-fleet"], false, true]);
    expect(ours.observedState.states.get("n")?.markers.map(({ result }) => result)).toEqual(["released"]);
  });
});
