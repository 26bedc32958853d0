// Follows docs/guides/bring-your-servers.md on a server whose stacks are not in git. The tests depend on their order.

import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { codeBlocks } from "../../support/docs/code-blocks.ts";
import { listContainers, sh } from "../compose/support/docker-node.ts";
import { type ServersInUse, setUp, startServersInUse } from "./server-in-use.ts";

const SECRETS = /project-password|project-otp-secret|crm-password/;
const CONTAINERS = "docker inspect -f '{{.Name}} {{.Id}} {{.State.StartedAt}}' $(docker ps -aq)";
const FILES = "cd /opt/shop; find . -printf '%p %m %u:%g\\n' | sort; cat .env app.env compose.yaml";
const BACKUP = "rm -f /var/backups/shop/*; runuser -u admin /home/admin/backup.sh; cat /var/backups/shop/orders.txt";

const home = mkdtempSync(join(tmpdir(), "rollcall-import-"));
let fleet: ServersInUse;

async function runAsReader(script: string): Promise<{ code: number; output: string }> {
  const start = `exec 2>&1; cd '${home}'; export HOME=$PWD PATH=$PWD:$PATH NO_COLOR=1
export ROLLCALL_SSH_KEY_FILE='${fleet.keyFile}' GIT_{AUTHOR,COMMITTER}_{NAME=reader,EMAIL=reader@example.org}`;
  const { code, stdout } = await runProcess("bash", ["-ec", `${start}\n${script}`], { timeoutMs: 400_000 });
  expect(stdout).not.toMatch(SECRETS);
  return { code, output: stdout };
}

const inFleet = (script: string) => runAsReader(`cd fleet; export ROLLCALL_AGE_KEY_FILE=~/fleet.age-key\n${script}`);

function deploy(from: string, to: string) {
  return inFleet(`sed -i 's/${from}/${to}/' host-roles/shop/files/shop/compose.yaml
rollcall plan --diff; git commit -qam release; rollcall reconcile`);
}

beforeAll(async () => {
  fleet = await startServersInUse({ id: "import-story" });
  symlinkSync(MAIN, join(home, "rollcall"));
  await sh(
    fleet.nodes[0],
    `docker create --name next app:1.0
docker commit -c 'ENV VERSION=1.1' next app:1.1; docker commit -c 'ENV MODE=crash' next app:1.2; docker rm next`,
  );
});
afterAll(async () => {
  rmSync(home, { recursive: true });
  await fleet?.stop();
});

it("every part serves its data, and the nightly backup works", async () => {
  expect(await fleet.startTraffic().stop()).toEqual({ interrupted: [], down: [] });
  expect(await sh(fleet.nodes[0], BACKUP)).toBe("1");
  expect((await fleet.nodes[0].ssh("systemctl is-active ssh.socket")).stdout).toBe("active\n");
});

it("the guide's five commands end with a green audit, and nothing on the server notices", async () => {
  const [node] = fleet.nodes;
  const before = [await sh(node, CONTAINERS), await sh(node, FILES)];
  const traffic = fleet.startTraffic();
  const [{ text }] = codeBlocks("docs/guides/bring-your-servers.md");
  const commands = `mkdir fleet; cd fleet\n${text.replace("--sources /", "--stacks --verbose").replace(" && git push", "")}`;
  const { code, output } = await runAsReader(
    `${commands.replace("203.0.113.10 --user admin", `${node.address} --port ${node.port} --user ops`)}
rollcall audit; rollcall check --diff; git log --all -p`,
  );
  expect(await traffic.stop()).toEqual({ interrupted: [], down: [] });
  expect(code, output).toBe(0);
  expect([await sh(node, CONTAINERS), await sh(node, FILES)]).toEqual(before);
  expect(await sh(node, BACKUP)).toBe("1");
  expect(output).toMatch(
    /^Compose projects\n {2}shop: imported as role:shop\n.*\.\/uploads.*^Other containers\n {2}wiki +left.*^Sites\n.*^Login accounts\n.*admin +left.*^Crontabs\n {2}admin +left +1 job\n {2}root /ms,
  );
  expect(readFileSync(`${home}/fleet/host-roles/shop/files/shop/entrypoint.sh`, "utf8")).toContain("exec app serve");
});

it("the next tag rolls out, and leaves the database alone", async () => {
  const [node] = fleet.nodes;
  const [, database] = await listContainers(node, "shop");
  const { code, output } = await deploy("app:1.0", "app:1.1");
  expect(code, output).toBe(0);
  expect(await sh(node, "curl -sS 127.0.0.1:8080")).toBe("version=1.1 greeting=hello file=uploaded rows=1");
  expect((await listContainers(node, "shop"))[1]).toEqual(database);
});

it("a bad tag is rolled back once holds_data leaves the application out, and the backup still works", async () => {
  const [node] = fleet.nodes;
  await inFleet("sed -i 's/holds_data: .*/holds_data: [db]/' host-roles/shop.yaml");
  const { code, output } = await deploy("app:1.1", "app:1.2");
  expect([code, output]).toEqual([1, expect.stringMatching(/cannot load module payments.*was rolled back/s)]);
  expect(await sh(node, "curl -sS 127.0.0.1:8080")).toBe("version=1.1 greeting=hello file=uploaded rows=1");
  expect(await sh(node, BACKUP)).toBe("1");
});

it("an equal project is shared, an edited one only observed and a linked one left, and all keep running", async () => {
  const nodes = [fleet.nodes[0], fleet.client];
  const start = (name: string) => `mkdir /srv/${name}; cd /srv/${name}; echo TZ=UTC >app.env
echo 'services: { app: { image: "app:1.0", restart: always, network_mode: none, env_file: app.env } }' >compose.yaml
docker compose up -d`;
  await setUp(fleet.client, fleet.addressOf(fleet.client), ["docker"]);
  await Promise.all(nodes.map((node) => sh(node, start("equal"))));
  await sh(fleet.client, `${start("edited")}; echo TZ=CET >app.env`);
  await sh(fleet.client, `${start("linked")}; mv app.env /etc/outside; ln -s /etc/outside app.env`);
  const containers = () => Promise.all(nodes.map((node) => sh(node, CONTAINERS)));
  const before = await containers();
  const imports = nodes.map(
    ({ address, port }) => `rollcall node import ${address} --port ${port} --user ops --scan --stacks`,
  );
  const { code, output } = await inFleet(`git revert --no-edit HEAD; ${imports.join("; ")}
git add -A; git commit -qm import; rollcall reconcile --verbose`);
  expect(code, output).toBe(0);
  expect(output).toMatch(/edited: only observed.*equal: shares role:equal.*linked: left.*next: Replace the link/s);
  expect(output).toMatch(/^role:equal +applied +2 of 2/m);
  expect(await containers()).toEqual(before);
});

it("the traffic reports a stopped service and lost data", async () => {
  const traffic = fleet.startTraffic();
  await sh(fleet.nodes[0], "systemctl stop nginx; docker exec wiki rm /etc/app/message");
  expect(await traffic.stop()).toEqual({ interrupted: ["container", "nginx"], down: ["container", "nginx"] });
});
