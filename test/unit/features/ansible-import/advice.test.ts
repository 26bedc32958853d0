import { expect, it } from "vitest";
import { importInventory } from "../../../../src/features/ansible-import/inventory/import-inventory.ts";
import { renderPlaybookImport } from "../../../../src/features/ansible-import/report/imported-playbooks.ts";
import { inventoryNotes } from "../../../../src/features/ansible-import/report/inventory.ts";
import { imported } from "./imported.ts";

const UNGUARDED = "command: /opt/migrate";
const PLAIN = new Proxy({}, { get: () => (text) => text });

const bridged = (task, more = {}, options = {}) => imported([UNGUARDED, task], more, [], true, "site.yml", options);
const outcomeOf = ({ outcomes }) => outcomes.find(({ role }) => role === "app");

it("the advice for a result of an earlier role names a flag that resolves it", () => {
  const task = "copy: { dest: /a, content: '{{ peers }}' }";
  const more = {
    "site.yml": "- { hosts: web, become: yes, roles: [probe, app] }",
    "roles/probe/tasks/main.yml": "- { command: /opt/peers, register: peers }",
  };
  expect(outcomeOf(bridged(task, more)).instead).toContain("--extra-vars peers=VALUE");
  expect(outcomeOf(bridged(task, more, { extraVariables: { peers: "a" } })).obstacles).toEqual([]);
});

it("the advice for a variable that reads a fact of another host names that fact, which the inventory can supply", () => {
  const task = "copy: { dest: /a, content: '{{ config }}' }";
  const more = { "roles/app/defaults/main.yml": "config: 'peer {{ hostvars.b.ansible_tun0.address }}'" };
  expect(outcomeOf(bridged(task, more)).instead).toContain("Set ansible_tun0 in the inventory");

  const supplied = { ...more, "host_vars/b.yml": "ansible_tun0: { address: 192.0.2.2 }" };
  expect(outcomeOf(bridged(task, supplied)).obstacles).toEqual([]);
});

it("a map of the inventory that is named like a fact is not reported as left out", () => {
  const text = "all: { hosts: { a: { ansible_tun0: { address: 192.0.2.2 } } } }";
  const inventory = importInventory([{ path: "hosts.yml", text, about: null }], {}, [], new Map());
  expect(inventory.nodes).toHaveLength(1);
  expect(inventoryNotes(inventory)).toEqual([]);
});

it.each([
  ["lookup('dig', 'db.example.org')", "ansible"],
  ["query('sequence', end=2)", "ansible-core"],
  ["lookup('ansible.builtin.url', 'https://example.org')", "ansible-core"],
])("a bridged role with %s gets the package %s", (code, name) => {
  expect(bridged(`copy: { dest: /a, content: "{{ ${code} }}" }`).on("a")).toContainEqual(
    expect.objectContaining({ id: `package:${name}` }),
  );
});

it("an empty role, such as a submodule that is not checked out, counts as not found", () => {
  const more = { "site.yml": "- { hosts: web, become: yes, roles: [wall, app] }", "roles/wall/.git/HEAD": "" };
  expect(bridged("apt: name=curl", more).missingRoles).toEqual(["wall"]);
});

it("the next steps validate the fleet, and create a key only if there are secrets", () => {
  const next = (more) => {
    const report = bridged("copy: { dest: /a, content: '{{ db_password | default(1) }}' }", more);
    return renderPlaybookImport(report, ["roster/nodes/a.yaml"], PLAIN).split("next:")[1];
  };
  expect(next({})).toMatch(/facts --write\s+rollcall validate\s+rollcall check/);
  expect(next({ "group_vars/web.yml": "db_password: hunter2" })).toContain("rollcall secret keygen");
});

it("a lookup of DNS in a variable of the inventory gets its collection, and a note about its library", () => {
  const more = { "group_vars/web.yml": `peer: "{{ lookup('dig', 'db.example.org') }}"` };
  const { on, notes } = bridged("copy: { dest: /a, content: '{{ peer }}' }", more);
  expect(on("a")).toContainEqual(expect.objectContaining({ id: "package:ansible" }));
  expect(notes).toContainEqual(
    expect.objectContaining({ file: "group_vars/web.yml", reason: expect.stringContaining("dnspython") }),
  );
});

it("the state of a private key is no secret", () => {
  const task = "community.crypto.openssl_privatekey:\n    path: /etc/ssl/a.pem\n    state: present";
  expect(outcomeOf(bridged(task)).obstacles).toEqual([]);
});

it("the report prints a repeated note once, with all of its places", () => {
  const notes = [3, 9, 20].map((line) => ({ file: "site.yml", line, reason: "it differs", instead: "Check it." }));
  expect(renderPlaybookImport({ ...bridged("apt: name=curl"), notes }, [], PLAIN)).toContain(
    "Also check:\n  site.yml:3, site.yml:9, site.yml:20: it differs\n    Check it.\n\n",
  );
});
