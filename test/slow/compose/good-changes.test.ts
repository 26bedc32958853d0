// Each workload is installed, released, and then the neighbor of another role's change. Nothing may raise an alarm.
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh } from "./support/docker-node.ts";
import { logIn } from "./support/registry.ts";
import { container, migrating, unit, WORKLOADS, type Workload } from "./support/workloads.ts";

let fleet: ComposeFleet;
let node: FleetNode;
let repository: FleetRepository;
let versions = 0;

beforeAll(async () => {
  fleet = await startComposeFleet("good-changes", 1, ["caddy", "nginx"]);
  [node] = fleet.nodes;
  await Promise.all([fleet.registry.pushApp("1"), logIn(node)]);
  await sh(
    node,
    `systemctl -q disable --now caddy nginx
mkdir -p /etc/systemd/system/user@.service.d
printf '[Service]\\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\\n' >/etc/systemd/system/user@.service.d/test.conf
systemctl daemon-reload
systemctl start "user@$(id -u deploy)"
until [ -S "/run/user/$(id -u deploy)/systemd/private" ]; do sleep 0.1; done`,
  );
  repository = new FleetRepository(fleet);
  repository.writeFleet({ work: "", other: "" });
  commit("other", {});
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

/** Commits a new version of a role, and returns its number. */
function commit(name: string, { role, services, stack }: Partial<Workload>): number {
  const version = ++versions;
  const { resources = [], ...keys }: { resources?: object[] } = role?.(version) ?? {};
  const stacks = services === undefined ? [] : [{ type: "compose", name, source: name, ...stack }];
  const manifest = { role: name, description: "Test.", version, on_release: "remove", ...keys };
  repository.write({
    "roster/fleet.yaml": `version: 2
generation: ${version}
defaults: { user: ops, connect_timeout: 10s, step_timeout: 120s }
rollout: { health_wait: 7s }
`,
    [`host-roles/${name}.yaml`]: JSON.stringify({ ...manifest, resources: [...resources, ...stacks] }),
    [`host-roles/${name}/files/${name}/compose.yaml`]: JSON.stringify({ services: services?.(version) ?? {} }),
  });
  repository.commit();
  return version;
}

async function run(code: number, ...words: string[]): Promise<string> {
  const { code: actual, stdout, stderr } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

async function removeWork(): Promise<void> {
  commit("work", {});
  await run(0, "reconcile");
}

describe.each(WORKLOADS)("$title", (workload) => {
  let version: number;
  afterAll(removeWork);

  it.each(["installed", "released"])("is %s", async () => {
    version = commit("work", workload);
    await run(0, "reconcile");
    await sh(node, workload.proof(version));
  });

  it("is not blamed on another role's change, and passes the audit", async () => {
    commit("other", { role: (number) => ({ resources: unit("other", "sleep infinity", number, "") }) });
    await run(0, "reconcile");
    await sh(node, workload.proof(version));
    expect(await run(0, "audit")).not.toMatch(/crash/);
  });
});

describe("a bad change still fails", () => {
  afterAll(removeWork);

  it.each([
    ["ends at once with status 0", "sleep 0.5", /keeps exiting with status 0.*list it under jobs/],
    ["crashes after an intended exit", "sleep 2.2; [ ! -e /tmp/ran ] && touch /tmp/ran", /keeps crashing/],
  ])("if its container %s", async (_what, script, message) => {
    commit("work", { services: (version) => ({ worker: container(script, version) }) });
    expect(await run(1, "reconcile")).toMatch(message);
  });

  it.each([
    ["no health_timeout", {}],
    ["too short a health_timeout", { rollout: { health_timeout: "5s" } }],
  ])("if its container stays unhealthy, and its role has %s", async (_what, keys) => {
    commit("work", { role: () => keys, services: (version) => ({ web: migrating(version) }) });
    expect(await run(1, "reconcile")).toMatch(/web is unhealthy.*start_period.*health_timeout/);
  });

  it.each([
    ["the system", undefined],
    ["a user", "deploy"],
  ])("if a service of %s ends at once with status 0, and pauses", async (_whom, user) => {
    const lines = "Restart=always\nRestartSec=3";
    commit("work", { role: (version) => ({ resources: unit("worker", "sleep 1", version, lines, user) }) });
    expect(await run(1, "reconcile")).toMatch(/keeps exiting with status 0/);
  });
});
