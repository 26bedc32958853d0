import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeFiles } from "../../slow/ansible/ansible.ts";

/** The output of `npm run build`. */
const MAIN = resolve("dist/main.js");

/** Creates a fleet beside an Ansible project, which commands name as `../infra`. */
function fleetBeside(files: Record<string, string>) {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-import-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFiles(join(directory, "infra"), {
    "site.yml": "- { hosts: all, become: yes, roles: [app] }",
    "roles/app/tasks/main.yml": "- mysql_user: name=demo password=demo\n",
    ...files,
  });
  spawnSync(process.execPath, [MAIN, "init", "fleet"], { cwd: directory });

  const fleet = join(directory, "fleet");
  const rollcall = (words: string) => {
    const { status, stdout } = spawnSync(process.execPath, [MAIN, ...words.split(" "), "--json"], { cwd: fleet });
    return { status, ...JSON.parse(stdout.toString()) };
  };
  return { fleet, rollcall };
}

it.each([
  ["is empty", ""],
  ["is a script", "#!/bin/sh\n"],
  ["has only localhost", "localhost ansible_connection=local\n"],
])("both imports fail, and write nothing, if the inventory %s", (_what, hosts) => {
  const { fleet, rollcall } = fleetBeside({ hosts, "ansible.cfg": "[defaults]\ninventory = $PWD/hosts" });
  expect(rollcall("import ansible ../infra/site.yml")).toMatchObject({ status: 1, error: { code: "inventory-empty" } });
  expect(rollcall("node import --ansible ../infra/hosts")).toMatchObject({ status: 1, ok: false });
  expect(existsSync(join(fleet, "host-roles/app.yaml"))).toBe(false);
});

it("playbooks are imported without any inventory, and a repeated import of an inventory succeeds", () => {
  const { rollcall } = fleetBeside({ hosts: "a\n" });
  expect(rollcall("import ansible ../infra/site.yml")).toMatchObject({ status: 0, roles: ["app"] });
  expect(rollcall("node import --ansible ../infra/hosts")).toMatchObject({ status: 0, nodes: ["a"] });
  expect(rollcall("node import --ansible ../infra/hosts")).toMatchObject({ status: 0, nodes: [] });
});

it("--not-secret takes a place as the report prints it or from the working directory, and refuses a missing file", () => {
  const { fleet, rollcall } = fleetBeside({ hosts: "a\n", "group_vars/all.yml": "port: 1\ndemo_token: demo\n" });
  const command = "import ansible ../infra/site.yml -i ../infra/hosts --bridge --not-secret";
  expect(rollcall(`${command} roles/app/tasks/mian.yml:1`).status).toBe(64);

  expect(rollcall(`${command} roles/app/tasks/main.yml:1 --not-secret ../infra/group_vars/all.yml:2`)).toMatchObject({
    status: 0,
    role_outcomes: [{ status: "bridged-verified", obstacles: [] }],
    secrets: [],
    notes: [],
  });
  expect(readFileSync(join(fleet, "roster/groups/all.yaml"), "utf8")).toContain("demo_token: demo");
});

it("--become stands for the flag of ansible-playbook, so that a play without become gets no note", () => {
  const files = { hosts: "a\n", "site.yml": "- { hosts: all, roles: [app] }" };
  const countNotes = (flags: string) => {
    const { notes } = fleetBeside(files).rollcall(`import ansible ../infra/site.yml -i ../infra/hosts ${flags}`);
    return notes.filter(({ reason }) => reason.includes("become")).length;
  };
  expect(countNotes("--bridge")).toBeGreaterThan(0);
  expect(countNotes("--bridge --become")).toBe(0);
});
