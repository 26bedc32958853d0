import { describe, expect, it } from "vitest";
import { simulatedImageId } from "../../../../src/simulation/stacks/memory-engine.ts";
import { startUnit } from "../../../../src/simulation/units/unit-operations.ts";
import { flat, spoil } from "../../../support/units/upgrade-desk.ts";
import { runs, upgradeFiles } from "../../../support/units/upgrade-files.ts";
import { file, Staged } from "./staged-fleet.ts";

const UNIT_FILE = "[Service]\nExecStart=/bin/app\nExecReload=/bin/true\n";
const started = (name) => ({ type: "systemd_unit", name: `${name}.service`, state: "started" });
const service = (name) => [file(`/etc/systemd/system/${name}.service`, UNIT_FILE), started(name)];
const named = (fleet, role, resources, more = {}) => ({
  [`host-roles/${role}.yaml`]: Object.values(fleet.role(resources, { role, ...more }))[0],
});
const unstaged = (node) => new Staged({ stages: undefined }, node);
const operations = ({ desk }, node) =>
  desk.sent.flatMap((one) => (one.node === node ? one.steps.flatMap((step) => step.operations) : []));

function stack(fleet, services, resource = {}, role = {}) {
  return {
    ...fleet.role([{ type: "compose", name: "shop", source: "shop", ...resource }], role),
    "host-roles/web/files/shop/compose.yaml": JSON.stringify({ services }),
  };
}

describe("a role that restarts Docker", () => {
  const app = { app: { image: "app:1", restart: "always" } };
  const drain = { drain: { out: "take out", in: "put back" } };
  const settings = (content) => [
    { type: "directory", path: "/etc/docker" },
    file("/etc/docker/daemon.json", content, { restarts: ["docker.service"] }),
    ...service("docker"),
  ];
  const drains = (fleet) => operations(fleet, "p1").filter(({ run }) => run?.endsWith("take out")).length;

  it.each([
    ["{}", [], 1],
    ['{"live-restore": true}', [], 0],
    ['{"live-restore": true}', ["127.0.0.1:3001:8000"], 1],
  ])(
    "drains the stacks for its change, and with %s and the ports %j, %d times for a restart",
    async (content, ports, count) => {
      const fleet = unstaged();
      await fleet.stage(stack(fleet, { app: { ...app.app, ports } }, {}, drain));
      fleet.merge({ ...named(fleet, "docker", settings(content)), ...fleet.nodeFiles({ roles: ["web", "docker"] }) });
      const { plan, run } = await fleet.reconcileAsPlanned();
      expect(flat(plan.text)).toContain("a restart of Docker also restarts compose:shop on p1, p2, s");
      expect([run.exit, drains(fleet)]).toEqual([0, 1]);
      fleet.desk.sent.length = 0;
      expect([(await fleet.desk.restart("role:docker")).exit, drains(fleet)]).toEqual([0, count]);
    },
  );
});

it("a patch that stops an undeclared Docker ends at the canary, and says how to bring the stack back", async () => {
  const fleet = unstaged();
  await fleet.stage(stack(fleet, { app: { image: "app:1", restart: "always" } }));
  const isPatched = (name) => operations(fleet, name).some((one) => one.do === "patch-packages");
  for (const [name, { engine }] of fleet.desk.nodes)
    Object.defineProperty(engine, "state", { get: () => (isPatched(name) ? "stopped" : "running") });
  const targets = ["p1", "p2", "s"];
  const { exit, text } = await fleet.stage({
    "parcels/fix/parcel.yaml": JSON.stringify({ id: "fix", title: "Updates", kind: "patch", targets }),
    "parcels/fix/registration.yaml": JSON.stringify({ generation: "2", by: "octocat", at: "2026-01-01", targets }),
  });
  expect(flat(text)).toContain("start it, or declare `docker.service` as started");
  expect([exit, targets.filter(isPatched)]).toEqual([1, ["p1"]]);
});

