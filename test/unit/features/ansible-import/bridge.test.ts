import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { renderPlaybookImport } from "../../../../src/features/ansible-import/report/imported-playbooks.ts";
import { readSettings } from "../../../../src/resources/ansible-role/pack-role.ts";
import { imported, taskReading } from "./imported.ts";

const UNKNOWN =
  "{ name: Open the port, ufw: { rule: allow, port: '{{ port }}' }, ignore_errors: true, become_flags: -i }";
const UNGUARDED = "{ name: Migrate, command: /opt/migrate }";
const PLAIN = new Proxy({}, { get: () => (text) => text });

const bridged = (tasks, more = {}) => imported(tasks, more, [], true);

function settingsOn(result, node) {
  return result
    .declared(node)
    .flatMap(({ spec, content }) => (spec.type === "ansible_role" ? readSettings(content) : []));
}

it("without --bridge, the report says how many roles the flag would cover, and nothing is bridged", () => {
  const result = imported([UNGUARDED]);
  expect(result.text).not.toContain("ansible_role");
  expect(renderPlaybookImport(result, ["x"], PLAIN)).toContain("1 with TODOs; --bridge would run 1 of these");
});

it("only roles with a TODO are bridged, and each gets its outcome", () => {
  const result = bridged([UNKNOWN], {
    "site.yml": "- { hosts: web, become: yes, roles: [plain, app, manual, remote] }",
    "roles/plain/tasks/main.yml": "- apt: { name: curl }",
    "roles/manual/tasks/main.yml": `- ${UNGUARDED}`,
    "roles/remote/tasks/main.yml": "- { command: x, delegate_to: db }",
  });
  expect(result.outcomes.map(({ role, status }) => `${role} ${status}`)).toEqual([
    "plain translated",
    "app bridged-verified",
    "manual bridged-claimed",
    "remote left-over",
  ]);
  expect(result.file("host-roles/app/files/app/tasks/main.yml")).toBe(`- ${UNKNOWN}\n`);
  expect(parse(result.file("host-roles/app.yaml"))).toMatchObject({
    mode: "observe",
    requires: ["plain"],
    resources: [{ name: "ansible" }, { type: "ansible_role", source: "app" }],
  });
  const report = renderPlaybookImport(result, ["x"], PLAIN);
  expect(report).toMatch(/manual: its translation has 1 TODO\n.*"Migrate"[\s\S]*repeat this import without --bridge/);
  expect(report).not.toMatch(/^ {2}roles\/manual\/tasks\/main.yml:1:/m);
});

it("each node gets the variables that Ansible gave it, with Jinja left to Ansible and secrets as references", () => {
  const result = bridged(["{ command: 'x {{ port }} {{ url }} {{ level }} {{ db_password }} {{ groups.web }}' }"], {
    hosts: "[web]\nb port=81\na\n",
    "group_vars/web.yml": 'url: "{{ scheme }}://{{ ansible_eth0.ipv4.address }}"\nscheme: https\nunread: 1\n',
    "site.yml": "- { hosts: web, become: yes, roles: [{ role: app, level: 0.5 }] }",
    "roles/app/defaults/main.yml": "port: 80\ndb_password: hunter2hunter2\n",
  });
  const shared = {
    url: "{{ scheme }}://{{ ansible_eth0.ipv4.address }}",
    scheme: "https",
    db_password: null,
    groups: expect.objectContaining({ web: ["b", "a"] }),
  };
  expect(settingsOn(result, "a").map(({ vars, params }) => [vars, params])).toEqual([[shared, { level: 0.5 }]]);
  expect(settingsOn(result, "b")[0].vars).toEqual({ ...shared, port: 81 });
  expect(result.text).not.toContain("hunter2");
  expect(result.secrets.map(({ name }) => name)).toEqual(["db_password"]);
});

