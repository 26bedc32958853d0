import { expect, it } from "vitest";
import { parse } from "yaml";
import { renderPlaybookImport } from "../../../../src/render/repository/imported-playbooks.ts";
import { readSettings } from "../../../../src/resources/ansible-role/pack-role.ts";
import { imported } from "./imported.ts";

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
  expect(report).not.toContain("roles/manual/tasks/main.yml:1:");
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

it("a task with check_mode: false is listed under allow and in the report", () => {
  const result = bridged([UNGUARDED, "{ name: Probe, command: id, check_mode: false, changed_when: false }"]);
  expect(result.outcomes).toMatchObject([{ consents: ["Probe"] }]);
  expect(settingsOn(result, "a")).toMatchObject([{ allow: { tasks: ["Probe"] } }]);
});

it.each([
  ['{ command: \'x {{ lookup("env", "USER") }}\' }', {}, "belongs to the controller"],
  ['{ command: \'x {{ lookup("pipe", "git describe") }}\' }', {}, "would run on the node"],
  ["{ copy: { src: /home/me/notes, dest: /x } }", {}, "on the controller"],
  [UNGUARDED, { "roles/app/files/site.key": "abc" }, "looks like a secret"],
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
])("with notify: %s, a role whose dependency has a handler that reads an earlier fact is %s", (notify, status) => {
  const { outcomes } = bridged([`{ command: /opt/migrate, notify: ${notify} }`], {
    "roles/app/meta/main.yml": "dependencies: [base]",
    "roles/base/tasks/main.yml": "- include_role: name=facts\n- apt: name=chrony",
    "roles/facts/tasks/main.yml": "- set_fact: unit=chrony",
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
