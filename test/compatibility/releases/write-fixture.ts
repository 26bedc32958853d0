// Lets a released build run a fleet on real nodes, and saves its repository, the nodes' files and its output:
//   ROLLCALL_FLEET_MAIN=BUILD/dist/main.js node --import ./test/support/loader/register.mjs THIS_FILE RELEASE
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { FleetRepository } from "../../fleet/command-line.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { addressOf, fixturePath, forwardTo, PORT, type Release, SECRETS } from "./fixture.ts";
import { cellsOf, readFacts, saveFacts } from "./stored-facts.ts";

const release = process.argv[2] as Release;
const isFirst = release === "6bb5089";
const fleet = await startFleet({ id: "write-fixture", nodes: 4 });
const forwarded = await forwardTo(fleet, release);
const repository = new FleetRepository(fleet, { ...SECRETS, GITHUB_ACTOR: "operator" });

async function rollcall(...words: string[]): Promise<string> {
  const { code, stdout } = await repository.start("/dev/null", ...words).ended;
  if (!words.includes("--json")) process.stdout.write(`$ rollcall ${words.join(" ")}  (exit ${code})\n${stdout}`);
  return stdout;
}

const json = async (...words: string[]) => JSON.parse(await rollcall(...words, "--json"));

async function edit(...words: string[]): Promise<void> {
  await rollcall(...words, "--generation", /^generation: (\d+)/m.exec(repository.read("roster/fleet.yaml"))?.[1] ?? "");
}

async function merge(): Promise<void> {
  await edit("generation", "bump");
  repository.commit();
}

function writeRole(name: string, version: number, resources: string, keys = ""): void {
  repository.write({
    [`host-roles/${name}.yaml`]: `role: ${name}\nversion: ${version}\ndescription: The ${name} role.\n${keys}resources:\n${resources}`,
  });
}

function file(name: string, content: string): string {
  return `  - { type: file, path: /srv/${name}, content: ${content} }\n`;
}

/** Returns a command resource that appends a line to a file on the node each time that it runs. */
function counted(name: string, then = "true"): string {
  return `  - type: command\n    idempotent: false\n${isFirst ? "" : "    reason: counts\n"}    run: |\n      echo ${name} >>/srv/runs; ${then}\n`;
}

function writeNode(index: number, roles: string, more = ""): void {
  const name = `n${index + 1}`;
  repository.write({
    [`roster/nodes/${name}.yaml`]: `name: ${name}\nclass: server\naddress: ${addressOf(release, index)}\nport: ${PORT}\nroles: [${roles}]\n${more}`,
  });
}

/** The budget ends during the canary's command, which leaves the rollout running. */
async function stopAfterCanary(name: string, signal: string): Promise<void> {
  writeRole(name, 2, file(name, "two") + counted(name, "sleep 7"));
  await merge();
  await rollcall("reconcile", "--budget", "6s");
  await rollcall("rollout", signal, `role:${name}`, "--reason", "looks wrong");
}

const APP = `  - { type: directory, path: /srv/app }
  - { type: file, path: /srv/app/conf, source: conf, template: true }
  - { type: env, path: /srv/app/env, vars: { KEY: { secret_ref: "env:APP_KEY" } } }
  - type: file
    path: /etc/systemd/system/app.service
    content: |
      [Service]
      EnvironmentFile=/srv/app/env
      ExecStart=/bin/sleep infinity
  - { type: systemd_unit, name: app.service, state: started }
${counted("app")}`;

const AGENT =
  "agents:\n  - { name: helper, class: worker, runtime: sh, provider: none, model: none, launch: { command: sleep 1d, restart: no } }\n";
const SETTINGS = isFirst
  ? "  maintenance_max: 1h\ndrift: { alert_after: 1 }\ngithub: { statuses: true }\n"
  : "secrets: { env: [APP_KEY] }\n";

try {
  repository.write({
    "roster/fleet.yaml": `# A comment that must survive.\nversion: 2\ngeneration: 1\ndefaults: { user: ops }\nrollout:\n  heartbeat_stale: 36500d\n${SETTINGS}`,
    "roster/known_hosts": forwarded.knownHosts,
    "host-roles/app/files/conf": "name={{ node.name }}\n",
  });
  writeRole("app", 1, APP, "on_release: remove\nrollout: { health_wait: 300ms }\n");
  writeRole("extra", 1, file("extra", "one"), "on_release: remove\n");
  for (const name of ["paused", "canceled", "manual", "edited"]) writeRole(name, 1, file(name, "one"));
  const roles = "app, paused, canceled, manual, edited";
  writeNode(0, roles, isFirst ? AGENT : "");
  writeNode(1, roles);
  writeNode(2, `${roles}, extra`);
  if (isFirst) writeNode(3, "app", "enabled: false\n");
  await edit("node", "claim", "n2", "role:manual", "--note", "done by hand");
  await edit("node", "decline", "n3", "role:manual", "--reason", "not needed");
  repository.commit();
  await rollcall("reconcile");
  await delay(1500);
  const earlier = { at: new Date().toISOString(), cells: cellsOf(await json("board")) };
  await delay(1500);

  await stopAfterCanary("canceled", "cancel");
  if (!isFirst) await rollcall("rollout", "start", "role:canceled");
  writeRole("canceled", 3, file("canceled", "three"));
  await merge();
  await rollcall("reconcile");
  await stopAfterCanary("paused", "pause");

  writeRole("hotfix", 1, file("hotfix", "one") + counted("hotfix"));
  await edit("node", "set", "n2", "roles+=hotfix");
  await rollcall("apply", "n2", "--role", "hotfix", "--allow-unmerged", "--reason", "urgent");
  writeRole("failing", 1, file("failing", "one") + counted("failing", "test -e /srv/fixed"));
  for (const node of ["n1", "n2"]) await edit("node", "set", node, "roles+=failing");
  repository.commit();
  await rollcall("reconcile");
  await fleet.nodes[1]?.exec("printf 'by hand' >/srv/edited");
  await rollcall("audit");
  await rollcall("board");

  // Migration gives the rollouts of the first release new ids.
  const board = await json("board");
  const facts = isFirst ? { cells: cellsOf(board) } : await readFacts(json);
  mkdirSync(fixturePath(release, ""), { recursive: true });
  repository.git("bundle", "create", "-q", fixturePath(release, "repository.bundle"), "--all");
  const paths = ["etc/machine-id", "etc/systemd/system/app.service", "srv", "var/lib/rollcall"];
  for (const node of fleet.nodes.slice(0, 3))
    execFileSync("tar", [
      "-czf",
      fixturePath(release, `${node.name}.tar.gz`),
      "--exclude=srv/apt",
      "-C",
      node.root,
      ...paths,
    ]);
  saveFacts(release, { generation: board.generation, facts, earlier });
} finally {
  forwarded.close();
  repository.remove();
  await fleet.stop();
}