it("a role gets the condition, handlers and files of its play, and its dependency without the tasks", () => {
  const result = bridged([UNGUARDED, "{ template: { src: motd.j2, dest: /etc/motd }, notify: Tell }"], {
    "site.yml":
      "- { hosts: web, become: yes, roles: [{ role: app, when: wanted | default(true) }], handlers: [{ name: Tell, command: wall }, { name: Idle, command: id }] }",
    "templates/motd.j2": "{{ greeting }}",
    "roles/app/meta/main.yml": "dependencies: [base]",
    "roles/base/tasks/main.yml": "- apt: { name: curl }",
    "roles/base/defaults/main.yml": "greeting: hello",
  });
  const [resource] = result.declared("a").filter(({ spec }) => spec.type === "ansible_role");
  expect(resource.files.map(({ name }) => name)).toEqual([
    "app-in-play/handlers/main.yml",
    "app-in-play/tasks/main.yml",
    "app/meta/main.yml",
    "app/tasks/main.yml",
    "base/defaults/main.yml",
    "./templates/motd.j2",
  ]);
  expect(parse(result.file("host-roles/app/files/app-in-play/tasks/main.yml"))).toEqual([
    { when: ["wanted | default(true)"], block: [{ import_role: { name: "app" } }] },
  ]);
  expect(parse(result.file("host-roles/app/files/app-in-play/handlers/main.yml"))).toEqual([
    { name: "Tell", command: "wall" },
  ]);
});

it("a role that two plays give different parameters gets one resource for each, on its own nodes", () => {
  const result = bridged(["{ command: 'x {{ level }}' }"], {
    "site.yml":
      "- { hosts: a, become: yes, roles: [{ role: app, level: 1 }] }\n- { hosts: b, become: yes, roles: [{ role: app, level: 2 }] }",
  });
  expect(["a", "b"].map((node) => settingsOn(result, node).map(({ params }) => params))).toEqual([
    [{ level: 1 }],
    [{ level: 2 }],
  ]);
});

it("a task with check_mode: false and Jinja in its name is allowed by that name, unrendered", () => {
  const result = bridged(["{ name: 'Probe {{ item }}', command: id, check_mode: false, changed_when: false }"]);
  expect(settingsOn(result, "a")).toMatchObject([{ allow: { tasks: ["Probe {{ item }}"] } }]);
});

it("a task with check_mode: false is listed under allow and in the report", () => {
  const result = bridged([UNGUARDED, "{ name: Probe, command: id, check_mode: false, changed_when: false }"]);
  expect(result.outcomes).toMatchObject([{ consents: ["Probe"] }]);
  expect(settingsOn(result, "a")).toMatchObject([{ allow: { tasks: ["Probe"] } }]);
});

it.each([
  ['{ command: \'x {{ lookup("env", "USER") }}\' }', {}, "belongs to the controller"],
  ['{ command: \'x {{ lookup("pipe", "git describe") }}\' }', {}, "would run on the node"],
  ["{ copy: { src: /home/me/notes, dest: /x } }", {}, "on the controller"],
  [
    "{ command: 'x {{ found.stdout }}' }",
    { "site.yml": "- { hosts: web, become: yes, pre_tasks: [{ command: id, register: found }], roles: [app] }" },
    "it reads found, which an earlier task of the play sets",
  ],
])("%s is left over, because it would behave differently on the node", (task, more, reason) => {
  const outcome = bridged([task], more).outcomes.find(({ role }) => role === "app");
  expect(outcome).toMatchObject({ status: "left-over", reason: expect.stringContaining(reason) });
});

it("the summary counts the tasks of bridged roles", () => {
  expect(renderPlaybookImport(bridged([UNGUARDED, UNKNOWN]), ["x"], PLAIN)).toContain(
    "0 not needed, 2 in bridged roles",
  );
});

it("a bridged role reads the play's remote_user as ansible_user", () => {
  const result = bridged(["command: adduser {{ ansible_user }} docker"], {
    "site.yml": "- { hosts: web, remote_user: deploy, become: yes, roles: [app] }",
  });
  expect(settingsOn(result, "a")).toMatchObject([{ vars: { ansible_user: "deploy" } }]);
});

it("a file that an inventory variable reads is shipped, with the variables of that template", () => {
  const result = bridged(["command: x {{ banner }}"], {
    "group_vars/web.yml": `banner: '{{ lookup("template", "banner.j2") }}'\nteam: ops\n`,
    "templates/banner.j2": "{{ team }}",
  });
  const [resource] = result.declared("a").filter(({ spec }) => spec.type === "ansible_role");
  expect(resource.files.map(({ name }) => name)).toContain("./templates/banner.j2");
  expect(settingsOn(result, "a")).toMatchObject([{ vars: { team: "ops" } }]);
});