it("a stack's containers are repaired with the old secret while its rotation waits", async () => {
  const fleet = new Staged();
  fleet.desk.secrets = { "env:PW": "first-value" };
  const services = {
    app: { image: "app:1", restart: "always", environment: ["PW"] },
    store: { image: "store:1", restart: "always" },
  };
  await fleet.release(stack(fleet, services, { env: { PW: { secret_ref: "env:PW" } } }));
  fleet.desk.secrets = { "env:PW": "second-value" };
  await fleet.desk.reconcile();
  const { engine } = fleet.desk.nodes.get("p1");
  const app = engine.containers.find((one) => one.service === "app");
  engine.containers = [{ ...app, isRunning: false }];
  const { text } = await fleet.desk.apply({ nodes: ["p1"] });
  expect(
    engine.containers.toSorted((a, b) => a.service.localeCompare(b.service)),
    text,
  ).toMatchObject([
    { id: app.id, isRunning: true },
    { service: "store", isRunning: true },
  ]);
  expect(fleet.text("p1", "/srv/shop/.env")).toContain("first-value");
});

it("such a repair also reloads a proxy that remembers the container's address", async () => {
  const fleet = new Staged();
  fleet.desk.secrets = { "env:PW": "first-value" };
  const services = {
    app: { image: "app:1", restart: "always", environment: ["PW"] },
    edge: { image: "nginx:1", restart: "always" },
  };
  const keys = { env: { PW: { secret_ref: "env:PW" } }, reload_with: { edge: { run: "nginx -s reload" } } };
  await fleet.release(stack(fleet, services, keys));
  fleet.desk.secrets = { "env:PW": "second-value" };
  await fleet.desk.reconcile();
  const { engine } = fleet.desk.nodes.get("p1");
  engine.containers = engine.containers.map((one) => ({ ...one, isRunning: one.service !== "app" }));
  fleet.desk.sent.length = 0;
  await fleet.desk.apply({ nodes: ["p1"] });
  expect(operations(fleet, "p1").find((one) => one.name === "change-stack").input.groups).toMatchObject([
    [{ name: "app", reloads: [{ service: "edge" }] }],
  ]);
});

it.each([false, true])(
  "a removed site reloads a server that no role declares any more (killed first: %s)",
  async (isKilled) => {
    const fleet = unstaged();
    for (const [name, node] of fleet.desk.nodes) {
      fleet.edit(name, "/etc/systemd/system/nginx.service", UNIT_FILE);
      startUnit(node, { name: "nginx.service", user: null });
    }
    await fleet.stage(
      fleet.role([file("/etc/site", "on", { reloads: ["nginx.service"] }), started("nginx")], { on_release: "remove" }),
    );
    fleet.merge(fleet.nodeFiles({ roles: [], leftovers: { web: { "systemd_unit:nginx.service": "keep" } } }));
    if (isKilled) {
      const at = { step: 1, operation: 0 };
      fleet.desk.faults = [{ node: "p1", on: { kind: "change" }, fault: "controller-killed", at, orphan: "dies" }];
      await expect(fleet.desk.reconcile()).rejects.toThrow("killed");
      Object.assign(fleet.desk, { faults: [], nowMs: fleet.desk.nowMs + 3_600_000 });
    }
    const { plan, run } = await fleet.reconcileAsPlanned();
    expect(flat(plan.text)).toMatch(/Reloads/i);
    expect([run.exit, fleet.text("p1", "/etc/site"), operations(fleet, "p1").at(-2)?.do]).toEqual([
      0,
      null,
      "reload-unit",
    ]);
    expect(await fleet.desk.audit()).toMatchObject({ exit: 0 });
  },
);

it("the plan warns if a node keeps the service of a role that its new role excludes, until that is declared", async () => {
  const fleet = unstaged();
  await fleet.stage(fleet.role(service("apache")));
  const warnings = async (resources) => {
    fleet.merge({
      ...named(fleet, "edge", resources, { mutually_exclusive: ["web"] }),
      ...fleet.nodeFiles({ roles: ["edge"] }),
    });
    return (await fleet.desk.plan()).document.warnings.filter(({ code }) => code === "mutually-exclusive");
  };
  expect(await warnings(service("caddy"))).toMatchObject([
    { message: expect.stringContaining("apache.service of role:web is not stopped on p1") },
  ]);
  expect(await warnings([{ ...started("apache"), state: "stopped" }, ...service("caddy")])).toEqual([]);
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
});

