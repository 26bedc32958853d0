import { expect, it } from "vitest";
import { parse } from "yaml";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { renderPlaybookImport } from "../../../../src/features/ansible-import/report/imported-playbooks.ts";
import { imported } from "./imported.ts";

const UNGUARDED = "{ name: Migrate, command: /opt/migrate }";
const FETCH = "{ name: Fetch, get_url: { url: 'https://example.org/a', dest: /tmp/a }, delegate_to: localhost }";
const REGISTER = "{ name: 'Register: the #1', command: virsh define, delegate_to: hypervisor }";
const PLAIN = new Proxy({}, { get: () => (text) => text });
const MANIFEST = "host-roles/app.yaml";

const bridged = (tasks, more = {}, options = {}) => imported(tasks, more, [], true, "site.yml", options);
const outcomeOf = (result) => result.outcomes.find(({ role }) => role === "app");
const resourceIn = (text) => parse(text).resources[1];
const shippedOf = (result) =>
  result.files.paths.flatMap((path) => /^host-roles\/app\/files\/(.*)/.exec(path)?.[1] ?? []).sort();

function diagnosticsWith(result, text) {
  return loadDesired(overlayWrites(result.files, [{ path: MANIFEST, text }])).diagnostics.filter(({ file }) =>
    file.startsWith("host-roles/app"),
  );
}

