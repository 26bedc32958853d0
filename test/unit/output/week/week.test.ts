import { expect, it } from "vitest";
import { backupAction } from "../../../../src/features/backups/backup-action.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { simulatedImageId } from "../../../../src/simulation/stacks/memory-engine.ts";
import { REGISTRY } from "../../../slow/compose/support/registry.ts";
import { CHECKOUT, tinyStack } from "../../../slow/reference-fleet/projects.ts";
import { ImportedFleet } from "./imported-fleet.ts";

const WIDTH = 80;

const MAIL = `role: mail\nversion: 1\nresources: [{ type: compose, name: mail, source: /mail, path: ${CHECKOUT}/mail }]\n`;
const BACKUP = `role: backup\nversion: 1
resources: [{ type: backup, repository: "sftp:vault:backups", password: { secret_ref: "age:backup_password" } }]\n`;

async function changeStacks(fleet: ImportedFleet): Promise<void> {
  const { desk } = fleet;
  fleet.merge("An upgrade", ["gitea"], { "gitea/compose.yaml": ["1.25.4", "1.25.5"] });
  await fleet.deploy();
  await fleet.show("board", desk.board());

  fleet.merge("An upgrade without a conversion", ["gitea"], {
    "gitea/compose.yaml": ["1.25.5", "1.25.6"],
    "host-roles/gitea.yaml": [", gitea]", "]"],
  });
  await fleet.deploy();

  fleet.merge("A typo", ["proxy"], { "proxy/Caddyfile": ["respond /edition first", "respnd /edition second"] });
  const detail =
    "the validation of caddy failed with status 1\nError: /etc/caddy/Caddyfile:2: unrecognized directive: respnd";
  desk.faults = [
    { node: "n1", fault: "effect-fails", step: 1, operation: 0, code: "config-refused", detail, done: false },
  ];
  await fleet.deploy();
  desk.faults = [];
  fleet.merge("Its fix", ["proxy"], { "proxy/Caddyfile": ["respnd", "respond"] });
  await fleet.deploy();

  fleet.merge("An image that crashes", ["tiny1"], { "tiny1/compose.yaml": ["app:1", "app:2"] });
  for (const node of desk.nodes.values())
    node.engine.crashing.set(simulatedImageId(`${REGISTRY}/app:2`), {
      afterMs: 0,
      says: "reading the settings\nfatal: PORT is not set",
    });
  await fleet.deploy();
  await fleet.show("board", desk.board());
  await fleet.show("revert role:tiny1", desk.mergeRevert("role:tiny1"));
  await fleet.deploy();

  fleet.merge("A new directory, and then its role", [], { "mail/compose.yaml": tinyStack(2) });
  await fleet.show("plan", desk.plan());
  fleet.merge("A new stack", [], { "host-roles/mail.yaml": MAIL, "roster/nodes/": ["tiny1", "tiny1, mail"] });
  await fleet.deploy();

  fleet.merge("An edit on the server meets one in git", ["proxy"], { "proxy/Caddyfile": ["second", "third"] });
  putFile(desk.nodes.get("n1"), `${CHECKOUT}/proxy/Caddyfile`, ":80\n");
  await fleet.show("audit", desk.audit());
  await fleet.deploy();
}

async function endStacks(fleet: ImportedFleet): Promise<void> {
  fleet.merge("A stop", ["tiny1"], { "host-roles/tiny1.yaml": ["    name: tiny1\n", "$&    state: stopped\n"] });
  await fleet.deploy();
  await fleet.show("board", fleet.desk.board());
  fleet.merge("A removal", ["tiny1"], { "host-roles/tiny1.yaml": ["stopped", "absent"] });
  await fleet.deploy();
  fleet.merge("A role that leaves its nodes", [], { "roster/nodes/": [", mail", ""] });
  await fleet.deploy();
}

async function inspectOutage(fleet: ImportedFleet): Promise<void> {
  const { desk } = fleet;
  const { engine, values } = desk.nodes.get("n1");
  const database = engine.containers.find(({ service }) => service === "db");
  fleet.transcript += "# A stopped database and a full disk. With several nodes, the second is off.\n\n";
  // A simulated node's clock advances with its requests, whose number must not show in the ages.
  for (const container of engine.containers) container.startedMs -= 3 * 86_400_000;
  database.isRunning = false;
  values.set("machine-usage", "uptime 3600000\nMemTotal: 100\nMemAvailable: 38\ndisk /dev/vda 78125000 1 1 91% /");
  desk.faults = [{ node: "n2", fault: "unreachable" }];

  await fleet.show("ps --label env=staging", desk.ps({ labels: ["env=staging"] }));
  await fleet.show("audit", desk.audit());
  await fleet.show("board", desk.board());

  desk.faults = [];
  database.isRunning = true;
  await desk.audit();
}

async function loseServer(fleet: ImportedFleet): Promise<void> {
  const { desk } = fleet;
  fleet.merge("Backups, and a lost server", [], {
    "host-roles/backup.yaml": BACKUP,
    "roster/secrets/backup_password.age": desk.files["roster/secrets/gitea_db_password.age"],
    "roster/nodes/": ["tiny1", "tiny1, backup"],
  });
  await fleet.deploy();
  await fleet.show("backup n1", desk.restart(null, ["n1"], { action: backupAction(false) }));
  await inspectOutage(fleet);

  const machine = debianNode({ name: "replacement" });
  machine.nowMs = desk.nodes.get("n1").nowMs;
  machine.engine.state = "running";
  machine.values.set("snapshot-time-and-size", `${Math.floor(machine.nowMs / 1000)} 52000000`);
  for (const [key, value] of desk.nodes.get("n1").engine.configurations) machine.engine.configurations.set(key, value);
  desk.nodes.set("n1", machine);
  await fleet.show("restore n1", desk.restore("n1"));
  await fleet.show("reconcile", desk.reconcile());
}

it.each([
  ["one-node", 1],
  ["twelve-nodes", 12],
])("the week after an import reads as golden/week/%s.txt", { timeout: 300_000 }, async (name, count) => {
  const fleet = await ImportedFleet.create(count, { ...PLAIN, isBrief: true, width: WIDTH });
  for (const node of fleet.desk.nodes.values()) node.nowMs = fleet.desk.nowMs;
  await fleet.deploy();
  await changeStacks(fleet);
  await endStacks(fleet);
  await loseServer(fleet);

  const isPasted = (line: string) => /^ *(│|\{ |(rollcall|git) )/.test(line);
  expect(fleet.transcript.split("\n").filter((line) => line.length > WIDTH && !isPasted(line))).toEqual([]);
  await expect(fleet.transcript).toMatchFileSnapshot(`../../../golden/week/${name}.txt`);
});
