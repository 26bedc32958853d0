import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { FleetRepository, fleetFile } from "../../fleet/command-line.ts";
import type { Fleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { ansible, writeFiles } from "./ansible.ts";

/** What Ansible's modules need on a node. The tests share one list, and so one image. */
export const NODE_PACKAGES =
  "python3-apt cron git gnupg python3-pip python3-venv unzip apache2 tzdata ufw libcap2-bin locales".split(" ");

/** Runs a command that must succeed, and returns its output. */
export type Rollcall = (...words: string[]) => Promise<string>;

function inventoryOf(project: string, { name, address, port }: FleetNode): string {
  const host = `web1 ansible_host=${address} ansible_port=${port} ansible_python_interpreter=/usr/bin/python3`;
  writeFiles(project, { [name]: `[web]\n${host}\n` });
  return join(project, name);
}

export async function runPlaybook(fleet: Fleet, project: string, node: FleetNode): Promise<void> {
  const ssh = `--ssh-common-args=-o UserKnownHostsFile=${fleet.knownHostsFile}`;
  await ansible(project, "playbook", "site.yml", "-i", inventoryOf(project, node), "--private-key", fleet.keyFile, ssh);
}

/** Imports site.yml into a new repository, expects every task to be translated, and switches the roles to enforce. */
export async function importEnforced(
  fleet: Fleet,
  project: string,
  node: FleetNode,
  secretValues: Readonly<Record<string, string>> = {},
): Promise<Rollcall> {
  const keyFile = join(project, `${node.name}.key`);
  const repository = new FleetRepository(fleet, { ROLLCALL_AGE_KEY_FILE: keyFile });
  onTestFinished(() => repository.remove());
  const rollcall: Rollcall = async (...words) => {
    const { code, stdout, stderr } = await repository.rollcall(...words);
    expect(code, `${words[0]}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  repository.write({
    // Nobody can log in as the default user, so the import has to find the project's own.
    "roster/fleet.yaml": fleetFile().replace(/^defaults: .*/m, "defaults: { user: nobody }"),
    "roster/known_hosts": readFileSync(fleet.knownHostsFile),
  });
  const { tasks, roles, secrets } = JSON.parse(
    await rollcall("import", "ansible", join(project, "site.yml"), "-i", inventoryOf(project, node), "--json"),
  );
  expect(tasks.filter(({ reason }) => reason !== "")).toEqual([]);
  expect(secrets.map(({ name }) => name)).toEqual(Object.keys(secretValues));
  for (const path of roles.map((role) => `host-roles/${role}.yaml`)) {
    expect(repository.read(path)).toContain("mode: observe");
    repository.write({ [path]: repository.read(path).replace("mode: observe", "mode: enforce") });
  }
  await rollcall("secret", "keygen", "--output", keyFile);
  for (const [name, value] of Object.entries(secretValues)) repository.pipe(value, "secret", "set", name);
  await rollcall("node", "facts", "--write");
  repository.commit();
  return rollcall;
}
