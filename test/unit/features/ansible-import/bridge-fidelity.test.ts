import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { readInventoryFiles } from "../../../../src/adapters/files/inventory-files.ts";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { ansibleSource } from "../../../../src/features/ansible-import/adapters/ansible-source.ts";
import { importInventory } from "../../../../src/features/ansible-import/inventory/import-inventory.ts";
import { importPlaybooks } from "../../../../src/features/ansible-import/playbooks/import-playbooks.ts";
import { readSettings } from "../../../../src/resources/ansible-role/pack-role.ts";
import { writeFiles } from "../../../slow/ansible/ansible.ts";
import { FLEET, textFiles } from "../../../support/desired/text-files.ts";
import { imported, taskReading } from "./imported.ts";

/** Imports the role `app`, which a command without a guard puts on the bridge. */
function bridged(tasks, more = {}) {
  const result = imported(["command: /opt/migrate", ...tasks], more, [], true);
  const resource = result.declared("a").findLast(({ spec }) => /^app(-in-play)?$/.test(spec.source ?? ""));
  return {
    ...result,
    outcome: result.outcomes.find(({ role }) => role === "app"),
    settings: resource && readSettings(resource.content),
    names: resource?.files.map(({ name }) => name),
    inPlay: (part) => parse(result.file(`host-roles/app/files/app-in-play/${part}/main.yml`)),
  };
}

const play = (keys) => ({ "site.yml": `- { hosts: web, ${keys} }` });

it.each([
  ["meta/main.yml", "dependencies: [{ role: db, db_password: hunter2 }]"],
  ["defaults/main.yml", "# db_password: hunter2\nport: 1 # password=hunter2"],
  ["vars/other.yml", "passwords:\n  ana: hunter2\n"],
  ["vars/other.yml", "db_password: >\n  hunter2\n"],
  ["vars/other.yml", "api_key: hunter2\n"],
  ["files/users.yml", "passwords:\n  ana: hunter2\n"],
  ["templates/app.yml.j2", "password: >\n  hunter2\n"],
])("%s is bridged without its secret %j", (name, text) => {
  const result = bridged([taskReading(name)], {
    [`roles/app/${name}`]: text,
    "roles/db/tasks/main.yml": "- apt: name=curl",
  });
  expect(result.outcome.status).toBe("bridged-claimed");
  expect(result.text).not.toContain("hunter2");
});

it.each([
  ["{ copy: { dest: /etc/app, content: hunter2 }, no_log: true }", {}],
  ["{ command: login hunter2, no_log: true }", {}],
  ["{ command: 'x {{ api_key }}', vars: { api_key: hunter2 } }", {}],
  ["mysql_user:\n    name: a\n    password: >-\n      hunter2", {}],
  ["command: x", play("become: yes, environment: { API_KEY: hunter2 }, roles: [app]")],
  [taskReading("files/a.conf"), { "roles/app/files/a.conf": Buffer.from("# für\npassword = hunter2\n", "latin1") }],
  ["command: x", { "roles/app/library/notify.py": 'API_TOKEN = "hunter2"\n' }],
  ["copy: { src: ../templates/a.conf, dest: /x }", { "roles/app/templates/a.conf": "a\npassword = hunter2\n" }],
])("a role is left over for a secret in or around %j (%#)", (task, more) => {
  const result = bridged([task], more);
  expect(result.outcome).toMatchObject({ status: "left-over", reason: expect.stringContaining("secret") });
  expect(result.text).not.toContain("hunter2");
});

it("a role that is imported later does not take the secret of another role's file of the same name", () => {
  const secretsOf = (role) =>
    imported(
      [],
      {
        ...play(`become: yes, roles: [${role}]`),
        [`roles/${role}/tasks/main.yml`]: `- command: x\n- ${taskReading("templates/config.j2")}`,
        [`roles/${role}/templates/config.j2`]: "password = hunter2\n{{ inventory_hostname }}",
      },
      [],
      true,
    ).secrets.map(({ name }) => name);
  expect([...secretsOf("db"), ...secretsOf("mail")]).toEqual(["db_config_j2_1", "mail_config_j2_1"]);
});