it("after an upgrade's rollback has failed, neither healing nor apply starts the service or retries the upgrade", async () => {
  const fleet = unstaged({ roles: ["web"], profiles: ["api"] });
  for (const node of fleet.desk.nodes.values()) runs(node);
  const upgrade = upgradeFiles();
  await fleet.stage({
    ...fleet.role([started("api")]),
    "roster/profiles/api.yaml": upgrade["roster/profiles/api.yaml"],
  });
  spoil(fleet.desk, ["p1"], null);
  fleet.desk.sent.length = 0;
  const { document } = await fleet.stage(upgrade);
  expect(document.outcomes).toMatchObject([{ node: "p1", outcome: "failed-rollback" }]);
  fleet.desk.sent.length = 0;
  await fleet.desk.apply({ nodes: ["p1"] });
  expect(operations(fleet, "p1")).toEqual([]);
  await fleet.desk.apply({ nodes: ["p1"], unit: "role:web" });
  expect(operations(fleet, "p1")).toMatchObject([{ do: "start-unit" }]);
});

it("a variable that is corrected together with the node's name needs no retry", async () => {
  const fleet = unstaged({ roles: ["web"], vars: { step: "false" } });
  fleet.desk.nodes.get("p1").commands.set("false", { exitCode: 1, output: "" });
  const command = { type: "command", id: "step", run: "{{ step }}", creates: "/srv/done" };
  expect(await fleet.stage(fleet.role([command], {}))).toMatchObject({ exit: 1 });
  const corrected = { roles: ["web"], vars: { step: "true" } };
  fleet.merge({
    ...fleet.nodeFiles(corrected),
    ...fleet.nodeFiles({ ...corrected, address: "p1.example.org", aliases: ["p1"] }, ["a1"]),
  });
  delete fleet.desk.files["roster/nodes/p1.yaml"];
  fleet.desk.nodes.set("a1", fleet.desk.nodes.get("p1"));
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
});

it("after a role's rename and a rebuild, the plan announces no removal of what the new role declares", async () => {
  const fleet = new Staged();
  const remove = { on_release: "remove" };
  await fleet.release(fleet.role(service("app"), remove));
  fleet.merge({ ...named(fleet, "site", service("app"), remove), ...fleet.nodeFiles({ roles: ["site"] }) });
  delete fleet.desk.files["host-roles/web.yaml"];
  for (const step of [
    () => fleet.merge(fleet.nodeFiles({ roles: ["site"], address: "192.0.2.9" }, ["s"])),
    () => fleet.desk.reconcile(),
    () => fleet.install("p1"),
    () => fleet.desk.audit(),
    () => fleet.desk.reconcile(),
  ]) {
    await step();
    const { document, text } = await fleet.desk.plan();
    expect(document.counts.remove, text).toBe(0);
  }
});

it("the plan for the revert of a failed job announces neither the new image nor the job", async () => {
  const fleet = unstaged();
  const release = (tag) =>
    stack(fleet, {
      migrate: { image: `app:${tag}` },
      app: {
        image: `app:${tag}`,
        restart: "always",
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      },
    });
  await fleet.stage(release(1));
  fleet.desk.nodes.get("p1").engine.crashing.set(simulatedImageId("app:2"), { afterMs: 0, says: "no" });
  expect(await fleet.stage(release(2))).toMatchObject({ exit: 1 });
  fleet.merge(release(1));
  const { plan, run } = await fleet.reconcileAsPlanned();
  const items = plan.document.units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
  expect([run.exit, items.flatMap(({ params }) => params?.containers ?? [])], plan.text).toEqual([0, []]);
});
