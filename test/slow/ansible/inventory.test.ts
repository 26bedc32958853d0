import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { readInventoryFiles } from "../../../src/adapters/files/inventory-files.ts";
import { readAnsibleList } from "../../../src/features/ansible-import/inventory/ansible-list.ts";
import { importInventory } from "../../../src/features/ansible-import/inventory/import-inventory.ts";
import { readNodeList } from "../../../src/features/roster/sync/read-node-list.ts";
import { ansible, installAnsible, writeFiles } from "./ansible.ts";

beforeAll(installAnsible, 600_000);

const INI_VALUES = [
  "1",
  "-7",
  "007",
  "1.50",
  "True",
  "true",
  "None",
  "word",
  "'a b'",
  `"['x', 2]"`,
  `"{'k': None}"`,
  "[1,2]",
  "a=b",
  "a#b",
  `"'5'"`,
  "",
];
const YAML_VALUES = [
  "1",
  "yes",
  "Off",
  "~",
  "'8'",
  "1.10",
  "1_000",
  "y",
  '[\n"a",\n"b"\n]',
  "{\nk: no\n}",
  '"two\nlines"',
  "|\n  text",
  "{ <<: { a: 1, b: 2 }, b: 3 }",
];

/** Twenty small inventories in one directory, because Ansible is slow to start. */
function generate(seed: number): Record<string, string> {
  let state = seed * 7919;
  const pick = <Item>(items: readonly Item[]): Item => {
    state = (state * 48271) % 2147483647;
    return items[state % items.length];
  };
  const name = () => pick([..."abcdef"]);
  const setting = () => `${name()}=${pick(INI_VALUES)}`;
  const variables = () => `${name()}: ${pick(YAML_VALUES)}\n${name()}: ${pick(YAML_VALUES)}\n`;
  const files = {
    "inventory/group_vars/all.yml": variables(),
    "group_vars/all": variables(),
    "inventory/base": `alone\n[ungrouped:vars]\nansible_port=2222\n[all:vars]\n${setting()}\n`,
  };
  for (let id = 1; id <= 20; id++) {
    const host = () =>
      pick([
        `h${id}`,
        `h${id}:2200`,
        `w${id}-[08:10]`,
        `w${id}-09`,
        `x${id}[a:e:2].test:23`,
        `y${id}-[:1]`,
        `[2001:db8::${id}]:2222`,
      ]);
    const groups = ["p", "q", "r", "s"].map((letter) => letter + id);
    files[`inventory/${pick(["", "sub/"])}ini${id}`] = groups
      .map(
        (group, index) =>
          `[${group}]\n${host()} ${setting()} ${setting()} # note\n${host()}\n[${group}:vars]\n${setting()}\n${pick(["", "ansible_group_priority=0", "ansible_group_priority=5"])}\n[${group}:children]\n${pick(["", ...groups.slice(0, index)])}\n`,
      )
      .join("");
    files[`inventory/yaml${id}${pick(["", ".yml"])}`] =
      `t${id}:\n  hosts: "${host()}"\n  children:\n    ${pick(groups)}:\n      vars: { ${name()}: on }\n      hosts: { "${host()}": { ${name()}: 3 } }\n`;
    for (const owner of [...groups.map((group) => `group_vars/${group}`), `host_vars/h${id}`])
      for (let count = 0; count < 2; count++)
        files[
          pick(["", "inventory/"]) +
            owner +
            pick([".yml", ".yaml", "/main.yml", "/main.yml.example", "/z", "/sub/a.yml"])
        ] = variables();
  }
  return files;
}

it.each([1, 2, 3, 4, 5])(
  "the inventory importer agrees with ansible-inventory on files and on its JSON (seed %i)",
  async (seed) => {
    const directory = mkdtempSync(join(tmpdir(), "rollcall-inventory-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    writeFiles(directory, generate(seed));
    const text = await ansible(directory, "inventory", "-i", "inventory", "--playbook-dir", ".", "--list");
    const { _meta, all: _all, ungrouped: _ungrouped, ...groups } = JSON.parse(text);
    const contains = (group: string, host: string): boolean =>
      groups[group]?.hosts?.includes(host) || groups[group]?.children?.some((child) => contains(child, host));
    const expected = Object.entries(_meta.hostvars).map(([host, vars]) => [
      host,
      {
        vars,
        groups: Object.keys(groups)
          .filter((group) => contains(group, host))
          .sort(),
      },
    ]);
    expect(expected.length).toBeGreaterThan(100);
    for (const files of [
      readInventoryFiles([join(directory, "inventory")], [directory]).files,
      [{ path: "list.json", text, about: null }],
    ]) {
      const { hosts, unread } = importInventory(files, {}, []);
      expect(unread).toEqual([]);
      const found = hosts.map((host) => {
        const vars = [...host.variables]
          .filter(([key]) => key !== "ansible_group_priority")
          .map(([key, { value }]) => [key, value]);
        return [host.name, { vars: Object.fromEntries(vars), groups: host.groups.toSorted() }];
      });
      expect(Object.fromEntries(found)).toEqual(Object.fromEntries(expected));
    }
    const listed = readNodeList(Buffer.from(text), (inventory) => readAnsibleList(inventory, [])).nodes.map(
      ({ keys, labels }) => [keys.address, keys.port, [...labels.keys()].sort()],
    );
    const hosts = expected.map(([host, { vars, groups }]) => [host, vars.ansible_port?.toString(), groups]);
    expect(listed.sort()).toEqual(hosts.sort());
  },
);