it("a role is left over if an inventory variable reads a file of the controller", () => {
  const { outcomes } = bridged(["command: x {{ admin }}"], {
    "group_vars/web.yml": `admin: "{{ lookup('file', '~/.ssh/id_rsa.pub') }}"`,
  });
  expect(outcomes).toMatchObject([{ status: "left-over", reason: expect.stringContaining("on the controller") }]);
});

it.each([
  ["[]", "bridged-claimed"],
  ["[Restart]", "left-over"],
])("with notify: %s, a role whose dependency has a handler that reads an earlier result is %s", (notify, status) => {
  const { outcomes } = bridged([`{ command: /opt/migrate, notify: ${notify} }`], {
    "roles/app/meta/main.yml": "dependencies: [base]",
    "roles/base/tasks/main.yml": "- include_role: name=facts\n- apt: name=chrony",
    "roles/facts/tasks/main.yml": "- { command: x, register: unit }",
    "roles/base/handlers/main.yml": "- { name: Restart, service: 'name={{ unit }} state=restarted' }",
  });
  expect(outcomes.find(({ role }) => role === "app")).toMatchObject({ status });
});

it("a play without nodes does not keep a role from being bridged for the nodes of another play", () => {
  const result = bridged(["ufw: port={{ level }}"], {
    "site.yml":
      "- { hosts: a, become: yes, roles: [{ role: app, level: 1 }] }\n- { hosts: gone, become: yes, roles: [{ role: app, level: 2 }] }",
  });
  expect(settingsOn(result, "a")).toMatchObject([{ params: { level: 1 } }]);
});

it.each([
  'location / {\n  return 200 "{{ name }}";\n}\n',
  "{{ name }}\n\n",
  "\n  {{ name }}\t",
  " {{ name | regex_replace('(a)', '\\1') }} \\n \\",
  '{% raw %}{{ it\'s }}{% endraw %} "a"\r\n',
])("the variable %j reaches Ansible unchanged", (text) => {
  const result = bridged(["command: x {{ text }}"], { "group_vars/web.yml": JSON.stringify({ text }) });
  expect(settingsOn(result, "a")).toMatchObject([{ vars: { text } }]);
});

const filesOn = (result, node) =>
  result
    .declared(node)
    .flatMap(({ spec, files }) => (spec.type === "ansible_role" ? files.map(({ name }) => name) : []));

const outcomeOfApp = (result) => result.outcomes.find(({ role }) => role === "app");

it.each([
  ["defaults", { vars: { level: 7 } }],
  ["vars", { params: { level: 7 } }],
])("the vars of a role entry override the role's %s", (part, settings) => {
  const result = bridged(["command: x {{ level }}"], {
    "site.yml": "- { hosts: web, become: yes, roles: [{ role: app, vars: { level: 7 } }] }",
    [`roles/app/${part}/main.yml`]: "level: 1",
  });
  expect(settingsOn(result, "a")).toMatchObject([settings]);
});

function afterRole(earlier, tasks, more = {}) {
  return bridged(tasks, {
    "site.yml": "- { hosts: web, become: yes, roles: [{ role: first, given: 1 }, app] }",
    "roles/first/tasks/main.yml": earlier.map((task) => `- ${task}\n`).join(""),
    ...more,
  });
}

it("the assignments of an earlier role are repeated in their order, as far as the role reads them", () => {
  const result = afterRole(
    ["set_fact: { a: 1, unread: 2 }", "{ set_fact: { b: '{{ a + 1 }}' }, when: wanted }", "set_fact: { a: 5 }"],
    ["set_fact: { a: '{{ a + 1 }}' }", "command: x {{ sum }} {{ a }}"],
    { "group_vars/web.yml": "sum: '{{ b }}'\nwanted: true" },
  );
  const tasks = parse(result.file("host-roles/app/files/app-in-play/tasks/main.yml"));
  expect(tasks.map(({ name: _name, ...task }) => task)).toEqual([
    { set_fact: { a: 1 } },
    { set_fact: { b: "{{ a + 1 }}" }, when: ["wanted"] },
    { set_fact: { a: 5 } },
    { import_role: { name: "app" } },
  ]);
  expect(settingsOn(result, "a")).toMatchObject([{ vars: { wanted: true } }]);
});

