import { describe, expect, it } from "vitest";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { advanceTime } from "../../../../src/simulation/passing-time.ts";
import { desiredFleet, file, type RunSettings, World } from "../run/reconcile-world.ts";

const UNIT = "/etc/systemd/system/app.service";
const STILL_UNHEALTHY = { outcome: "failed-rollback", message: expect.stringMatching(/^restored, still unhealthy: /) };
const VISIT_MS = 100_000;

function textOn(node: MemoryNode, path = "/etc/app"): string {
  const entry = node.files.get(path);
  return entry?.type === "file" ? contentText(entry.content) : "";
}

/** A role with a secret, a health check, and a service that restarts when its file changes. */
function appFleet(names: readonly string[], version: number, more: object = {}): DesiredState {
  const resources = [
    file("/etc/app", `version ${version}`, { restarts: ["app.service"], ...more }),
    { type: "env", path: "/etc/app.env", vars: { TOKEN: { secret_ref: "env:TOKEN" } } },
    file(UNIT, "[Service]\nExecStart=/bin/app\nRestart=always\n"),
    { type: "systemd_unit", name: "app.service", state: "started", unit_file: UNIT },
  ];
  return desiredFleet({
    fleet: { secrets: { env: ["TOKEN"] } },
    nodes: Object.fromEntries(names.map((name, index) => [name, { roles: ["app"], address: `192.0.2.${index + 1}` }])),
    roles: { app: { version: String(version), health: ["pg_isready"], resources } },
  });
}

/** Applies version 1. `lifetimeMs` says how long the service lives when it starts, and null is forever. */
async function appWorld(names: readonly string[], lifetimeMs: (node: MemoryNode) => number | null = () => null) {
  const world = new World(names, { "env:TOKEN": "a-long-token" });
  await world.reconcile(appFleet(names, 1));
  for (const node of world.nodes.values())
    node.crashing.get = () => {
      const afterMs = lifetimeMs(node);
      return afterMs === null ? undefined : { afterMs, says: "out of memory" };
    };
  /** While one node is changed, time passes on the controller and on the others. */
  const onChange: RunSettings["onChange"] = (name, { steps }) => {
    if (steps.length === 0) return;
    world.nowMs += VISIT_MS;
    for (const [other, node] of world.nodes) if (other !== name) advanceTime(node, VISIT_MS);
  };
  const update = async (more: object = {}, settings: RunSettings = {}) =>
    (await world.reconcile(appFleet(names, 2, more), { onChange, ...settings })).result.outcomes;
  return { world, update, texts: () => [...world.nodes.values()].map((node) => textOn(node)) };
}

/** Makes the health check fail whenever `isFailing` says so. */
function failCheck(node: MemoryNode, isFailing: () => boolean): void {
  node.program = (_node, run) => (run === "pg_isready" && isFailing() ? { exitCode: 1, output: "refused" } : undefined);
}

/** Returns a test that becomes true with version 2, and stays true. */
function sinceVersion2(): (node: MemoryNode) => boolean {
  const seen = new Set<MemoryNode>();
  return (node) => (textOn(node) === "version 2" ? seen.add(node) : seen).has(node);
}

