import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { unitKey } from "../../../src/model/node/node-query.ts";
import { EMPTY_OBSERVED_STATE } from "../../../src/observed/observed-state.ts";
import { simulateOperation } from "../../../src/shell/operations/index.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { unitsOf } from "../../../src/units/index.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { FleetDesk } from "../../support/workspace/fleet-desk.ts";
import { DB, groupFiles as files, NAMES, runsBoth } from "./group-files.ts";

const GROUP = "parcel:autumn";
const BROKEN = { code: "write-failed", detail: "it broke", done: false } as const;

/** Runs a group whose second component crashes after it starts on n2. */
async function failing(policy: string): Promise<FleetDesk> {
  const desk = new FleetDesk(NAMES, files(policy));
  for (const node of desk.nodes.values()) runsBoth(node);
  for (const node of desk.nodes.values()) node.journal = [];
  desk.nodes.get("n2")?.crashing.set(unitKey(DB), { afterMs: 1, says: "bad state" });
  expect(await desk.reconcile()).toMatchObject({ exit: 1 });
  return desk;
}

/** Returns `new` or `old` for api and db on each node. */
function versions(desk: FleetDesk): string {
  const of = (node: MemoryNode, program: string) => {
    const entry = node.files.get(`/usr/local/bin/${program}`);
    return entry?.type === "file" && entry.content.sha256 === sha256Hex("v1.5.0") ? "new" : "old";
  };
  return [...desk.nodes.values()].map((node) => `${of(node, "api")}/${of(node, "db")}`).join(" ");
}

