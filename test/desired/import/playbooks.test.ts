import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ansibleSource } from "../../../src/adapters/files/ansible-source.ts";
import { inventoryFiles } from "../../../src/adapters/files/inventory-files.ts";
import { importInventory } from "../../../src/desired/ansible/import-inventory.ts";
import { readDraft } from "../../../src/desired/draft.ts";
import { overlay } from "../../../src/desired/edit/overlay.ts";
import { expandRoles } from "../../../src/desired/expansion/expand-roles.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { importPlaybooks } from "../../../src/desired/playbooks/import-playbooks.ts";
import { writeFiles } from "../../slow/ansible/ansible.ts";
import { FLEET, textFiles } from "../text-files.ts";

/** Imports the role `app` with these tasks, and expects a valid repository. */
function imported(tasks: readonly string[], more: Readonly<Record<string, string>> = {}) {
  const outer = mkdtempSync(join(tmpdir(), "rollcall-playbooks-"));
  const folder = join(outer, "project");
  onTestFinished(() => rmSync(outer, { recursive: true }));
  writeFiles(folder, {
    hosts: "[web]\nb\na\n",
    "site.yml": "- { hosts: web, become: yes, roles: [app] }",
    "roles/app/tasks/main.yml": tasks.map((task) => `- ${task}\n`).join(""),
    ...more,
  });
  const before = textFiles({ "roster/fleet.yaml": FLEET });
  const inventory = importInventory(inventoryFiles([join(folder, "hosts")], []).files, {}, []);
  const request = {
    source: ansibleSource(folder, []),
    playbooks: [join(folder, "site.yml")],
    roles: [],
    extraVariables: {},
  };
  const { writes, report } = importPlaybooks(request, inventory, before);
  const files = overlay(before, writes);
  expect(loadDesired(files).diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const variants = [...expandRoles(readDraft(files)).variants.values()];
  return {
    ...report,
    text: writes.map(({ text }) => Buffer.from(text).toString()).join(""),
    on: (node: string) =>
      variants.flatMap((byNode) => byNode.get(node)?.role.value.resources ?? []).map(({ declared }) => declared.record),
    again: () => importPlaybooks(request, inventory, files).writes,
  };
}

it.each([
  ["frobnicate: { level: 1 }", /module frobnicate/],
  ["command: make", /nothing tells/],
  ["file: path=/a state=directory setype=x", /setype/],
  ["{ file: path=/a state=directory, delegate_to: b }", /another machine/],
  ["{ file: path=/a state=directory, when: probe.stat.isdir | default(true) }", /probe is the result/],
  ["file: path=/{{ nowhere }} state=directory", /nowhere is not defined/],
  ["file: path=/{{ 'a' | custom }} state=directory", /no filter custom/],
  ["copy: src=../outside dest=/a", /not a file of the project/],
  ["include_tasks: main.yml", /recursive/],
  ["git: repo=https://example.org/a dest=/a version=main", /branch/],
])("keeps %s as a comment and reports it", (task, reason) => {
  const { tasks, text, on } = imported(["{ stat: path=/a, register: probe }", task, "apt: name=curl"], {
    "../outside": "x",
  });
  expect(tasks[1]).toMatchObject({
    line: 2,
    status: "untranslated",
    reason: expect.stringMatching(reason),
    instead: expect.stringMatching(/\w/),
  });
  expect(text).toContain("# TODO roles/app/tasks/main.yml:2: ");
  expect(on("a")).toMatchObject([{ id: "package:curl" }]);
});

it("writes no secret, wherever it stands", () => {
  const result = imported(
    [
      "copy: { dest: /a, content: '{{ db_pw }} {{ sealed }} {{ vault_other }} {{ users[0].password }}' }",
      "mysql_user: name=a password=hunter2",
      "mysql_user: { name: a, login_password: hunter2 }",
      "command: tool --token hunter2 creates=/b",
      "{ command: tool creates=/c, environment: { API_KEY: hunter2 } }",
      "copy: src=tls.key dest=/d",
      "copy: src=unlock dest=/d2 mode=0600",
      "template: src=app.j2 dest=/e",
      "{ copy: { dest: /f, content: hunter2 }, no_log: true }",
      "copy: { dest: /f2, content: hunter2, mode: '0400' }",
      "{ copy: { dest: /g, content: '{{ item.pass }}' }, loop: [{ pass: hunter2 }] }",
      "debconf: { name: a, question: a/b, vtype: password, value: hunter2 }",
      "{ shell: 'echo ana:hunter2 | chpasswd' }",
      "lineinfile: dest=/h line='DB_PASSWORD=hunter2'",
    ],
    {
      "group_vars/all.yml":
        "db_pw: hunter2\nusers: [{ password: hunter2 }]\nsealed: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  6162\n",
      "group_vars/web.yml": "$ANSIBLE_VAULT;1.1;AES256\n6162\n",
      "host_vars/a.yml": "db_pw: hunter2b\nansible_become_pass: hunter2",
      "roles/app/files/tls.key": "hunter2",
      "roles/app/files/unlock": "hunter2\n",
      "roles/app/templates/app.j2": "{{ inventory_hostname }}\nSECRET_KEY_BASE=hunter2\n",
    },
  );
  expect(JSON.stringify(result).match(/.{60}(hunter2|6162)/g)).toBeNull();
  expect(result.tasks[0]?.status).toBe("translated");
  expect(result.secrets.map(({ name }) => name)).toEqual(
    expect.arrayContaining(["db_pw", "a-db_pw", "sealed", "vault_other", "users_0_password", "tls_key"]),
  );
});

it("keeps Ansible's precedence of variables and its order of hosts, and overwrites nothing", () => {
  const { on, again } = imported(
    ["file: path=/{{ p }}-{{ q }}-{{ r }}-{{ s }}-{{ groups.web | join }} state=directory"],
    {
      "site.yml":
        "- { hosts: web, roles: [app], vars: { s: play } }\n- { hosts: 'web:!b', tasks: [file: 'path=/{{ r }}-{{ s }} state=directory'] }",
      "roles/app/defaults/main.yml": "{ p: default, q: '{{ r }}' }",
      "roles/app/vars/main.yml": "r: role",
      "host_vars/a.yml": "{ p: host, r: host, s: host }",
    },
  );
  expect(on("a")).toMatchObject([{ path: "/host-role-role-play-ba" }, { path: "/host-host" }]);
  expect(on("b")).toMatchObject([{ path: "/default-role-role-play-ba" }]);
  expect(again()).toEqual([]);
});

it("turns registered changes into triggers, and counts a repeated package once", () => {
  const { on } = imported([
    "apt: name=curl,git",
    "apt: name=git,vim",
    "{ copy: dest=/a content=a, register: a }",
    "{ command: newaliases, when: a.changed }",
  ]);
  expect(on("a")).toMatchObject([
    { name: "curl" },
    { name: "git" },
    { name: "vim" },
    { path: "/a" },
    { run_on: ["file:/a"] },
  ]);
});

it("leaves omitted groups unmanaged, and tells apart the commands of a loop", () => {
  const { on } = imported([
    `{ user: { name: "{{ item.n }}", groups: "{{ item.g | default(omit) }}" }, loop: [{ n: a }, { n: b, g: [adm] }] }`,
    `{ cron: { name: "${"long ".repeat(12)}{{ item }}", job: "{{ item }}" }, loop: [a, b] }`,
  ]);
  expect(on("a").map((record) => record.groups ?? record.type)).toEqual(["user", ["adm"], "command", "command"]);
});

it.each([
  ["{{ settings }}", '{"debug": true}', '{"debug": true}'],
  ["{{ settings | combine(dict(n=1)) }}", '{"debug": true, "n": 1}', '{"debug": true, "n": 1}'],
  ["{{ mixed }}", "plain", '["x"]'],
  ["{{ settings | list | join }}", "debug", "debug"],
])("copies the content %s as JSON where it is a list or map", (content, onA, onB) => {
  const { on } = imported([`copy: { dest: /a, content: "${content}" }`], {
    "roles/app/defaults/main.yml": "{ settings: { debug: true }, mixed: [x] }",
    "host_vars/a.yml": "mixed: plain",
  });
  const literal = (text: string) => imported([`copy: { dest: /a, content: '${text}' }`]).on("a");
  expect(on("a")).toHaveLength(1);
  expect([on("a"), on("b")]).toEqual([literal(onA), literal(onB)]);
});

it("splits a variable that holds comma-separated names", () => {
  const { on } = imported(["user: { name: ana, groups: '{{ teams }}' }", "apt: { name: '{{ tools }}' }"], {
    "roles/app/defaults/main.yml": "{ teams: 'adm, users', tools: 'curl,git' }",
    "host_vars/a.yml": "{ teams: [staff], tools: vim }",
  });
  expect(on("a")).toMatchObject([{ groups: ["staff"] }, { id: "package:vim" }]);
  expect(on("b")).toMatchObject([{ groups: ["adm", "users"] }, { id: "package:curl" }, { id: "package:git" }]);
});