it("a file that only its task marks as private becomes a secret, as in the translation", () => {
  const result = bridged(["{ copy: { src: a, dest: /etc/a, mode: '0600' }, no_log: true }"], {
    "roles/app/files/a": "hunter2\n",
  });
  expect(result.outcome.status).toBe("bridged-claimed");
  expect(result.text).not.toContain("hunter2");
});

/** Writes a project with the role `app`, and returns a function that imports it with further options. */
function importer(hosts, more) {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-bridge-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFiles(directory, { hosts, ...play("become: yes, roles: [app]"), ...more });
  const inventory = importInventory(readInventoryFiles([join(directory, "hosts")], []).files, {}, []);
  const request = {
    source: ansibleSource(directory, []),
    playbooks: [join(directory, "site.yml")],
    roles: [],
    extraVariables: {},
  };
  return (options, writes = []) =>
    importPlaybooks(
      { ...request, ...options },
      inventory,
      overlayWrites(textFiles({ "roster/fleet.yaml": FLEET }), writes),
    );
}

const reasonsOf = ({ report }) => report.notes.map(({ reason }) => reason);

it("the report names an inherited variable that the roster of an earlier import lacks", () => {
  const run = importer("[web]\nWeb1\n", {
    "roles/app/tasks/main.yml": "- ufw: comment={{ inventory_hostname }}\n  check_mode: yes",
  });
  const roster = run({}).writes.filter(({ path }) => path.startsWith("roster/"));
  const expected = "the bridged role inherits inventory_hostname, which the roster lacks";
  expect(reasonsOf(run({ bridge: true }, roster))).toContain(expected);
  expect(reasonsOf(run({ bridge: true }))).not.toContain(expected);
});

it("the report names an extra variable that an include now overrides", () => {
  const run = importer("[web]\na\n", {
    "roles/app/tasks/main.yml": "- { include_tasks: a.yml, vars: { level: 1 } }",
    "roles/app/tasks/a.yml": "- command: x {{ level }}",
  });
  expect(reasonsOf(run({ bridge: true, extraVariables: { level: "2" } }))).toContainEqual(
    expect.stringContaining("override the extra variable level"),
  );
});

it("the defaults beside a secret keep their spelling, and so their types", () => {
  const result = bridged([], { "roles/app/defaults/main.yml": "a: 0644\ndb_password: >\n  hunter2\nb: { 80: 2.0 }\n" });
  expect(result.file("host-roles/app/files/app/defaults/main.yml")).toBe("a: 0644\nb: { 80: 2.0 }\n");
});

it.each([
  ["template: src=a.yml dest=/x", { "roles/app/templates/a.yml": "port: {{ app_port }}\n" }],
  ["template: src=a dest=/x", { "roles/app/templates/a": "#jinja2:variable_start_string:'[%'\n[% app_port }}" }],
  ["template: { src: a, dest: /x, variable_start_string: '[%' }", { "roles/app/templates/a": "[% app_port }}" }],
  ["set_fact: { ports: { '{{ app_port }}': open } }", {}],
  ["command: x {{ lookup('ansible.builtin.vars', 'app_' + kind) }}", {}],
  ["command: x {{ hostvars[inventory_hostname]['app_' + kind] }}", {}],
  ["{ command: 'x {{ item }}', with_vars: ['app_{{ kind }}'] }", {}],
  ["command: x {{ chosen }}", { "host_vars/a.yml": `chosen: "{{ lookup('vars', 'app_' + kind) }}"` }],
  [
    "{ include_role: { name: inner }, when: app_port > 80 }",
    { "roles/inner/vars/main.yml": "app_port: 1", "roles/inner/tasks/main.yml": "- apt: name=curl" },
  ],
])("the inventory's value reaches %s (%#)", (task, more) => {
  const { settings } = bridged([task], {
    "group_vars/web.yml": "app_port: 81\nkind: port",
    "roles/app/defaults/main.yml": "app_port: 80",
    ...more,
  });
  expect(settings.vars).toMatchObject({ app_port: 81 });
});