/** Follows the report: uncomments the offered entries of `skip` and `allow`, and deletes the line that turns the resource off. */
function accepted(text) {
  return text.replace(/^( +)# (?= *(- |(skip|allow|on_node|lookups):$))/gm, "$1").replace(/^ *when: false.*\n/gm, "");
}

it("all obstacles of a role are listed at once, each with its place in the project and its entry", () => {
  const result = bridged(
    [
      FETCH,
      REGISTER,
      "mysql_user: name=a password=dummy",
      "command: x {{ found.stdout }} {{ owner }}",
      "copy: { src: /home/me/notes, dest: /x }",
      "include_role: name=gone",
      "command: x {{ hostvars['b'].ansible_eth1.ipv4.address }} {{ lookup('pipe', 'date') }}",
    ],
    {
      "site.yml": "- { hosts: web, become: yes, pre_tasks: [{ command: id, register: found }], roles: [app] }",
      "roles/app/defaults/main.yml": "port: 1\nowner: \"{{ lookup('env', 'USER') }}\"\n",
    },
  );

  const listed = outcomeOf(result).obstacles.map(({ file, line, entry }) => [
    `${file}:${line}`,
    entry?.key,
    entry?.value,
  ]);
  expect(listed).toEqual([
    ["roles/app/defaults/main.yml:2", "--extra-vars", "owner=VALUE"],
    ["roles/app/tasks/main.yml:1", "allow.on_node", "Fetch"],
    ["roles/app/tasks/main.yml:2", "skip", "Register: the #1"],
    ["roles/app/tasks/main.yml:3", "--not-secret", "roles/app/tasks/main.yml:3"],
    ["roles/app/tasks/main.yml:4", undefined, undefined],
    ["roles/app/tasks/main.yml:5", undefined, undefined],
    ["roles/app/tasks/main.yml:6", undefined, undefined],
    ["roles/app/tasks/main.yml:7", undefined, undefined],
    ["roles/app/tasks/main.yml:7", "allow.lookups", "pipe"],
  ]);
  expect(result.file(MANIFEST)).not.toContain("ansible_role");

  const report = renderPlaybookImport(result, ["x"], PLAIN);
  for (const line of [
    'allow: { on_node: ["Fetch"] }',
    'skip: ["Register: the #1"]',
    "--not-secret roles/app/tasks/main.yml:3",
  ])
    expect(report).toContain(`      ${line}\n`);
});

it("an obstacle in a play's own tasks has its place in the playbook", () => {
  const playbook = `- hosts: web\n  become: yes\n  tasks:\n    - ${UNGUARDED}\n    - ${REGISTER}\n`;
  expect(bridged([], { "site.yml": playbook }).outcomes).toMatchObject([
    { obstacles: [{ file: "site.yml", line: 5 }] },
  ]);
});

it.each([
  [[REGISTER], { skip: ["Register: the #1"] }],
  [[FETCH, "copy: { src: /tmp/a, dest: /opt/a }"], { allow: { on_node: ["Fetch"] } }],
  [["command: x {{ lookup('pipe', 'date') }}"], { allow: { lookups: ["pipe"] } }],
  [["command: x {{ lookup('env', 'MIRROR') | default('a', true) }}"], { allow: { lookups: ["env"] } }],
  [
    [
      FETCH,
      REGISTER,
      "{ name: Probe, command: id, check_mode: false, changed_when: false }",
      "{ command: a, run_once: true }",
    ],
    { skip: ["Register: the #1", "app/tasks/main.yml:4"], allow: { tasks: ["Probe"], on_node: ["Fetch"] } },
  ],
])("a role with %j only offers its entries, runs nothing, and validates once they are accepted", (tasks, entries) => {
  const result = bridged(tasks);
  const text = result.file(MANIFEST);
  expect(outcomeOf(result)).toMatchObject({ status: "left-over", awaitsEntries: true });
  expect(resourceIn(text).skip ?? resourceIn(text).allow?.on_node ?? resourceIn(text).allow?.lookups).toBeUndefined();
  expect(result.on("a").map(({ type }) => type)).toEqual(["package"]);
  expect(diagnosticsWith(result, text)).toEqual([]);

  expect(resourceIn(accepted(text))).toMatchObject(entries);
  expect(diagnosticsWith(result, accepted(text).replace("mode: observe", "mode: enforce"))).toEqual([]);
});

it("a role whose entries are not accepted warns if it is enforced, and is invalid if it is turned on", () => {
  const result = bridged([REGISTER]);
  const text = result.file(MANIFEST);
  expect(diagnosticsWith(result, text.replace("mode: observe", "mode: enforce"))).toMatchObject([
    { code: "unresolved-todo" },
  ]);
  expect(diagnosticsWith(result, text.replace(/^ *when: false.*\n/m, ""))).toMatchObject([{ severity: "error" }]);
});

it("a conditional task for another machine is reported, and its role is bridged without a skip", () => {
  const result = bridged(["{ name: Join, command: join, delegate_to: '{{ primary }}', when: primary != '' }"], {
    "roles/app/defaults/main.yml": "primary: ''",
  });
  expect(outcomeOf(result)).toMatchObject({ status: "bridged-verified", stops: [{ line: 1, entry: { key: "skip" } }] });
  expect(resourceIn(result.file(MANIFEST))).not.toHaveProperty("skip");
});

it.each(["lookup('env', 'DB_PASSWORD')", "lookup('env', 'USER') or 'a'", "lookup('env', name) or 'a'"])(
  "no entry is offered for %s, which would get another value on the node",
  (code) => {
    expect(outcomeOf(bridged([`command: x {{ ${code} }}`])).obstacles).toMatchObject([{ line: 1, entry: null }]);
  },
);

it("the entry for the lookup env does not hide that its fallback names a file of the controller", () => {
  const task = "{ include_vars: '{{ item }}', with_first_found: ['{{ store | mandatory }}/app.yml', empty.yml] }";
  const defaults = "store: \"{{ lookup('env', 'STORE') | default('/etc/store', true) }}\"";
  expect(outcomeOf(bridged([UNGUARDED, task], { "roles/app/defaults/main.yml": defaults }))).toMatchObject({
    awaitsEntries: false,
    obstacles: [{ entry: { value: "env" } }, { line: 2, reason: "it reads /etc/store/app.yml on the controller" }],
  });
});

const FROM_ENVIRONMENT = "owner: \"{{ lookup('env', 'USER') }}\"";

it.each([
  ["nothing reads it", "command: x", FROM_ENVIRONMENT, {}, {}],
  [
    "the inventory overrides it",
    "command: x {{ owner }}",
    FROM_ENVIRONMENT,
    { "group_vars/web.yml": "owner: ana" },
    {},
  ],
  ["the printed flag overrides it", "command: x {{ owner }}", FROM_ENVIRONMENT, {}, { owner: "ana" }],
  [
    "it is only a fallback",
    "command: x {{ owner }}",
    "owner: \"{{ ansible_user | default(lookup('env', 'USER')) }}\"",
    { "group_vars/web.yml": "ansible_user: ana" },
    {},
  ],
])("a default that reads the controller is no obstacle if %s", (_why, task, defaults, more, extraVariables) => {
  const result = bridged([task], { "roles/app/defaults/main.yml": defaults, ...more }, { extraVariables });
  expect(outcomeOf(result).obstacles).toEqual([]);
});

it.each([
  ["one host lacks the override", "command: x {{ owner }}", { "host_vars/a.yml": "owner: ana" }],
  ["another variable reads it", "command: x {{ home }}", { "group_vars/web.yml": "home: /home/{{ owner }}" }],
  ["a computed name may read it", "command: x {{ lookup('vars', item) }}", {}],
])("a default that reads the controller is an obstacle if %s", (_why, task, more) => {
  const result = bridged([task], { "roles/app/defaults/main.yml": FROM_ENVIRONMENT, ...more });
  expect(outcomeOf(result).obstacles).toMatchObject([{ file: "roles/app/defaults/main.yml", line: 1 }]);
});

it.each([
  ["service: { name: nginx, state: restarted }", "systemctl is-active --quiet nginx"],
  ["systemd: name=app@1.service state=reloaded", "systemctl is-active --quiet app@1"],
  ["file: { path: /var/log/app.log, state: touch, attributes: a }", "test -e /var/log/app.log"],
])("the import writes the verify of %s", (task, check) => {
  const result = bridged([`name: Step\n  ${task}`, "ufw: port={{ 1 }}\n  become_flags: -i"]);
  expect(resourceIn(result.file(MANIFEST)).verify).toEqual({ Step: check });
  expect(outcomeOf(result)).toMatchObject({ status: "bridged-verified", unchecked: [{ task: "Step", check }] });
});

it.each([
  ["command: /opt/migrate"],
  ["service: { name: '{{ unit }}', state: restarted }"],
  ["service: { name: 'a; b', state: restarted }"],
  ["service: { name: nginx, state: restarted }\n  when: wanted"],
  ["service: { name: nginx, state: restarted }\n  ignore_errors: true"],
  ["service: { name: nginx, state: restarted }\n- service: { name: nginx, state: stopped }"],
  ["systemd: { name: app, state: restarted, scope: user }"],
  ["file: { path: /run/signal, state: touch }"],
])("the import names %j as unchecked, and leaves its verify to the owner", (task) => {
  const result = bridged([`name: Step\n  ${task}`, "ufw: port={{ 1 }}\n  become_flags: -i"]);
  expect(outcomeOf(result)).toMatchObject({
    status: "bridged-claimed",
    unchecked: [{ line: 1, task: "Step", check: null }],
  });
  expect(renderPlaybookImport(result, ["x"], PLAIN)).toContain('verify: { "Step": COMMAND }');

  const text = result.file(MANIFEST);
  expect(resourceIn(text)).not.toHaveProperty("verify");
  const completed = text.replace(/# (?=verify:| +Step:)/g, "").replace("COMMAND", "test -e /done");
  expect(resourceIn(completed).verify).toEqual({ Step: "test -e /done" });
  expect(diagnosticsWith(result, completed)).toEqual([]);
});

const FILES = [
  "ci/vars.yml",
  "conf/a.cfg",
  "files/a.txt",
  "files/tree/b.txt",
  "notes.yml",
  "tasks/Debian.yml",
  "tasks/old.yml",
  "templates/a.j2",
  "templates/part.j2",
  "vars/Debian.yml",
];
const SEARCHED = FILES.filter((name) => /^(files|tasks|templates|vars)\//.test(name));

it.each([
  ["apt: name=curl", []],
  ["copy: { src: a.txt, dest: /x }", ["files/a.txt"]],
  ["copy: { src: tree/, dest: /x }", ["files/tree/b.txt"]],
  ["copy: { src: ./, dest: /x }", ["files/a.txt", "files/tree/b.txt"]],
  ["copy: { src: '{{ chosen }}', dest: /x }", ["files/a.txt", "files/tree/b.txt"]],
  ["copy: '{{ arguments }}'", ["files/a.txt", "files/tree/b.txt"]],
  ["copy: { src: ../conf, dest: /x }", ["conf/a.cfg"]],
  ["copy: { src: 'conf/{{ name }}', dest: /x }", ["conf/a.cfg", "files/a.txt", "files/tree/b.txt"]],
  ["assemble: { src: tree, dest: /x, remote_src: false }", ["files/tree/b.txt"]],
  ["{ debug: var=item, with_fileglob: ['tree/*'] }", ["files/a.txt", "files/tree/b.txt"]],
  ["template: { src: a.j2, dest: /x }", ["templates/a.j2", "templates/part.j2"]],
  ["command: x {{ banner }}", ["templates/part.j2"]],
  ["include_tasks: '{{ ansible_os_family }}.yml'", ["tasks/Debian.yml", "tasks/old.yml"]],
  ["include_vars: { dir: . }", ["vars/Debian.yml"]],
  ["include_vars: ../notes.yml", ["notes.yml"]],
  ["command: x {{ lookup('file', (a, b) | join) }}", SEARCHED],
  ["command: x {{ lookup('first_found', choices) }}", SEARCHED],
])("for %s, the files %j of the role are copied", (task, names) => {
  const result = bridged([UNGUARDED, task], {
    ...Object.fromEntries(FILES.map((name) => [`roles/app/${name}`, ""])),
    "roles/app/templates/a.j2": "{% include 'part.j2' %}",
    "group_vars/web.yml": "banner: \"{{ lookup('template', 'part.j2') }}\"",
  });
  expect(shippedOf(result)).toEqual([...names, "tasks/main.yml"].map((name) => `app/${name}`).sort());
  expect(outcomeOf(result).unread).toEqual(
    FILES.filter((name) => !names.includes(name)).map((name) => `roles/app/${name}`),
  );
});

it("a file that the role never reads is no obstacle, whatever it holds", () => {
  const result = bridged([UNGUARDED], {
    "roles/app/ci/main.yml": "api_key: hunter2",
    "roles/app/tasks/old.yml": `- ${REGISTER}\n- mysql_user: password=hunter2`,
  });
  expect(outcomeOf(result)).toMatchObject({ status: "bridged-claimed", obstacles: [] });
  expect(result.text).not.toContain("hunter2");
});

it("a role's file is copied if only another role reads it", () => {
  const result = bridged([UNGUARDED, "include_role: { name: lib, tasks_from: setup }"], {
    "roles/lib/tasks/main.yml": "",
    "roles/lib/tasks/setup.yml": "- template: { src: site.j2, dest: /x }",
    "roles/lib/tasks/other.yml": "",
    "roles/app/templates/site.j2": "",
  });
  expect(shippedOf(result)).toEqual([
    "app/tasks/main.yml",
    "app/templates/site.j2",
    "lib/tasks/main.yml",
    "lib/tasks/setup.yml",
  ]);
});

it.each([
  ["slack: { msg: 'Ran {{ ansible_play_name }}' }", []],
  ["slack: msg={{ ansible_play_name }}", [{ file: "site.yml", line: 5 }]],
  ["slack: { msg: '{{ ansible_play_name | upper }}' }", [{ file: "site.yml", line: 5 }]],
])("a play's own task %s gets the play's name, or has the obstacles %j", (task, obstacles) => {
  const result = bridged([], {
    "site.yml": `- hosts: web\n  name: Web servers\n  become: yes\n  tasks:\n    - ${task}\n`,
  });
  expect(result.outcomes).toMatchObject([{ obstacles }]);
  expect(result.text.includes("Ran Web servers")).toBe(obstacles.length === 0);
});
