import { describe, expect, it } from "vitest";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { machineOf } from "../../invariants/laws/world/machines.ts";
import { type ParcelCase, parcelFiles } from "../../support/units/parcel-files.ts";
import { upgradeFromEarlierRelease } from "../../support/workspace/earlier-release.ts";
import { FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3", "n4"];
const UNIT = "parcel:tz";

function nodeFile(name: string, more: object = {}): Record<string, string> {
  const node = { name, class: "server", address: `${name}.example.org`, roles: ["web"], ...more };
  return { [`roster/nodes/${name}.yaml`]: JSON.stringify(node) };
}

function deskWith(given: ParcelCase): FleetDesk {
  return new FleetDesk(NAMES, {
    ...fleetFiles(NAMES, 1, "site\n"),
    ...nodeFile("n4", { class: "desktop" }),
    ...parcelFiles({ targets: NAMES, ...given }),
  });
}

const ranOn = (desk: FleetDesk): string =>
  [...desk.nodes].flatMap(([name, node]) => (node.passing.has("procedure:tz") ? name : [])).join(" ");

describe("a parcel whose verify step proves nothing", () => {
  // rollout-model/4.claimed-no-gate
  it.each(["exit 0", "systemctl status api | head -3"])(
    "waits for approve-canary after each canary wave (verify: %s)",
    async (verify) => {
      const desk = deskWith({ steps: { verify } });
      for (const expected of ["n1", "n1 n4"]) {
        await desk.reconcile();
        await desk.apply({ unit: UNIT });
        const run = await desk.reconcile();
        expect([ranOn(desk), run.exit, run.next[0]]).toEqual([
          expected,
          1,
          expect.stringContaining(`approve-canary ${UNIT}`),
        ]);
        expect(await desk.signal("approve-canary", UNIT)).toMatchObject({ exit: 0 });
        expect(await desk.signal("approve-canary", UNIT)).toMatchObject({ exit: 2 });
      }
      await desk.reconcile();
      expect(ranOn(desk)).toBe("n1 n2 n3 n4");
      expect(await desk.board()).toMatchObject({ exit: 1 });
    },
  );

  it("stays blocked after its canary leaves the roster, until it is forced", async () => {
    const desk = deskWith({ steps: { verify: "exit 0" } });
    await desk.reconcile();
    const { "roster/nodes/n1.yaml": _removed, ...files } = desk.files;
    desk.files = files;
    await desk.reconcile();
    expect(ranOn(desk)).toBe("n1");
    await desk.signal("force", UNIT, { reason: "checked" });
    await desk.reconcile();
    expect(ranOn(desk)).toBe("n1 n2 n3 n4");
  });
});

describe("a parcel that has already been applied", () => {
  it("does not run on new hardware under the same node name unless it is applied explicitly", async () => {
    const desk = deskWith({ targets: ["n1"] });
    await desk.reconcile();
    desk.nodes.set("n1", debianNode({ name: "new hardware" }));
    desk.merge(nodeFile("n1", { address: "new.example.org" }));
    expect((await desk.plan()).text).toContain("/etc/site");
    await desk.reconcile();
    await desk.reconcile();
    await desk.apply();
    expect(ranOn(desk)).toBe("");
    expect(await desk.board()).toMatchObject({ exit: 1, next: [`rollcall apply --unit ${UNIT} n1`] });
    await desk.apply({ unit: UNIT, nodes: ["n1"] });
    expect([ranOn(desk), (await desk.board()).exit]).toEqual(["n1", 0]);
  });

  it("stays applied when the same machine gets another address", async () => {
    const desk = deskWith({ targets: ["n1"] });
    await desk.reconcile();
    desk.merge(nodeFile("n1", { address: "new.example.org" }));
    expect([(await desk.reconcile()).exit, (await desk.board()).exit]).toEqual([0, 0]);
  });

  it("does not run on a new machine that takes over the name of a renamed one", async () => {
    const desk = deskWith({ targets: ["n1"] });
    await desk.reconcile();
    const { "roster/nodes/n1.yaml": _removed, ...files } = desk.files;
    desk.files = files;
    desk.nodes.set("old", desk.nodes.get("n1")).set("n1", debianNode({ name: "new hardware" }));
    desk.merge(nodeFile("old", { address: "n1.example.org", aliases: ["n1"] }));
    await desk.reconcile();
    desk.merge({
      ...nodeFile("old", { address: "n1.example.org" }),
      ...nodeFile("n1", { address: "new.example.org" }),
    });
    await desk.reconcile();
    await desk.reconcile();
    expect(ranOn(desk)).toBe("old");
  });

  it("does not run on a reinstalled machine until a plan has shown it", async () => {
    const desk = deskWith({ targets: ["n1"] });
    await desk.reconcile();
    desk.nodes.set("n1", debianNode({ name: "reinstalled" }));
    desk.merge({ "host-roles/web.yaml": fleetFiles(NAMES, 2, "new\n")["host-roles/web.yaml"] });
    await desk.reconcile();
    expect(ranOn(desk)).toBe("");
    expect((await desk.plan()).text).toContain("timedatectl");
  });
});

it("a failed parcel keeps a removed role's files on every node until it succeeds", async () => {
  const desk = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "site\n", { on_release: "remove" }));
  await desk.reconcile();
  for (const name of NAMES) desk.merge(nodeFile(name, { roles: [] }));
  desk.merge(parcelFiles({ targets: NAMES }));
  desk.nodes.get("n1").commands.set("timedatectl set-timezone UTC", { exitCode: 1, output: "" });
  const kept = () => [...desk.nodes.values()].filter(({ files }) => files.get("/etc/site") !== undefined).length;
  await desk.reconcile();
  expect(kept()).toBe(4);
  desk.nodes.get("n1").commands.clear();
  await desk.signal("retry", UNIT);
  await desk.reconcile();
  expect(kept()).toBe(0);
});

