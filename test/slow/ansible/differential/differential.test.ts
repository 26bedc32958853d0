// Generates small roles, imports them, and runs those without a reported difference on two nodes: with Ansible on one,
// and with rollcall on the other. To search further: ROLLCALL_TEST_TIER=deep ANSIBLE_SEED=7 ANSIBLE_ROLES=150 npx vitest run test/slow/ansible/differential

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readInventoryFiles } from "../../../../src/adapters/files/inventory-files.ts";
import { ansibleSource } from "../../../../src/features/ansible-import/adapters/ansible-source.ts";
import { importInventory } from "../../../../src/features/ansible-import/inventory/import-inventory.ts";
import { importPlaybooks } from "../../../../src/features/ansible-import/playbooks/import-playbooks.ts";
import { FleetRepository, fleetFile } from "../../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../../fleet/fleet.ts";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { sampled } from "../../../tiers.ts";
import { ansible, installAnsible, writeFiles } from "../ansible.ts";
import { NODE_PACKAGES } from "../playbook-runs.ts";
import { readExamples } from "./examples.ts";
import { type GeneratedCase, generateCases } from "./generate.ts";

const CASES = [
  ...readExamples(new URL("examples.yml", import.meta.url)),
  ...generateCases(Number(process.env.ANSIBLE_SEED ?? 1), Number(process.env.ANSIBLE_ROLES ?? 30)),
];
const SAMPLE = ["locked password", "flushed handler", "nested map before a variable", "fact with a boolean word"];
const TESTED = sampled(CASES, ({ title }) => SAMPLE.includes(title));

/** No node is ever off here, so a busy machine must not run into the short timeouts of other tests. */
const FLEET_FILE = fleetFile().replace(/_timeout: \w+/g, "_timeout: 5m");

/** Gives each role an account with a password, and a directory with files that its tasks may find. */
const PREPARE = `set -e
cat >/etc/systemd/system/probe@.service <<'UNIT'
[Unit]
StartLimitIntervalSec=0
[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/srv/cases/%i
ExecStart=/bin/sh -c 'echo unit: f* | tee seen'
UNIT
for name in $NAMES; do
  useradd -M -p '$6$salt$hash' "$name"
  mkdir -p "/srv/cases/$name/kept" && cd "/srv/cases/$name"
  echo same >same; echo old >private; echo level=1 >settings; touch obsolete leftover
  chown deploy:deploy private kept; chmod 600 private; chmod 700 kept
done`;

const STATE = String.raw`for name in $NAMES; do
  cd "/srv/cases/$name"
  {
    find . -printf '%p %y %m %u:%g %l\n' | sort
    grep -r '' . | sort -s -t: -k1,1
    getent passwd "$name" "$name"x | cut -d: -f1,5-
    getent shadow "$name" | cut -d: -f1,2
    systemctl is-active "probe@$name"
  } | sed "s/^/$name /"
done`;

const project = mkdtempSync(join(tmpdir(), "rollcall-differential-"));
let fleet: Fleet | undefined;
let repository: FleetRepository | undefined;
let compared: readonly GeneratedCase[] = [];
let states: readonly string[] = [];
let reconciled = "";

/** The host `first` takes part only in tasks that need no connection. */
function writeInventory({ name, address, port }: Pick<FleetNode, "name" | "address" | "port">): string {
  const settings = `ansible_host=${address} ansible_port=${port} ansible_python_interpreter=/usr/bin/python3`;
  writeFiles(project, { [name]: `[pair]\nfirst ${settings}\nweb1 ${settings}\n` });
  return join(project, name);
}

/** Imports from the source rather than with the built program, so that a mutation of the importer takes effect. */
function importCases(cases: readonly GeneratedCase[], inventory: string) {
  const request = {
    source: ansibleSource(project, []),
    playbooks: cases.map(({ name }) => join(project, `${name}.yml`)),
    roles: [],
    extraVariables: {},
  };
  const hosts = importInventory(readInventoryFiles([inventory], [project]).files, {}, []);
  return importPlaybooks(request, hosts, textFiles({ "roster/fleet.yaml": FLEET_FILE }));
}

