import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { parse } from "yaml";
import { readInventoryFiles } from "../../../../src/adapters/files/inventory-files.ts";
import { readDraft } from "../../../../src/desired/draft.ts";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { expandRoles } from "../../../../src/desired/expansion/expand-roles.ts";
import { expandedOn } from "../../../../src/desired/expansion/expanded-role.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { nodesByRole } from "../../../../src/desired/rules/rule.ts";
import { ansibleSource } from "../../../../src/features/ansible-import/adapters/ansible-source.ts";
import { vaultReader } from "../../../../src/features/ansible-import/adapters/ansible-vault.ts";
import { importInventory } from "../../../../src/features/ansible-import/inventory/import-inventory.ts";
import {
  inventoryWithVaultNames,
  variableNames,
} from "../../../../src/features/ansible-import/inventory/vault-names.ts";
import { importPlaybooks } from "../../../../src/features/ansible-import/playbooks/import-playbooks.ts";
import { writeFiles } from "../../../slow/ansible/ansible.ts";
import { FLEET, textFiles } from "../../../support/desired/text-files.ts";

/** Imports the role `app` with these tasks, and expects a valid repository. */
export function imported(
  tasks: readonly string[],
  more: Readonly<Record<string, string>> = {},
  systems: string[] = [],
  bridge = false,
  playbook = "site.yml",
  { notSecret = [], extraVariables = {} } = {},
) {
  const outer = mkdtempSync(join(tmpdir(), "rollcall-playbooks-"));
  const directory = join(outer, "project");
  onTestFinished(() => rmSync(outer, { recursive: true }));
  writeFiles(directory, {
    hosts: "[web]\nb\na\n",
    "site.yml": "- { hosts: web, become: yes, roles: [app] }",
    "roles/app/tasks/main.yml": tasks.map((task) => `- ${task}\n`).join(""),
    ...more,
  });
  const before = textFiles({ "roster/fleet.yaml": FLEET });
  const passwordFiles = Object.keys(more).filter((name) => name.endsWith(".password"));
  const readVault = vaultReader(
    passwordFiles.map((name) => join(directory, name)),
    variableNames,
  );
  const source = { ...ansibleSource(directory, []), readVault };
  const inventory = importInventory(
    inventoryWithVaultNames(readInventoryFiles([join(directory, "hosts")], []).files, readVault),
    {},
    [],
    source.settings,
  );
  const request = {
    source,
    playbooks: [join(directory, playbook)],
    roles: [],
    extraVariables,
    notSecret: notSecret.map((place) => {
      const [file, line] = place.split(":");
      return { path: join(directory, file), line: line === undefined ? null : Number(line) };
    }),
    systems,
    bridge,
  };
  const { writes, report } = importPlaybooks(request, inventory, before);
  const files = overlayWrites(before, writes);
  expect(loadDesired(files).diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const draft = readDraft(files);
  const { roles } = expandRoles(draft);
  const rolesOn = (node: string) =>
    [...roles].filter(([name]) =>
      nodesByRole(draft)
        .get(name)
        ?.some(({ stem }) => stem === node),
    );
  return {
    ...report,
    files,
    text: writes.map(({ text }) => Buffer.from(text).toString()).join(""),
    on: (node: string) =>
      rolesOn(node)
        .flatMap(([, role]) => expandedOn(role, node)?.value.resources ?? [])
        .map(({ declared }) => declared.spec),
    file: (wanted: string) =>
      writes.flatMap(({ path, text }) => (path === wanted ? Buffer.from(text).toString() : []))[0],
    declared: (node: string) =>
      rolesOn(node)
        .flatMap(([, role]) => expandedOn(role, node)?.value.resources ?? [])
        .map(({ declared }) => declared),
    node: (name: string) => parse(String(writes.find(({ path }) => path === `roster/nodes/${name}.yaml`)?.text)),
    repeated: () => importPlaybooks(request, inventory, files),
  };
}

/** Returns a task that makes Ansible read this file of its role, such as `templates/a.j2`. */
export function taskReading(name: string): string {
  const [directory, file] = name.split("/");
  const tasks = {
    files: `copy: { src: ${file}, dest: /etc/${file} }`,
    templates: `template: { src: ${file}, dest: /etc/${file} }`,
    vars: `include_vars: ${file}`,
    tasks: `include_tasks: ${file}`,
  };
  return tasks[directory] ?? "debug: msg=loaded";
}