it("a risk: safe change that cut off all its nodes fails the run and is not applied to a new node", async () => {
  const desk = new FleetDesk(NAMES, fleetFiles(["n1", "n2"], 1, "site\n", { risk: "safe" }));
  desk.faults = ["n1", "n2"].map((node) => ({
    node,
    fault: "link-lost",
    at: { step: 0, operation: 1 },
    orphan: "dies",
  }));
  await desk.reconcile();
  desk.faults = ["n1", "n2"].map((node) => ({ node, fault: "unreachable" }));
  desk.merge(nodeFile("n3"));
  expect(await desk.reconcile()).toMatchObject({ exit: 1 });
  expect(desk.nodes.get("n3").files.get("/etc/site")).toBeUndefined();
});

it("reconcile exits 1 when one unit reached no node, even though others are applied", async () => {
  const desk = deskWith({ targets: ["n1"] });
  desk.faults = [{ node: "n1", fault: "unreachable" }];
  expect(await desk.reconcile()).toMatchObject({ exit: 1 });
});

it.each([0, 1])("rollout start starts a parcel with start: manual after %i earlier runs", async (runs) => {
  const desk = deskWith({ steps: { start: "manual" } });
  if (runs > 0) await desk.reconcile();
  expect([ranOn(desk), (await desk.signal("start", UNIT)).exit]).toEqual(["", 0]);
  for (const answer of [await desk.log(null), await desk.metrics(), await desk.events(null), await desk.reconcile()])
    expect(answer.exit).toBe(0);
  expect(ranOn(desk)).toBe("n1 n2 n3 n4");
});

it.each([
  [["n1", "n2"], "n1", "n1 n2"],
  [["n2"], "", "n2"],
])(
  "on macOS, a parcel for %j that 0.1.0 skipped waits for resume, and roles never run",
  async (targets, first, all) => {
    const desk = deskWith({ targets });
    // That release treated macOS as this one treats Windows.
    desk.merge(nodeFile("n2", { os: "windows" }));
    await desk.reconcile();
    desk.files = { ...desk.files, ...nodeFile("n2", { os: "macos" }) };
    await upgradeFromEarlierRelease(desk, { sideFiles: {} });

    await desk.audit();
    const { next } = await desk.reconcile();
    expect([ranOn(desk), next[0]]).toEqual([first, `rollcall rollout resume ${UNIT}`]);

    await desk.signal("resume", UNIT);
    await desk.reconcile();
    expect([ranOn(desk), desk.nodes.get("n2").files.get("/etc/site")]).toEqual([all, undefined]);
  },
);

it("adding a fleet id keeps running agents active, and stops one that is declared stopped", async () => {
  const agents = (state: string) =>
    nodeFile("n1", {
      agents: [
        { name: "a", launch: { command: "sh" } },
        { name: "b", desired_state: state, launch: { command: "sh" } },
      ],
    });
  const desk = new FleetDesk([], { ...fleetFiles([], 1, "site\n"), ...agents("running") });
  desk.nodes.set("n1", machineOf("n1", "n1"));
  await desk.reconcile();
  desk.merge({
    ...agents("stopped"),
    "roster/fleet.yaml": "version: 3\ngeneration: 2\nfleet: { id: 0123456789abcdef }\n",
  });
  expect([(await desk.reconcile()).exit, (await desk.audit()).exit]).toEqual([0, 0]);
  expect(
    ["a", "b"].map(
      (name) => desk.nodes.get("n1").runtime.get(`rollcall-agent@${name}.service`)?.activeState === "active",
    ),
  ).toEqual([true, false]);
});