it("a role gets ansible_ssh_host of its own node and of the others", () => {
  const { settings } = bridged(["command: x {{ ansible_ssh_host }} {{ hostvars.b.ansible_ssh_host }}"], {
    hosts: "[web]\nb ansible_ssh_host=192.0.2.2\na ansible_ssh_host=192.0.2.1\n",
  });
  expect(settings.vars).toMatchObject({ ansible_ssh_host: "192.0.2.1" });
  expect(settings.hosts.find(({ name }) => name === "b").vars).toMatchObject({ ansible_ssh_host: "192.0.2.2" });
});

it("a loop over inventory_hostnames gets the groups", () => {
  const { settings } = bridged(["{ command: 'x {{ item }}', with_inventory_hostnames: web }"]);
  expect(settings.vars).toMatchObject({ groups: { web: ["b", "a"] } });
});

it("ansible_managed reaches Ansible as ansible.cfg spells it", () => {
  const { settings } = bridged([taskReading("templates/a.j2")], {
    "ansible.cfg": "[defaults]\nansible_managed = From {file}",
    "roles/app/templates/a.j2": "{{ ansible_managed }}",
  });
  expect(settings.vars).toEqual({ ansible_managed: "From {file}" });
});

it("the keywords of a play apply to its role and to its handlers", () => {
  const { inPlay } = bridged(["{ command: x, notify: [Tell, Load] }"], {
    ...play(`become: yes, become_user: app, module_defaults: { copy: { mode: "0640" } }, roles: [app],
        handlers: [{ name: Tell, command: wall }, { name: Load, include_tasks: load.yml }]`),
    "load.yml": "- command: load",
  });
  const keywords = { become_user: "app", module_defaults: [{ copy: { mode: "0640" } }] };
  expect(inPlay("tasks")).toMatchObject([keywords]);
  expect(inPlay("handlers")).toEqual([
    { name: "Tell", command: "wall", ...keywords },
    { block: [{ name: "Load", include_tasks: "load.yml" }], ...keywords },
  ]);
});

it.each([
  "{ copy: { src: '{{ item }}', dest: /x }, with_first_found: ['{{ inventory_hostname }}.conf', default.conf] }",
  "{ copy: { src: '{{ item }}', dest: /x }, with_first_found: [{ files: [a.conf, default.conf], paths: [files] }] }",
  `copy: { src: "{{ lookup('first_found', [inventory_hostname + '.conf', 'default.conf']) }}", dest: /x }`,
  `{ copy: { src: "{{ lookup('first_found', names) }}", dest: /x }, vars: { names: [a.conf, default.conf] } }`,
  "{ copy: { src: '{{ item }}', dest: /x }, with_fileglob: '{{ patterns }}' }",
])("%s gets the file beside the playbook, which it would skip without failing", (task) => {
  const { names } = bridged([task], {
    "group_vars/web.yml": "patterns: ['a.*']",
    "roles/app/files/default.conf": "",
    "files/a.conf": "",
  });
  expect(names).toContain("./files/a.conf");
});

it("ansible_managed is also passed as a template, for the versions of Ansible that do not format a variable", () => {
  const { settings, notes } = bridged([taskReading("templates/a.j2")], {
    "ansible.cfg": "[defaults]\nansible_managed = {file} of {{{{ role_name }}}}",
    "roles/app/templates/a.j2": "{{ ansible_managed }}",
  });
  expect(settings.vars).toEqual({ ansible_managed: "{file} of {{{{ role_name }}}}" });
  expect(settings.params).toEqual({ ansible_managed: "{{ template_path }} of {{ role_name }}" });
  expect(notes).toEqual([]);
});