describe("an upgrade group with two components", () => {
  // upgrade-rollout/10.order upgrade-rollout/10.component-order upgrade-rollout/3.component-upgrade upgrade-rollout/10.strategy
  it("upgrades one component on all nodes before it starts the next", async () => {
    const desk = new FleetDesk(NAMES, files("manual", { strategy: { type: "all_at_once" } }));
    for (const node of desk.nodes.values()) runsBoth(node);
    const { text } = await desk.plan();
    expect(text).toContain(`its nodes run it with the old db until ${GROUP} is through`);
    expect(text).toContain("parcel:db-v1.5.0 · risky · all_at_once · waits for parcel:api-v1.5.0");
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(versions(desk)).toBe("new/new new/new new/new");
    // upgrade-rollout/10.id upgrade-rollout/10.profiles upgrade-rollout/10.desired-versions upgrade-rollout/21.group-get
    expect((await desk.status(GROUP)).document).toMatchObject({
      id: GROUP,
      state: "completed",
      failure_policy: "manual",
      components: [
        { component: "api", version: "v1.5.0", unit: "parcel:api-v1.5.0", applied: 3 },
        { component: "db", version: "v1.5.0", unit: "parcel:db-v1.5.0", applied: 3 },
      ],
    });
    // upgrade-rollout/11.group upgrade-rollout/11.place
    expect((await desk.status("parcel:db-v1.5.0")).document).toMatchObject({
      rollout: { group: { id: GROUP, index: 1 } },
    });
    const started = (await desk.events(null)).text.split("\n").filter((line) => line.includes("upgrade_started"));
    expect(started.map((line) => JSON.parse(line).data.unit)).toEqual([
      ...NAMES.map(() => "parcel:api-v1.5.0"),
      ...NAMES.map(() => "parcel:db-v1.5.0"),
    ]);
  });

  // upgrade-rollout/10.health-gate
  it("does not start the next component until the previous one is healthy", async () => {
    const desk = new FleetDesk(NAMES, files("manual"));
    for (const node of desk.nodes.values()) runsBoth(node);
    desk.nodes.get("n1")?.crashing.set(unitKey({ name: "api.service", user: null }), { afterMs: 1, says: "bad" });
    expect(await desk.reconcile()).toMatchObject({ exit: 1 });
    expect(versions(desk)).toBe("old/old old/old old/old");
  });

  // upgrade-rollout/10.partial-ok upgrade-rollout/10.partial-state
  it("with partial_ok keeps the successful upgrades after a failure", async () => {
    const desk = await failing("partial_ok");
    expect(versions(desk)).toMatch(/^new\/(new|old) new\/old new\/(new|old)$/);
    expect(await desk.status(GROUP)).toMatchObject({ exit: 1, document: { state: "partial" } });
  });

  // upgrade-rollout/10.rollback-all upgrade-rollout/22.told-rollback
  it("with rollback_all rolls back every component in reverse order, and does not retry", async () => {
    const desk = await failing("rollback_all");
    expect(versions(desk)).toBe("old/old old/old old/old");
    const back = (await desk.events(null)).text.split("\n").filter((line) => line.includes("rollback_initiated"));
    expect(back).toHaveLength(2);
    const stops = desk.nodes
      .get("n1")
      ?.journal?.flatMap(({ operation }) => (operation.do === "stop-service" ? operation.unit.name : []));
    expect(stops).toEqual(["api.service", "db.service", "db.service", "api.service"]);
    expect(await desk.reconcile()).toMatchObject({ exit: 1 });
    expect(versions(desk)).toBe("old/old old/old old/old");
  });

  // upgrade-rollout/21.group-start upgrade-rollout/21.group-cancel upgrade-rollout/21.group-create
  it("with start: manual waits, and can be canceled and started as a whole", async () => {
    const desk = new FleetDesk(NAMES, files("manual", { start: "manual" }));
    for (const node of desk.nodes.values()) runsBoth(node);
    await desk.reconcile();
    expect(versions(desk)).toBe("old/old old/old old/old");
    expect((await desk.status(GROUP)).next).toEqual([`rollcall rollout start ${GROUP}`]);
    expect(await desk.signal("cancel", GROUP)).toMatchObject({ exit: 0 });
    await desk.reconcile();
    expect(versions(desk)).toBe("old/old old/old old/old");
    expect(await desk.signal("start", GROUP)).toMatchObject({ exit: 0 });
    await desk.reconcile();
    expect(versions(desk)).toContain("new/");
  });

  // upgrade-rollout/10.signals
  it("goes on after its first component is skipped, and ends as partial", async () => {
    const desk = new FleetDesk(NAMES, files("manual"));
    for (const node of desk.nodes.values()) {
      runsBoth(node);
      node.crashing.set(unitKey({ name: "api.service", user: null }), {
        afterMs: 1,
        says: "bad",
        where: (own) => versions(desk).includes("new/") && own === node,
      });
    }
    await desk.reconcile();
    expect(await desk.signal("skip", GROUP, { nodes: ["api"], reason: "later" })).toMatchObject({ exit: 0 });
    await desk.reconcile();
    expect([versions(desk), (await desk.status(GROUP)).document.state]).toEqual(["old/new old/new old/new", "partial"]);
  });

  // upgrade-rollout/10.manual upgrade-rollout/10.status upgrade-rollout/21.group-status
  it("with failure_policy: manual waits after a failure, and can be rolled back as a whole", async () => {
    const desk = await failing("manual");
    expect((await desk.status(GROUP)).text).toContain(`rollcall rollback ${GROUP}`);
    expect(await desk.signal("resume", GROUP)).toMatchObject({
      exit: 2,
      text: expect.stringContaining("rollcall rollout retry parcel:db-v1.5.0"),
    });
    expect(await desk.signal("rollback", GROUP, { reason: "slow" })).toMatchObject({ exit: 0 });
    await desk.reconcile();
    expect(versions(desk)).toBe("old/old old/old old/old");
  });
});

