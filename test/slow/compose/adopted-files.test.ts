import { rmSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh } from "./support/docker-node.ts";
import { logIn, REGISTRY } from "./support/registry.ts";

const SOURCE = "host-roles/wiki/files/wiki";
const DIRECTORY = "/home/deploy/stacks/wiki";

let fleet: ComposeFleet;
let repository: FleetRepository;

const onNode = (script: string) => sh(fleet.nodes[0], script);
const readFiles = async () => (await onNode("docker exec wiki-app-1 sh -c 'cat /conf/* /data/*'")).split("\n");

async function run(code: number, ...words: string[]): Promise<string> {
  const { stdout, stderr, code: actual } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

function deleteFromGit(...names: string[]): void {
  for (const name of names) rmSync(`${repository.directory}/${SOURCE}/${name}`);
  const lines = repository.read("host-roles/wiki.yaml").split("\n");
  const kept = lines.filter((line) => !names.some((name) => line.includes(name)));
  repository.write({ "host-roles/wiki.yaml": kept.join("\n") });
  repository.commit();
}

beforeAll(async () => {
  fleet = await startComposeFleet("adopted-files", 1);
  await Promise.all([fleet.registry.pushApp("1"), logIn(fleet.nodes[0])]);
  await onNode(`mkdir -p ${DIRECTORY}/conf; cd ${DIRECTORY}
cat >compose.yaml <<END
name: Wi Ki
services:
  app: { image: "${REGISTRY}/app:1", restart: unless-stopped, volumes: ["./conf:/conf:ro", "./data:/data"] }
END
for name in a b c d; do echo "site $name" >conf/$name.conf; done
chown -R deploy: ..; docker compose up -d 2>&1`);

  repository = new FleetRepository(fleet);
  const settings = "defaults: { user: ops }\nrollout: { health_wait: 300ms, health_timeout: 3s }\n";
  repository.write({ "roster/fleet.yaml": `version: 3\ncounters: derived\ngeneration: 1\n${settings}` });
  repository.commit();
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("an imported file is removed with the commit that deletes it, and edited files and data stay", async () => {
  const { address, port } = fleet.nodes[0];
  await run(0, "node", "import", address, "--port", `${port}`, "--scan", "--stacks");
  repository.commit();
  // The node's list will lack this file, as it lacks those that 0.7.0 has left behind.
  deleteFromGit("conf/d.conf");
  await run(0, "reconcile");

  await onNode(`cd ${DIRECTORY}; echo edited >conf/c.conf; echo own >conf/own.conf; echo page >data/page`);
  deleteFromGit("conf/b.conf", "conf/c.conf");
  await run(0, "reconcile");
  expect(await readFiles()).toEqual(["site a", "edited", "site d", "own", "page"]);
});

it("a file that was left behind is reported, and no run removes it", async () => {
  await run(0, "reconcile");
  const audit = await run(0, "audit");
  expect(audit.match(/still has \S+/g)).toEqual([`still has ${DIRECTORY}/conf/d.conf,`]);

  await onNode(`rm ${DIRECTORY}/conf/d.conf`);
  expect(await run(0, "audit")).not.toContain("still has");
});

it("an adopted file that its service edits at its start stays when it leaves the source", async () => {
  const app = {
    image: `${REGISTRY}/app:1`,
    restart: "always",
    stop_signal: "SIGKILL",
    command: ["sh", "-c", "sed -i s/shipped/edited/ /data/settings; touch /tmp/up; sleep 9999"],
    healthcheck: { test: "test -f /tmp/up", interval: "1s", retries: 60 },
    volumes: ["./data:/data"],
  };
  const resources = [{ type: "compose", name: "notes", source: "notes" }];
  const role = { role: "host", description: "Notes.", rollout: { on_failure: "print" }, resources };
  const settings = "host-roles/host/files/notes/data/settings";
  await onNode("mkdir -p /srv/notes/data; echo shipped >/srv/notes/data/settings");
  repository.write({
    "host-roles/host.yaml": JSON.stringify(role),
    "host-roles/host/files/notes/compose.yaml": JSON.stringify({ services: { app } }),
    [settings]: "shipped\n",
  });
  repository.commit();
  expect(await run(1, "reconcile")).toContain("/srv/notes/data/settings");

  rmSync(`${repository.directory}/${settings}`);
  repository.commit();
  await run(0, "reconcile");
  expect(await onNode("cat /srv/notes/data/settings")).toBe("edited");
});