it.each([
  ["a result", ["{ command: id, register: who }", "set_fact: { a: '{{ who.stdout }}' }"]],
  ["a parameter of its role", ["set_fact: { a: '{{ given }}' }"]],
  ["a variable of its task", ["{ set_fact: { a: '{{ own }}' }, vars: { own: 1 } }"]],
  ["chance", ["set_fact: { a: '{{ 100 | random }}' }"]],
  ["a loop", ["{ set_fact: { a: '{{ item }}' }, loop: [1, 2] }"]],
])("a role is left over if it reads, even through another variable, a fact that depends on %s", (_what, earlier) => {
  for (const tasks of [["command: x {{ b }}"], ["set_fact: { a: '{{ a }}x' }", UNGUARDED]])
    expect(outcomeOfApp(afterRole(earlier, tasks, { "group_vars/web.yml": "b: '{{ a }}'" }))).toMatchObject({
      status: "left-over",
      obstacles: [{ reason: "it reads a, which an earlier task of the play sets" }],
    });
});

it("a key file and the suspected line of a template become secrets", () => {
  const result = bridged([UNGUARDED, "script: site.key", "template: { src: app.j2, dest: /x, attributes: i }"], {
    "roles/app/files/site.key": "hunter2\n",
    "roles/app/templates/app.j2": "port = {{ port }}\n  password = hunter2\nend\n",
  });
  expect(result.text).not.toContain("hunter2");
  expect(result.secrets.map(({ source }) => source)).toEqual([
    "the content of roles/app/files/site.key",
    "line 2 of roles/app/templates/app.j2",
  ]);
  expect(result.file("host-roles/app/files/app/templates/app.j2")).toBe(
    "port = {{ port }}\n{{ secret_app_app_j2_2 }}\nend\n",
  );
  expect(parse(result.file("host-roles/app.yaml")).resources[1].secret_files).toEqual({
    "app/files/site.key": "{{ secret_app_site_key }}\n",
  });
  expect(settingsOn(result, "a")).toMatchObject([{ params: { secret_app_app_j2_2: null } }]);
});

it.each([
  ["templates/a.j2", "{{ user }} password=hunter2\n"],
  ["templates/a.j2", "{% raw %}\npassword=hunter2\n{% endraw %}"],
  ["templates/a.j2", "{% if x -%}\n  password=hunter2\n{% endif %}"],
  ["templates/a.j2", "{{ x }}\n-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----\n"],
  ["templates/a.j2", "$ANSIBLE_VAULT;1.1;AES256\nhunter2\n"],
  ["vars/other.yml", "$ANSIBLE_VAULT;1.1;AES256\nhunter2\n"],
  ["tasks/other.yml", "- mysql_user: name=a password=hunter2\n"],
  ["files/store.p12", "\0hunter2"],
])("a role is left over if %s has the secret %j, which no variable can replace", (name, text) => {
  const result = bridged([UNGUARDED, taskReading(name)], { [`roles/app/${name}`]: text });
  expect(outcomeOfApp(result)).toMatchObject({ status: "left-over", reason: expect.stringContaining(name) });
  expect(result.text).not.toContain("hunter2");
});

it.each([
  ["copy: { src: '{{ motd }}', dest: /x }", ["./files/motd"]],
  ["{ copy: { src: '{{ item.from }}', dest: /x }, loop: [{ from: motd, to: other }] }", ["./files/motd"]],
  ["copy: { src: '{{ missing | default(motd) }}', dest: /x }", ["./files/motd"]],
  ["command: x {{ lookup('file', motd) }}", ["./files/motd"]],
  ["command: x {{ lookup('file', playbook_dir ~ '/files/' ~ name) }}", ["./files/motd", "./files/other"]],
  ["{ debug: var=item, with_file: [other] }", ["./files/other"]],
  ["include_vars: '{{ ansible_os_family }}.yml'", []],
])("for %s, the files %j beside the playbook are shipped", (task, names) => {
  const result = bridged([UNGUARDED, task], {
    "group_vars/web.yml": "motd: motd",
    "files/motd": "",
    "files/other": "",
    "vars/unrelated.yml": "a: 1",
    "roles/app/vars/Debian.yml": "a: 2",
    "roles/app/molecule/create.yml": "- { connection: local, command: x }",
  });
  expect(filesOn(result, "a").filter((name) => name.startsWith("./"))).toEqual(names);
});

