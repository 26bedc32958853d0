// A role of the fleet's own changes Docker beside a declared stack without `health`. The tests depend on their order.

import { afterAll, beforeAll, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { Said } from "../../fleet/role-fleet.ts";
import { sh } from "../compose/support/docker-node.ts";
import { type ServersInUse, startServersInUse } from "./server-in-use.ts";

const FLEET_FILE = `version: 3
generation: 1
counters: derived
defaults: { user: ops }
rollout: { health_wait: 300ms, health_timeout: 3s }
`;
const STACK = { type: "compose", name: "store", source: "store", holds_data: ["db"] };
const ENGINE = { type: "systemd_unit", name: "docker.service", state: "started" };

let fleet: ServersInUse;
let repository: FleetRepository;

const everywhere = (script: string): Promise<string[]> => Promise.all(fleet.nodes.map((node) => sh(node, script)));

function writeRole(role: string, resources: readonly object[], keys: object = {}): void {
  repository.write({ [`host-roles/${role}.yaml`]: JSON.stringify({ role, description: "Test.", resources, ...keys }) });
}

/** The service has no restart policy, so it stays down after a restart of the engine. */
function writeStore(port: number, keys: object = {}): void {
  const db = { image: "app:1.0", ports: [`${port}:8000`], volumes: ["data:/etc/app"] };
  repository.write({
    "host-roles/store/files/store/compose.yaml": JSON.stringify({ services: { db }, volumes: { data: {} } }),
  });
  writeRole("store", [STACK], keys);
}

async function changeHost(resources: readonly object[]): Promise<Said> {
  writeRole("host", resources);
  repository.commit();
  const { code, stdout } = await repository.rollcall("reconcile", "--scheduled");
  return { code, text: stdout.replace(/\s+/g, " ") };
}

async function expectRollbackAtCanary(path: string, content: string, reason: string): Promise<void> {
  const state = "cat /etc/docker/daemon.json /etc/default/docker; curl -sS 127.0.0.1:8082 | grep file=orders";
  const engine = "systemctl show -p InvocationID docker";
  await everywhere("docker start wiki");
  const [before, engines] = [await everywhere(state), await everywhere(engine)];
  const { code, text } = await changeHost([{ type: "file", path, content, restarts: [ENGINE.name] }, ENGINE]);
  expect(text, text).toContain(`was rolled back: it broke compose:store of role:store (${reason})`);
  expect(text, text).toContain("no longer running after this change: docker/wiki");
  expect([code, await everywhere(state)]).toEqual([1, before]);
  expect((await everywhere(engine)).filter((id) => engines.includes(id))).toHaveLength(1);
}

beforeAll(async () => {
  fleet = await startServersInUse({ id: "docker-isolation", servers: 2, parts: ["container"] });
  repository = new FleetRepository(fleet);
  repository.writeFleet({}, () => ({ roles: ["store"] }));
  repository.write({ "roster/fleet.yaml": FLEET_FILE });
  writeStore(8082);
  expect(await changeHost([])).toMatchObject({ code: 0 });
  await everywhere("docker exec store-db-1 sh -c 'echo orders >/etc/app/message'");
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("another data-root ends at the canary, and the stack serves its data again", () =>
  expectRollbackAtCanary("/etc/docker/daemon.json", '{ "data-root": "/var/lib/docker/other" }', "data-missing"));

it("a restart of the engine ends at the canary, and a stack whose change waits comes back in its deployed version", () => {
  const laterDay = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);
  writeStore(8083, { rollout: { hours: `${laterDay} 01:00-02:00 UTC` } });
  return expectRollbackAtCanary("/etc/default/docker", "# Changed.\n", "stopped");
});

it("only a container that was stopped is named, among jobs, a timer, a crash loop and a change that waits", async () => {
  const job = "--network none -v /run/jobs:/jobs app:1.0 sh -c 'until test -e /jobs/end; do sleep 0.2; done'";
  await everywhere(`docker start wiki; docker run -d ${job}; docker run -d --rm ${job}
docker run -d --network none --restart always app:1.0 sh -c 'sleep 2; exit 1'
systemd-run --on-active=1 --on-unit-active=3 --timer-property=AccuracySec=1ms docker run --rm --network none app:1.0 sleep 1`);
  const run = "touch /run/jobs/end; docker stop wiki; sleep 1";
  const { code, text } = await changeHost([{ type: "command", run, creates: "/run/jobs/end" }]);
  expect(text, text).toMatch(/n\d n\d: no longer running after this change: docker\/wiki(?!,)/);
  expect([code, text]).toEqual([0, expect.stringContaining("outside its time window")]);
});