it("other upgrades skip a node whose rollback failed, until the failed upgrade is retried", async () => {
  const { "parcels/autumn/parcel.yaml": _, "parcels/autumn/registration.yaml": __, ...rest } = files("manual");
  const desk = new FleetDesk(NAMES, rest);
  for (const node of desk.nodes.values()) runsBoth(node);
  Object.assign(desk.nodes.get("n1") ?? {}, { undoFails: true });
  desk.faults = [
    { node: "n1", fault: "effect-fails", step: 5, operation: 0, ...BROKEN, on: { kind: "change", nth: 0 } },
  ];
  await desk.reconcile();
  expect(versions(desk)).toMatch(/^\w+\/old old\/new old\/new$/);
  expect((await desk.board()).text.replace(/\s+/g, " ")).toContain("parcel:api-v1.5.0 failed there and could not be");
  desk.faults = [];
  Object.assign(desk.nodes.get("n1") ?? {}, { undoFails: false });
  expect(await desk.signal("retry", "parcel:api-v1.5.0")).toMatchObject({ exit: 0 });
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  expect(versions(desk)).toBe("new/new new/new new/new");
});

it("an upgrade group is rolled back on the reachable nodes while one node is unreachable", async () => {
  const desk = new FleetDesk(NAMES, files("manual"));
  for (const node of desk.nodes.values()) runsBoth(node);
  await desk.reconcile();
  desk.faults = [{ node: "n3", fault: "unreachable" }];
  await desk.signal("rollback", GROUP, { reason: "slow" });
  await desk.reconcile();
  await desk.reconcile();
  expect(versions(desk)).toBe("old/old old/old new/new");
});

it("a scheduled run starts an upgrade group only within rollout.hours, but rolls it back at any time", async () => {
  const fleet = { version: "3", generation: "2", signatures: "off", rollout: { hours: "Mon-Fri 09:00-17:00 UTC" } };
  const desk = new FleetDesk(NAMES, { ...files("manual"), "roster/fleet.yaml": JSON.stringify(fleet) });
  for (const node of desk.nodes.values()) runsBoth(node);
  const night = Date.parse("2026-11-30T23:00:00Z");
  desk.nowMs = night;
  await desk.reconcile(true);
  expect(versions(desk)).toBe("old/old old/old old/old");
  expect(await desk.status(GROUP)).toMatchObject({ document: { state: "pending" } });
  await desk.reconcile();
  expect(versions(desk)).toBe("new/new new/new new/new");
  await desk.signal("rollback", GROUP, { reason: "slow" });
  await desk.reconcile(true);
  expect(versions(desk)).toBe("old/old old/old old/old");
});

it("an upgrade group suggests rollout skip for a node that it may have cut off, and then continues", async () => {
  const desk = new FleetDesk(NAMES, files("manual"));
  for (const node of desk.nodes.values()) runsBoth(node);
  desk.faults = [{ node: "n1", fault: "link-lost", at: "begin", orphan: "dies" }];
  await desk.reconcile();
  desk.faults = [{ node: "n1", fault: "unreachable" }];
  await desk.reconcile();
  const { text } = await desk.status(GROUP);
  expect(text).toContain('rollcall rollout skip parcel:api-v1.5.0 n1 --reason "…"');
  const skip = { nodes: ["n1"], reason: "broken" };
  expect(await desk.signal("skip", "parcel:api-v1.5.0", skip)).toMatchObject({ exit: 0 });
  await desk.reconcile();
  expect(versions(desk)).toMatch(/^old\/old new\/\w+ new\/\w+$/);
});

it("a failed unmerged upgrade group does not roll back an upgrade that is on main", async () => {
  const all = files("rollback_all");
  const onMain = Object.fromEntries(Object.entries(all).filter(([path]) => !/autumn|db/.test(path)));
  const desk = new FleetDesk(NAMES, onMain);
  for (const node of desk.nodes.values()) runsBoth(node);
  desk.merge({ "roster/profiles/db.yaml": all["roster/profiles/db.yaml"] ?? "" });
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  expect(versions(desk)).toBe("new/old new/old new/old");
  const merged = desk.files;
  Object.assign(desk, { files: all, isMerged: false });
  desk.nodes.get("n2")?.crashing.set(unitKey(DB), { afterMs: 1, says: "bad state" });
  expect(await desk.apply({ allowUnmerged: true, reason: "a trial" })).toMatchObject({ exit: 1 });
  Object.assign(desk, { files: merged, isMerged: true });
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  expect(versions(desk)).toMatch(/^new\/new new\/\w+ new\/new$/);
});