it.each([
  ["{ command: x, when: \"'db' in role_names\" }", {}, "role_names"],
  ["{ command: 'x {{ item }}', with_env: [HOME] }", {}, "lookup env"],
  ["{ command: x, when: (playbook_dir + '/a') is exists }", {}, "state of a path"],
  ["command: x {{ ansible_env.SUDO_USER | default('') }}", {}, "SUDO_USER"],
  ["{ command: 'x {{ ansible_user_id }}', become: yes }", play("roles: [app]"), "ansible_user_id"],
  ["command: x", { "group_vars/web.yml": "ansible_become_user: app" }, "become_user"],
  ["command: x", { "ansible.cfg": "[privilege_escalation]\nbecome_user = app" }, "become_user"],
  ["command: x {{ hostvars[groups.web[0]]['ansible_eth0'] | default('') }}", {}, "ansible_eth0"],
  ["command: x {{ groups.web | map('extract', hostvars, ['ansible_facts', 'eth1']) }}", {}, "ansible_eth1"],
  ["command: x {{ hostvars.b.db_password }}", { "host_vars/b.yml": "db_password: hunter2" }, "db_password"],
  ["{ command: 'x {{ hostvars.b.found }}', register: found }", {}, "found from hostvars"],
  [
    "{ command: x, when: \"'ufw' in ansible_facts.packages | default({})\" }",
    play("become: yes, pre_tasks: [{ package_facts: }], roles: [app]"),
    "it reads packages",
  ],
  [
    "{ command: x, notify: Restart }",
    {
      ...play("become: yes, roles: [{ role: db, unit: b }, app]"),
      "roles/db/defaults/main.yml": "unit: a",
      "roles/db/handlers/main.yml": "- { name: Restart, command: 'restart {{ unit }}' }",
    },
    "needs unit of the role db",
  ],
])("a role is left over if the node would answer %s differently (%#)", (task, more, reason) => {
  expect(bridged([task], more).outcome).toMatchObject({ status: "left-over", reason: expect.stringContaining(reason) });
});

it("a role may read the addresses and plain variables of other hosts", () => {
  const { outcome } = bridged(
    ["command: x {{ hostvars[groups['web'][0]]['ansible_default_ipv4']['address'] }} {{ hostvars.b.port }}"],
    { "host_vars/b.yml": "port: 1" },
  );
  expect(outcome.status).toBe("bridged-claimed");
});

it.each([
  ["copy: { src: a, dest: /x, mode: preserve }", {}, "modes of its files"],
  [
    "template: { src: a.j2, dest: /x }",
    {
      "ansible.cfg": "[defaults]\nansible_managed = from {host}\n",
      "roles/app/templates/a.j2": "{{ ansible_managed }}",
    },
    "ansible_managed with a placeholder",
  ],
  ["{ meta: end_host, when: done is defined }", {}, "later roles of its play still run"],
  ["{ command: x, become_user: app }", play("remote_user: root, roles: [app]"), "ignored without become"],
  ["command: x", { "host_vars/a.yml": "ansible_python_interpreter: /opt/venv/bin/python" }, "system's Python"],
  ["command: x {{ names[80] }}", { "group_vars/web.yml": "names: { 80: http }" }, "keys in names"],
  [
    "{ command: x, notify: Tell }",
    {
      ...play("become: yes, roles: [app], handlers: [{ name: Tell, command: wall }]"),
      "roles/app/handlers/main.yml": "- { name: Tell, command: mail }",
    },
    'its own handler "Tell"',
  ],
])("the report says how %s behaves differently (%#)", (task, more, reason) => {
  expect(bridged([task], more).notes.map((note) => note.reason)).toContainEqual(expect.stringContaining(reason));
});
