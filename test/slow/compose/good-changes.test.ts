// Each workload is installed, released, and then the neighbor of another role's change. Nothing may raise an alarm.
import { copyFileSync, rmSync } from "node:fs";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh } from "./support/docker-node.ts";
import { logIn, REGISTRY } from "./support/registry.ts";
import {
  behindProxy,
  container,
  migrating,
  PASSWORDS,
  PROXIES,
  type ProxyName,
  unit,
  WORKLOADS,
  type Workload,
} from "./support/workloads.ts";

const NODE_FILE = "roster/nodes/n1.yaml";

let fleet: ComposeFleet;
let node: FleetNode;
let repository: FleetRepository;
let commits = 0;

beforeAll(async () => {
  fleet = await startComposeFleet("good-changes", 1, ["nginx", "haproxy", "apache2", "logrotate"]);
  [node] = fleet.nodes;
  await Promise.all([fleet.registry.pushApp("1"), fleet.registry.pushPostgres("17"), logIn(node)]);
  copyFileSync(new URL("support/image-servers.sh", import.meta.url), `${node.root}/root/image-servers.sh`);
  await sh(
    node,
    `systemctl -q disable --now nginx haproxy apache2
sh /root/image-servers.sh ${REGISTRY}
mkdir -p /etc/systemd/system/user@.service.d
printf '[Service]\\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\\n' >/etc/systemd/system/user@.service.d/test.conf
systemctl daemon-reload
systemctl start "user@$(id -u deploy)"
until [ -S "/run/user/$(id -u deploy)/systemd/private" ]; do sleep 0.1; done`,
  );
  repository = new FleetRepository(fleet, PASSWORDS);
  repository.writeFleet({ work: "", other: "" });
  // New roles would share one visit, which never ends a wait early.
  commit("other", {});
  await removeWork();
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

/** Commits a version of a workload as a role. */
function commit(name: string, { role, services, stack, files, below }: Partial<Workload>, version = 1): void {
  const generation = ++commits;
  const source = `host-roles/${name}/files/${name}`;
  rmSync(`${repository.directory}/${source}`, { recursive: true, force: true });
  const { resources = [], ...keys }: { resources?: object[] } = role?.(version) ?? {};
  const stacks = services === undefined ? [] : [{ type: "compose", name, source: name, ...stack }];
  const manifest = { role: name, description: "Test.", version: generation, on_release: "remove", ...keys };
  repository.write({
    "roster/fleet.yaml": `version: 3
counters: written
generation: ${generation}
defaults: { user: ops, connect_timeout: 60s, step_timeout: 120s }
rollout: { health_wait: 7s }
secrets: { env: [${Object.keys(PASSWORDS)}] }
`,
    [`host-roles/${name}.yaml`]: JSON.stringify({
      ...manifest,
      resources: [...resources, ...stacks, ...(below?.(version) ?? [])],
    }),
    ...Object.fromEntries(Object.entries(files?.(version) ?? {}).map(([path, text]) => [`${source}/${path}`, text])),
    [`${source}/compose.yaml`]: JSON.stringify({ services: services?.(version) ?? {} }),
  });
  repository.commit();
}

async function run(code: number, ...words: string[]): Promise<string> {
  const { code: actual, stdout, stderr } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

/** Keeps what a workload has only found on the node, such as nginx. The answers go again, as a later workload may declare it. */
async function removeWork(): Promise<void> {
  commit("work", {});
  const { code, stdout } = await repository.rollcall("reconcile");
  const asked = [...stdout.matchAll(/node leftover n1 work (\S+) --keep/g)].map(([, id]) => id);
  if (asked.length === 0) return expect(code, stdout).toBe(0);

  const unanswered = repository.read(NODE_FILE);
  const answers = Object.fromEntries(asked.map((id) => [id, "keep"]));
  for (const text of [`${unanswered}leftovers: ${JSON.stringify({ work: answers })}\n`, unanswered]) {
    repository.write({ [NODE_FILE]: text });
    commit("work", {});
    await run(0, "reconcile");
  }
}

describe.each(WORKLOADS.map((one) => [one.title, one] as const))("%s", (_title, workload) => {
  afterAll(removeWork);

  it.each([
    ["installed", 1],
    ["released", 2],
  ])("is %s", async (_what, version) => {
    if (workload.before !== undefined) await sh(node, workload.before);
    commit("work", workload, version);
    if (workload.replacesDatabase && version === 1) {
      expect(await run(1, "reconcile")).toContain("waits for the data of compose:work");
      await run(0, "restore", "role:work", "n1", "--empty", "--reason", "it is another database");
    }
    await run(0, "reconcile");
    await sh(node, workload.proof(version));
  });

  it("is not blamed on another role's change, and passes the audit", async () => {
    commit("other", { role: () => ({ resources: unit("other", "sleep infinity", commits, "") }) });
    await run(0, "reconcile");
    await sh(node, workload.proof(2));
    expect(await run(0, "audit")).not.toMatch(/crash|reload_with/);
  });
});

function commitProxy(name: ProxyName, version: number, text: string, stack: object = {}): void {
  commit("work", { stack, files: () => ({ "conf/server": text }), services: () => behindProxy(name, version) });
}

describe.each(Object.keys(PROXIES) as ProxyName[])("%s under another name", (name) => {
  const { text, run: reload } = PROXIES[name];
  afterAll(removeWork);

  it("is named by the audit and by the plan of a release, while it has no reload_with", async () => {
    commitProxy(name, 1, text(80));
    await run(0, "reconcile");
    expect(await run(0, "audit")).toContain(`web runs ${name}; if it calls work/backend, give it reload_with`);
    commitProxy(name, 2, text(80));
    expect(await run(0, "plan")).toContain("because work/web may remember its address");
  });

  it("fails a change whose files it refuses after a bare signal", async () => {
    const stack = { reload_with: { web: { run: reload } } };
    commitProxy(name, 1, text(80), stack);
    await run(0, "reconcile");
    commitProxy(name, 1, `${text(80)}nonsense;\n`, stack);
    expect(await run(1, "reconcile")).toMatch(/has not loaded its new files.*\[rolled-back\]/);
    expect(await sh(node, "docker exec work-web-1 wget -qO- 127.0.0.1/version")).toBe("1");
  });
});

describe("a neighbor that someone stops during another role's wait", () => {
  afterEach(removeWork);
  const idle = { services: () => ({ worker: container("sleep 86400 & wait", 1) }) };
  const service = { role: () => ({ resources: unit("worker", "sleep infinity", 1, "") }) };

  it.each([
    ["docker stop work-worker-1", idle, "docker ps -q --filter name=work-worker"],
    ["docker rm $(docker stop work-worker-1)", idle, "docker ps -aq --filter name=work-worker"],
    ["systemctl stop worker", service, "systemctl show -P MainPID worker | tr -d 0"],
  ])("with %s is no damage, and stays stopped", async (stop, workload, list) => {
    commit("work", workload);
    await run(0, "reconcile");
    const version = commits;
    commit("other", { role: () => ({ resources: unit("other", "sleep infinity", version, "") }) });
    const running = run(0, "reconcile");
    const hasStarted = `grep -qzx VERSION=${version} /proc/$(systemctl show -P MainPID other)/environ`;
    await sh(node, `until ${hasStarted}; do sleep 0.2; done; flock /var/lib/rollcall/lock true; sleep 1.5; ${stop}`);
    expect(await running).not.toContain("no longer running");
    expect(await sh(node, list)).toBe("");
  });
});

it.each(["app", "shop"])("a log that both nginx and the file %s give to logrotate is reported", async (name) => {
  const rotation = (log: string) => ({
    role: () => ({
      resources: [
        { type: "file", path: "/etc/logrotate.d/a-first", content: "# Nothing.\n" },
        { type: "file", path: `/etc/logrotate.d/${name}`, content: `${log} {\n daily\n}\n` },
      ],
    }),
  });
  await sh(node, "touch /var/log/nginx/shop.log");
  commit("work", rotation("/var/log/nginx/shop.log"));
  expect(await run(1, "reconcile")).toContain("both list /var/log/nginx/shop.log");
  commit("work", rotation("/var/log/shop.log"));
  expect(await run(0, "reconcile")).not.toContain("both list");
  await removeWork();
});

describe("a bad change still fails", () => {
  afterAll(removeWork);

  it.each([
    ["ends at once with status 0", "sleep 0.5", /keeps exiting with status 0.*give the stack oneshots/],
    ["crashes after an intended exit", "sleep 2.2; [ ! -e /tmp/ran ] && touch /tmp/ran", /keeps crashing/],
  ])("if its container %s", async (_what, script, message) => {
    commit("work", { services: (version) => ({ worker: container(script, version) }) });
    expect(await run(1, "reconcile")).toMatch(message);
  });

  it("if a container ends during the wait, which is named with its log", async () => {
    commit("work", { services: () => ({ init: container("sleep 6; echo seeded", 1, { restart: "no" }) }) });
    expect(await run(1, "reconcile")).toMatch(/init exited with status 0; if it is meant to end.*ends with: seeded/);
  });

  it("if a service exits until something else answers, and the advice names health_timeout", async () => {
    commit("work", { role: () => ({ resources: unit("worker", "exit 1", 1, "Restart=always\nRestartSec=3") }) });
    expect(await run(1, "reconcile")).toMatch(/crash-loop.*the wait ended early, so set health_timeout/);
  });

  it("if Docker is restarted during it, which is named as the cause", async () => {
    const web = { ...migrating(1), restart: "no" };
    commit("work", { role: () => ({ rollout: { health_timeout: "2m" } }), services: () => ({ web }) });
    const running = run(1, "reconcile");
    await sh(node, "until docker ps | grep -q work-web; do sleep 0.2; done; systemctl restart docker");
    expect(await running).toMatch(/Docker was stopped or restarted during the change.*next: rollcall rollout retry/);
  });

  it("if Docker is restarted during its wait, which is named as the cause", async () => {
    const web = container("sleep 86400 & wait", 1, { restart: "no" });
    commit("work", { services: () => ({ web }) });
    const running = run(1, "reconcile");
    const awaitWait = "until docker ps | grep -q work-web; do sleep 0.2; done; flock /var/lib/rollcall/lock true";
    await sh(node, `${awaitWait}; sleep 2; systemctl restart docker`);
    expect(await running).toMatch(/Docker was stopped or restarted during the change.*next: rollcall rollout retry/);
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