it("an unsigned upgrade is not applied, and an unsigned group blocks its components", async () => {
  const { "parcels/autumn/parcel.yaml": _, "parcels/autumn/registration.yaml": __, ...rest } = files("manual");
  const registration = rest["parcels/api-v1.5.0/registration.yaml"] ?? "";
  const desk = new FleetDesk(NAMES, {
    ...rest,
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "2", signatures: "required" }),
    // The registration names an unknown node, but the upgrade still targets the nodes with its profile.
    "parcels/api-v1.5.0/registration.yaml": registration.replace('"n1"', '"gone"'),
  });
  for (const node of desk.nodes.values()) runsBoth(node);
  expect(await desk.reconcile()).toMatchObject({ exit: 1, text: expect.stringContaining("the parcel is not signed") });
  expect(versions(desk)).toBe("old/old old/old old/old");

  const { state } = loadDesired(
    textFiles(files("manual", { strategy: { type: "all_at_once", skip_validation: true } })),
  );
  const group = state?.parcels.get("autumn");
  if (state === null || group === undefined) throw new Error("no group");
  const refusal = { detail: "the parcel is not signed", advice: [] };
  const parcels = new Map([...state.parcels, ["autumn", { ...group, refusal }]]);
  const detail = "its group autumn: the parcel is not signed";
  expect(unitsOf({ ...state, parcels }, EMPTY_OBSERVED_STATE)).toMatchObject([
    { refusal: { detail } },
    { refusal: { detail } },
  ]);
});

it("an upgrade can join a second group only after the first group is withdrawn", () => {
  const all = files("manual");
  const again = Object.entries(all).flatMap(([path, text]) =>
    path.includes("autumn") ? [[path.replace("autumn", "winter"), text.replace('"autumn"', '"winter"')]] : [],
  );
  const codes = (withdrawn: readonly object[]) => {
    const fleet = JSON.stringify({ version: "3", generation: "2", signatures: "off", withdrawn });
    const read = loadDesired(textFiles({ ...all, ...Object.fromEntries(again), "roster/fleet.yaml": fleet }));
    return read.diagnostics.map(({ code }) => code);
  };
  expect(codes([])).toContain("component-order");
  expect(codes([{ parcel: "autumn", reason: "later", by: "octocat", at: "2026-11-30T10:00:00Z" }])).toEqual([]);
});

it("a parcel waits for a parcel in its after list, even one that was registered later", async () => {
  const { "parcels/autumn/parcel.yaml": _, "parcels/autumn/registration.yaml": __, ...rest } = files("manual");
  const api = JSON.parse(rest["parcels/api-v1.5.0/parcel.yaml"] ?? "");
  const db = JSON.parse(rest["parcels/db-v1.5.0/registration.yaml"] ?? "");
  const desk = new FleetDesk(NAMES, {
    ...rest,
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "3", signatures: "off" }),
    "parcels/api-v1.5.0/parcel.yaml": JSON.stringify({ ...api, after: ["parcel:db-v1.5.0"] }),
    "parcels/db-v1.5.0/registration.yaml": JSON.stringify({ ...db, generation: "3" }),
  });
  for (const node of desk.nodes.values()) runsBoth(node);
  for (const node of desk.nodes.values()) node.crashing.set(unitKey(DB), { afterMs: 1, says: "bad state" });
  expect(await desk.reconcile()).toMatchObject({ exit: 1 });
  expect(versions(desk)).toBe("old/old old/old old/old");
});

it.each([
  // upgrade-rollout/10.failure-policy
  ["no policy", { failure_policy: undefined }, "missing-key"],
  // upgrade-rollout/10.unique-places
  ["two components at one place", order("0", "0"), "component-order"],
  // upgrade-rollout/10.whole
  ["a version without a component", { desired_versions: { api: "v1.5.0", db: "v1.5.0", ui: "v1" } }, "component-order"],
  ["one upgrade for two components", order("0", "1", "api-v1.5.0"), "component-order"],
  ["another version than that of the upgrade", { desired_versions: { api: "v1.6.0", db: "v1.5.0" } }, "other-version"],
])("validation rejects an upgrade group with %s", (_what, more, code) => {
  const { diagnostics } = loadDesired(textFiles(files("manual", more)));
  expect(diagnostics.map((one) => one.code)).toEqual([code]);
});