it("a role is left over if a variable names a file of the controller", () => {
  const result = bridged([UNGUARDED, "copy: { src: '{{ key }}', dest: /x }"], {
    "host_vars/a.yml": "key: ~/.ssh/a.pub",
  });
  expect(outcomeOfApp(result)).toMatchObject({ status: "left-over", reason: expect.stringContaining("~/.ssh/a.pub") });
});

it("a file above the playbook keeps its place relative to it", () => {
  const result = bridged(
    [UNGUARDED, "copy: { src: '{{ playbook_dir }}/../keys/a.pub', dest: /x }", "copy: src=b dest=/y"],
    {
      "site.yml": "- import_playbook: plays/web.yml",
      "plays/web.yml": "- { hosts: web, become: yes, roles: [app] }",
      "plays/files/b": "",
      "keys/a.pub": "",
    },
  );
  expect(filesOn(result, "a")).toEqual(["app/tasks/main.yml", "./../keys/a.pub", "./files/b"]);
  expect(settingsOn(result, "a")).toMatchObject([{ playbook_path: "plays" }]);
});

it.each([
  "- name: Boot\n  reboot:\n- name: Other\n  command: id\n",
  "- name: Boot\n  ansible.builtin.reboot:\n    msg: now\n\n- name: Other\n  command: id\n",
  "- { reboot: { msg: now }, name: Boot }\n- { name: Other, command: id }",
  "- reboot: msg=now # at once\n  name: Boot\n- name: Other\n  command: id",
])("the handler that reboots in %j requests a reboot instead", (handlers) => {
  const result = bridged(["{ command: x, notify: Boot }"], { "roles/app/handlers/main.yml": handlers });
  expect(parse(result.file("host-roles/app/files/app/handlers/main.yml"))).toEqual([
    { name: "Boot", "ansible.builtin.file": { path: "/run/reboot-required", state: "touch", mode: "0644" } },
    { name: "Other", command: "id" },
  ]);
  expect(parse(result.file("host-roles/app.yaml"))).toMatchObject({ reboot: "if-needed" });
  expect(result.notes).toMatchObject([{ reason: expect.stringContaining("requests a reboot") }]);
});

it.each(["reboot:", "meta: flush_handlers"])("a role is left over if tasks may rely on a reboot by %s", (task) => {
  const result = bridged(["{ command: x, notify: Boot }", task, UNGUARDED], {
    "roles/app/handlers/main.yml": "- { name: Boot, reboot: }",
  });
  expect(outcomeOfApp(result)).toMatchObject({ status: "left-over", reason: expect.stringContaining("uses reboot") });
});

it("the vars of a role entry are reported if another role reads them, because Ansible's versions differ", () => {
  const { notes } = bridged(["command: x {{ level }}"], {
    "site.yml": "- { hosts: web, become: yes, roles: [{ role: first, vars: { level: 7 } }, app] }",
    "roles/first/tasks/main.yml": "- apt: name=curl",
  });
  expect(notes).toMatchObject([{ reason: expect.stringContaining("level under the vars of a role entry") }]);
});

const VAULT = readFileSync(new URL("variables.vault", import.meta.url), "utf8");

it.each([
  ["vars/main/vault.yml", VAULT],
  ["defaults/main/vault.yml", VAULT],
  ["vars/Debian.yml", VAULT],
  ["vars/Debian.yml", "port: 25\nsmtp_password: hunter2\n"],
  ["vars/Debian.yml", "smtp_password: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  6162\n"],
])("the secrets of %s reach a bridged role as references", (name, text) => {
  const result = bridged(["include_vars: '{{ ansible_os_family }}.yml'", "command: x {{ smtp_password }}"], {
    [`roles/app/${name}`]: text,
    "1.password": "correct horse",
  });
  expect(outcomeOfApp(result)).toMatchObject({ status: "bridged-claimed" });
  expect(result.file("host-roles/app.yaml")).toMatch(/smtp_password:\s+secret_ref: age:smtp_password/);
  expect(result.text).not.toMatch(/hunter2|ANSIBLE_VAULT/);
});