function withoutReports(cases: readonly GeneratedCase[], inventory: string): readonly GeneratedCase[] {
  const { tasks, notes } = importCases(cases, inventory).report;
  const reports = [...tasks.filter(({ status }) => status === "partial" || status === "untranslated"), ...notes];
  const reported = new Set(reports.map(({ file }) => /(example|idiom|random)\d+/.exec(file)?.[0]));
  return cases.filter(({ name }) => !reported.has(name));
}

async function runScript(node: FleetNode, script: string): Promise<string> {
  const names = compared.map(({ name }) => name).join(" ");
  const { code, stdout, stderr } = await node.exec(`NAMES='${names}'\n${script}`, { timeoutMs: 300_000 });
  expect(code, stderr).toBe(0);
  return stdout;
}

async function runAnsible({ keyFile, knownHostsFile }: Fleet, node: FleetNode): Promise<void> {
  const playbooks = compared.map(({ name }) => `${name}.yml`);
  const ssh = `--ssh-common-args=-o UserKnownHostsFile=${knownHostsFile}`;
  await ansible(project, "playbook", ...playbooks, "-i", writeInventory(node), "--private-key", keyFile, ssh);
}

/** Enforces the roles independently of each other, so that one that fails does not hold back the rest. */
async function runRollcall(running: Fleet, node: FleetNode): Promise<void> {
  repository = new FleetRepository(running);
  repository.write({ "roster/fleet.yaml": FLEET_FILE, "roster/known_hosts": readFileSync(running.knownHostsFile) });
  for (const { path, text } of importCases(compared, writeInventory(node)).writes) {
    const enforced =
      typeof text === "string" && text.replace("mode: observe", "mode: enforce").replace(/^requires:.*\n/m, "");
    if (path !== "roster/nodes/first.yaml") repository.write({ [path]: enforced || (text ?? "") });
  }
  repository.commit();
  const { stdout, stderr } = await repository.rollcall("reconcile");
  reconciled = stdout + stderr;
}

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires the first parameter to be destructured.
beforeAll(async ({}, { tasks }) => {
  installAnsible();
  for (const { files } of CASES) writeFiles(project, files);
  const selected = TESTED.filter((_case, index) => tasks[index]?.mode === "run");
  compared = withoutReports(selected, writeInventory({ name: "hosts", address: "192.0.2.1", port: 22 }));
  if (compared.length === 0) return;
  fleet = await startFleet({ id: "differential", nodes: 2, extraPackages: NODE_PACKAGES });
  const [one, other] = fleet.nodes;
  await Promise.all(fleet.nodes.map((node) => runScript(node, PREPARE)));
  await Promise.all([runAnsible(fleet, one), runRollcall(fleet, other)]);
  states = await Promise.all(fleet.nodes.map((node) => runScript(node, STATE)));
}, 3_600_000);

afterAll(async () => {
  await fleet?.stop();
  repository?.remove();
  rmSync(project, { recursive: true });
});

for (const generated of TESTED)
  it(`the import builds the same machine as Ansible, or reports a difference: ${generated.title}`, () => {
    const { name, files } = generated;
    const linesWith = (text: string, pattern: RegExp): string[] =>
      text.split("\n").filter((line) => pattern.test(line));
    const [byAnsible = [], byRollcall = []] = states.map((state) => linesWith(state, new RegExp(`^${name} `)));
    expect(byAnsible.length > 0).toBe(compared.includes(generated));
    if (!compared.includes(generated)) return;
    const context = [
      ...Object.entries(files).map(([path, text]) => `--- ${path}\n${text}`),
      `--- imported\n${repository?.read(`host-roles/${name}.yaml`)}`,
      ...linesWith(reconciled, new RegExp(`\\b${name}\\b`)),
    ];
    expect(byRollcall, context.join("\n")).toEqual(byAnsible);
  });

it("the import reports no difference for at least a third of the random roles, or for the idioms that it reproduces", () => {
  const clean = withoutReports(CASES, join(project, "hosts"));
  const isRandom = ({ name }: GeneratedCase): boolean => name.startsWith("random");
  expect(clean.filter(isRandom).length).toBeGreaterThanOrEqual(CASES.filter(isRandom).length / 3);
  expect(CASES.filter((one) => !(isRandom(one) || clean.includes(one))).map(({ title }) => title)).toEqual([
    ...CASES.filter(({ reported }) => reported).map(({ title }) => title),
    "stat before the path is written",
    "stat that notifies",
    "fact that is set once for all hosts",
    "command that succeeds at its second try",
  ]);
});