function order(first: string, second: string, upgrade = "db-v1.5.0") {
  return {
    component_order: [
      { component: "api", index: first, upgrade: "api-v1.5.0" },
      { component: "db", index: second, upgrade },
    ],
  };
}

describe("a rollback_all group whose service stays down after the rollback", () => {
  it("is failed in every status until the service is back", async () => {
    const desk = await failing("rollback_all");
    const n2 = desk.nodes.get("n2") as MemoryNode;
    expect(versions(desk)).toBe("old/old old/old old/old");
    expect(await desk.status(GROUP)).toMatchObject({ exit: 1, document: { state: "failed" } });
    expect(await desk.status("parcel:db-v1.5.0")).toMatchObject({
      exit: 1,
      document: { rollout: { state: "failed" } },
    });
    const board = await desk.board();
    expect([board.exit, board.text]).toEqual([1, expect.stringContaining("failed-rollback")]);
    expect((await desk.status("parcel:api-v1.5.0")).text).toContain(`rolled back by ${GROUP}`);

    n2.crashing.clear();
    expect(simulateOperation(n2, { do: "start-unit", unit: DB })).toBeNull();
    await desk.signal("retry", "parcel:db-v1.5.0");
    await desk.reconcile();
    expect((await desk.status(GROUP)).document).toMatchObject({ state: "rolled_back" });
  });
});

describe("a service that systemd keeps restarting", () => {
  function crashLoop(desk: FleetDesk): void {
    const { runtime } = desk.nodes.get("n2");
    const waiting = { activeState: "activating", subState: "auto-restart", result: "exit-code", turnsAtMs: null };
    runtime.set(unitKey(DB), { ...runtime.get(unitKey(DB)), ...waiting, restarts: 9 });
  }

  it("does not count as rolled back", async () => {
    const desk = await failing("rollback_all");
    crashLoop(desk);
    await desk.signal("retry", "parcel:db-v1.5.0");
    await desk.reconcile();
    expect((await desk.status(GROUP)).document).toMatchObject({ state: "failed" });
  });

  it("fails the audit of its upgrade, also without a health check", async () => {
    const desk = new FleetDesk(NAMES, files("manual"));
    for (const node of desk.nodes.values()) runsBoth(node);
    await desk.reconcile();
    crashLoop(desk);
    expect(await desk.audit()).toMatchObject({ exit: 1, text: expect.stringContaining("unhealthy") });
  });
});

it("the status of a rolled-back group and that of its components both exit 1", async () => {
  const desk = new FleetDesk(NAMES, files("manual"));
  for (const node of desk.nodes.values()) runsBoth(node);
  await desk.reconcile();
  await desk.signal("rollback", GROUP);
  await desk.reconcile();
  for (const unit of [GROUP, "parcel:db-v1.5.0"])
    expect(await desk.status(unit)).toMatchObject({ exit: 1, text: expect.stringContaining("rolled back") });
});

it("a node on which the old version no longer starts can be left out of the rollback, as the status says", async () => {
  const desk = new FleetDesk(NAMES, files("manual"));
  for (const node of desk.nodes.values()) runsBoth(node);
  await desk.reconcile();
  const where = () => versions(desk).split(" ")[1].endsWith("old");
  desk.nodes.get("n2").crashing.set(unitKey(DB), { afterMs: 1, says: "newer data", where });
  await desk.signal("rollback", GROUP);
  await desk.reconcile();
  expect((await desk.board()).text).toContain("rollout skip parcel:db-v1.5.0 n2");

  await desk.signal("skip", "parcel:db-v1.5.0", { nodes: ["n2"], reason: "keep it" });
  await desk.reconcile();
  expect(versions(desk)).toBe("old/old old/new old/old");
  expect((await desk.status(GROUP)).document).toMatchObject({ state: "partial" });
});