describe("a rollback", () => {
  it("is a failed one if a check that passed before the change still fails", async () => {
    const { world, update, texts } = await appWorld(["n1"]);
    const isWrecked = sinceVersion2();
    failCheck(world.node("n1"), () => isWrecked(world.node("n1")));
    expect(await update()).toMatchObject([STILL_UNHEALTHY]);
    expect(texts()).toEqual(["version 1"]);
  });

  it("is a failed one if the restored service does not stay up", async () => {
    const isWrecked = sinceVersion2();
    const { update, texts } = await appWorld(["n1"], (node) => (isWrecked(node) ? 3000 : null));
    const message = expect.stringMatching(/^restored, still unhealthy: app.service did not stay up/);
    expect(await update()).toMatchObject([{ outcome: "failed-rollback", message }]);
    expect(texts()).toEqual(["version 1"]);
  });

  it("is not blamed for a check that already failed before the change", async () => {
    const { world, update } = await appWorld(["n1"], (node) => (textOn(node) === "version 2" ? 3000 : null));
    failCheck(world.node("n1"), () => true);
    expect(await update()).toMatchObject([{ outcome: "rolled-back" }]);
  });

  it.each([
    [true, STILL_UNHEALTHY],
    [false, { outcome: "rolled-back" }],
  ])("that the node ran after its controller was killed is judged too (wrecked: %s)", async (isWrecked, expected) => {
    const { world, update, texts } = await appWorld(["n1"]);
    const faults = [
      { node: "n1", on: { kind: "change", nth: 0 }, fault: "controller-killed", at: "end", orphan: "dies" },
    ] as const;
    await expect(update({ confirm: "true" }, { faults })).rejects.toThrow();
    advanceTime(world.node("n1"), 600_000);
    failCheck(world.node("n1"), () => isWrecked);
    expect(await update({ confirm: "true" })).toMatchObject([expected]);
    expect(texts()).toEqual(["version 1"]);
  });

  it("of a joint visit is judged after all of its roles are rolled back", async () => {
    const fleetWith = (...roles: string[]): DesiredState =>
      desiredFleet({
        nodes: { n1: { roles: ["base", ...roles] } },
        roles: {
          base: { health: ["pg_isready"], resources: [file("/etc/base", "x")] },
          a: { resources: [file("/etc/a", "x")] },
          b: { resources: [file("/etc/b", "x")] },
        },
      });
    for (const isLasting of [false, true]) {
      const world = new World(["n1"]);
      const node = world.node("n1");
      await world.reconcile(fleetWith());
      let wasBroken = false;
      failCheck(node, () => {
        wasBroken = textOn(node, "/etc/b") !== "" || (wasBroken && isLasting);
        return wasBroken;
      });
      const expected = isLasting ? STILL_UNHEALTHY : { outcome: "rolled-back" };
      expect((await world.reconcile(fleetWith("a", "b"))).result.outcomes).toMatchObject([expected, expected]);
    }
  });
});

describe("a service that crashes after its health wait", () => {
  const finalOutcomes = (outcomes: readonly { node: string; outcome: string }[]) =>
    Object.fromEntries(outcomes.map(({ node, outcome }) => [node, outcome]));
  const crashesLate = (node: MemoryNode): number | null => (textOn(node) === "version 2" ? 95_000 : null);

  it.each([{}, { confirm: "true" }])("is rolled back on every changed node, with secrets and %j", async (more) => {
    const { update, texts } = await appWorld(["n1", "n2"], crashesLate);
    expect(finalOutcomes(await update(more))).toEqual({ n1: "rolled-back", n2: "rolled-back" });
    expect(texts()).toEqual(["version 1", "version 1"]);
  });

  it("stays on a node where it outlives the failed one", async () => {
    const { world, update, texts } = await appWorld(["n1", "n2"], (node) =>
      node === world.node("n1") ? crashesLate(node) : null,
    );
    expect(finalOutcomes(await update())).toEqual({ n1: "rolled-back", n2: "converged" });
    expect(texts()).toEqual(["version 1", "version 2"]);
    expect(world.node("n2").undo.size).toBe(0);
  });

  it("makes the run watch the others for at most five minutes", async () => {
    const { world, update } = await appWorld(["n1", "n2"], (node) =>
      node === world.node("n1") ? crashesLate(node) : null,
    );
    let watchedMs = 0;
    const onChange: RunSettings["onChange"] = (name, { steps, healthWait }) => {
      if (name !== "n2") return;
      if (steps.length === 0) watchedMs += healthWait?.ms ?? 0;
      else {
        world.nowMs += 480_000;
        advanceTime(world.node("n1"), VISIT_MS);
      }
    };
    await update({}, { onChange });
    expect(watchedMs).toBe(300_000);
  });

  it("is a failed rollback if the node stays unhealthy", async () => {
    const { world, update } = await appWorld(["n1", "n2"], crashesLate);
    let hasCrashed = false;
    const node = world.node("n1");
    failCheck(node, () => (hasCrashed ||= (node.runtime.get("app.service")?.restarts ?? 0) > 0));
    expect((await update()).findLast((one) => one.node === "n1")).toMatchObject(STILL_UNHEALTHY);
  });
});

it("the next run deletes the rollbacks that a killed run left after its successes", async () => {
  const { world, update } = await appWorld(["n1", "n2"]);
  const faults = [
    { node: "n2", on: { kind: "change", nth: 0 }, fault: "controller-killed", at: "end", orphan: "dies" },
  ] as const;
  await expect(update({}, { faults })).rejects.toThrow();
  const stored = (): number[] => [...world.nodes.values()].map(({ undo }) => undo.size);
  expect(stored()).toEqual([1, 1]);
  await world.reconcile(appFleet(["n1", "n2"], 2));
  expect(stored()).toEqual([0, 0]);
});
