import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { imported } from "./imported.ts";

const DIRECTORY = "file: path=/srv/a state=directory";
const HANDLERS = "roles/app/handlers/main.yml";

/** Where a keyword can stand, as the tasks and files of a project that applies it to one directory task. */
const PLACES: Readonly<Record<string, (keyword: string) => Parameters<typeof imported>>> = {
  task: (keyword) => [[`{ ${DIRECTORY}, ${keyword} }`]],
  block: (keyword) => [[`{ block: [{ ${DIRECTORY} }], ${keyword} }`]],
  import: (keyword) => [[`{ import_tasks: a.yml, ${keyword} }`], { "roles/app/tasks/a.yml": `- ${DIRECTORY}` }],
  apply: (keyword) => [
    [`include_tasks: { file: a.yml, apply: { ${keyword} } }`],
    { "roles/app/tasks/a.yml": `- ${DIRECTORY}` },
  ],
  "role entry": (keyword) => [[DIRECTORY], { "site.yml": `- { hosts: web, roles: [{ role: app, ${keyword} }] }` }],
  play: (keyword) => [[DIRECTORY], { "site.yml": `- { hosts: web, roles: [app], ${keyword} }` }],
};

it.each(
  Object.keys(PLACES).flatMap((place) => [
    [place, "ignore_errors: true", "partial"],
    [place, "run_once: '{{ once }}'", "untranslated"],
    [place, "connection: docker", "untranslated"],
    [place, "tags: 'debug,never'", "not-needed"],
    [place, "no_log: false", "translated"],
    ...(place === "role entry" ? [] : [[place, "invented: 1", "untranslated"]]),
  ]),
)("a %s with %s makes its task %s", (place, keyword, status) => {
  expect(imported(...PLACES[place](keyword)).tasks).toMatchObject([{ status }]);
});

it.each([
  ["{ apt: name=curl, register: r, until: r is succeeded }", /no longer retried/],
  ["{ apt: name=curl, environment: { http_proxy: 'http://proxy' } }", /environment is not set/],
  ["{ command: make creates=/a, async: 60, poll: 0 }", /background/],
  ["{ stat: path=/a, register: r, failed_when: r.stat.exists }", /failed_when/],
  ["{ block: [apt: name=curl], rescue: [debug: msg=failed] }", /no longer ignored/],
  ["{ include_tasks: a.yml, loop: [1], loop_control: { index_var: n } }", /index/],
  ["include_vars: { file: a.yml, hash_behaviour: merge }", /hash_behaviour/],
  ["apt: autoremove=yes", /unused packages/],
  ["meta: clear_facts", /meta/],
  ["file: path=/a modification_time=202001010000.00 state=touch", /modification_time/],
  ["{ file: path=/a state=touch, notify: log }", /only when it creates/],
  ["{ apt: update_cache=yes, notify: log }", /no resource whose change/],
  ["{ copy: dest=/a content=a, changed_when: true, notify: log }", /changed_when/],
  ["timezone: name=UTC", /own module timezone/],
  ["block: [set_fact: ansible_become_user=ana, copy: dest=/a content=a]", /changes the host or the account/],
])("the import reports what it does not reproduce of %s", (task, reason) => {
  const { tasks, text } = imported([task], {
    "roles/app/tasks/a.yml": `- ${DIRECTORY}`,
    "roles/app/library/timezone.py": "",
    [HANDLERS]: "- { name: log, command: logger changed }",
  });
  expect(tasks).toContainEqual(
    expect.objectContaining({
      status: expect.stringMatching(/partial|untranslated/),
      reason: expect.stringMatching(reason),
    }),
  );
  expect(text).toContain("# TODO");
});

it.each([
  ["{{ {'a': {'b': 1}} | combine({'p': port}) | map('string') | join }}{{ port }}", "ap2222"],
  ["{{ {'a': {'b': port}}.a.b }}", "2222"],
  ["{{ '}}' | length ~ port }}", "22222"],
  ["{{ {']': port}[']'] }}", "2222"],
])("a variable is renamed everywhere in %s", (expression, value) => {
  const { on } = imported([`file: { path: "/${expression}", state: directory }`], {
    "roles/app/vars/main.yml": "port: 2222",
    "host_vars/a.yml": "port: 1111",
  });
  expect(on("a")).toMatchObject([{ path: `/${value}` }]);
});

it("a fact that another host sets is not read from that host's inventory variables", () => {
  const { tasks } = imported(["set_fact: level=2", "file: path=/{{ hostvars.a.level }} state=directory"], {
    "host_vars/a.yml": "level: 1",
  });
  expect(tasks).toMatchObject([{ status: "untranslated", reason: expect.stringContaining("another host") }]);
});

it("the vars of a skipped set_fact are not visible to later tasks", () => {
  const { on } = imported([
    "{ set_fact: level=1, when: level is not defined, vars: { level: 2 } }",
    "file: path=/{{ level | default(0) }} state=directory",
  ]);
  expect(on("a")).toMatchObject([{ path: "/0" }]);
});

it("a task that is tagged always is skipped inside an include that is tagged never", () => {
  const { on } = imported(["{ include_tasks: a.yml, tags: never }"], {
    "roles/app/tasks/a.yml": `- { ${DIRECTORY}, tags: always }`,
  });
  expect(on("a")).toEqual([]);
});

it("a handler is skipped if the condition of its role has become false", () => {
  const { on } = imported(["{ copy: dest=/a content=a, notify: log }", "set_fact: done=1"], {
    "site.yml": "- { hosts: web, roles: [{ role: app, when: done is not defined }] }",
    [HANDLERS]: "- { name: log, command: logger role }",
  });
  expect(on("a")).toMatchObject([{ path: "/a" }]);
});

it("the defaults of an imported role are visible to the tasks after it", () => {
  const { on } = imported(["import_role: name=other", "file: path=/{{ level | default(0) }} state=directory"], {
    "roles/other/defaults/main.yml": "level: 3",
  });
  expect(on("a")).toMatchObject([{ path: "/3" }]);
});

it("a notification runs the last handler of its name, even that of another role", () => {
  const { on } = imported(["{ copy: dest=/a content=a, notify: log }"], {
    "site.yml": "- { hosts: web, roles: [app], handlers: [{ name: log, command: logger play }] }",
    [HANDLERS]: "- { name: log, command: logger role }",
  });
  expect(on("a")).toMatchObject([{ path: "/a" }, { run: "logger play" }]);
});

it("a path keeps the attributes that no task states, and a file with a secret gets Ansible's default mode", () => {
  const { on } = imported(
    [
      "copy: dest=/a content=a",
      "file: path=/a owner=root",
      "file: path=/b state=directory mode=0750",
      "copy: { dest: /c, content: '{{ db_password }}' }",
    ],
    { "group_vars/all.yml": "db_password: hunter2" },
  );
  expect(on("a")).toMatchObject([
    { path: "/a", owner: "root", preserve: ["group", "mode"] },
    { path: "/b", mode: "0750", preserve: ["owner", "group"] },
    { path: "/c", mode: "0644", preserve: ["owner", "group", "mode"] },
  ]);
});

it("a task that lacks one value is written with its template, and runs once the user sets that variable", () => {
  const files = { "roles/app/templates/a.j2": "{{ version }} {{ ansible_facts.hostname }}" };
  const tasks = [
    "{ stat: path=/x, register: probe }",
    "set_fact: version={{ probe.stat.size }}",
    "template: src=a.j2 dest=/a",
  ];
  const result = imported(tasks, files);
  expect(result.tasks.at(-1)).toMatchObject({ status: "untranslated", reason: expect.stringContaining("probe") });
  expect(result.text).toMatch(/# TODO .*\n.*\n {2}# version: VALUE\n/);
  expect(result.text).toContain("when: version is defined");
  expect(result.text).toContain("{{ version }} {{ facts.hostname }}");
  expect(result.on("a")).toEqual([]);
});

const PER_SYSTEM = [
  "include_vars: '{{ ansible_os_family }}.yml'",
  "{ seboolean: name=a state=yes, when: ansible_os_family == 'RedHat' and enforcing }",
  "package: name={{ server }}",
];
const SYSTEM_FILES = { "roles/app/vars/Debian.yml": "server: apache2", "roles/app/vars/RedHat.yml": "server: httpd" };

it("without --system, an untranslatable task for Red Hat has no TODO, and the assumption is reported", () => {
  const { tasks, notes, text } = imported(PER_SYSTEM, SYSTEM_FILES);
  expect(tasks.map(({ status }) => status)).toEqual(["not-needed", "translated"]);
  expect(notes).toMatchObject([{ instead: expect.stringContaining("--system") }]);
  expect(text).toContain("httpd");
});

it.each([
  ["debian-12", "not-needed", "package:apache2"],
  ["rocky-9", "untranslated", "package:httpd"],
])("with --system %s, only the variables and tasks of that system remain", (system, status, id) => {
  const { tasks, on } = imported(PER_SYSTEM, SYSTEM_FILES, [system]);
  expect(tasks[0]?.status).toBe(status);
  expect(on("a")).toMatchObject([{ id }]);
});

const REACTION = "{ command: logger changed, when: result.changed }";
const REGISTERING = {
  "roles/app/tasks/a.yml": "- { copy: dest=/a content=a, register: result }",
  "roles/app/tasks/b.yml": "- { copy: dest=/b content=b, register: result }",
};

it.each([
  ["is tagged never", "{ import_tasks: b.yml, tags: never }", "translated"],
  ["is included on other systems", "{ include_tasks: b.yml, when: ansible_os_family == 'RedHat' }", "translated"],
  ["is included under a condition", "{ include_tasks: b.yml, when: second | default(false) }", "partial"],
])("a command reacts to an earlier task if the last one that registers its result %s", (_title, later, status) => {
  const { tasks, text } = imported(["include_tasks: a.yml", later, REACTION], REGISTERING);
  expect(tasks.at(-1)).toMatchObject({ status });
  expect(text).toMatch(/run_on: \[file:\/a\b/);
});

it("a task that its own condition skips still replaces a registered result", () => {
  const { text } = imported(["include_tasks: a.yml", "{ import_tasks: b.yml, when: false }", REACTION], REGISTERING);
  expect(text).toContain("run_on: [file:/b]");
});

it("a stat that is tagged never does not guard a command", () => {
  const { on } = imported([
    "{ stat: path=/a, register: probe }",
    "{ stat: path=/b, register: probe, tags: never }",
    "{ command: touch /a /b, when: not probe.stat.exists }",
  ]);
  expect(on("a")).toMatchObject([{ creates: "/a" }]);
});

it.each([
  String.raw`name is match('^web\\d$')`,
  String.raw`name is match('^web\d$')`,
  String.raw`{{ name is match('^web\d$') and '\t' | length == 2 }}`,
  String.raw`'a\tb\n' | length == 4`,
  String.raw`'it\'s "a" \\' | length == 10`,
  "{{ wanted }}",
])("the condition %s is true, as in Ansible", (condition) => {
  const { on } = imported([`{ ${DIRECTORY}, when: ${JSON.stringify(condition)} }`], {
    "roles/app/defaults/main.yml": "name: web1\nwanted: true",
  });
  expect(on("a")).toMatchObject([{ path: "/srv/a" }]);
});

it.each([
  ["a condition that a variable holds as text", `{ ${DIRECTORY}, when: "{{ value }}" }`, "1 == 2"],
  ["a wildcard that a variable brings into removes", "command: rm /a removes={{ value }}", "/a*"],
  ["a wildcard that a variable brings into creates", "command: make creates=/{{ value }}", "a?"],
  ["a home directory that a variable brings into removes", "command: rm /a removes={{ value }}", "~/a"],
  ["a character class in removes", "command: rm /a removes=/[ab]", ""],
  ["an environment variable in removes", "command: rm /a chdir=/srv removes=$HOME/a", ""],
  ["a default that is read through hostvars", "file: path=/{{ hostvars[inventory_hostname].value }} mode=0600", "a"],
])("the import reports %s", (_title, task, value) => {
  const { tasks } = imported([task], { "roles/app/defaults/main.yml": `value: "${value}"` });
  expect(tasks).toMatchObject([{ status: "untranslated" }]);
});

it("with_items over a map gives its keys", () => {
  const { on } = imported(["{ file: 'path=/{{ item }} state=directory', with_items: '{{ sites }}' }"], {
    "roles/app/defaults/main.yml": "sites: { a: 1, b: 2 }",
  });
  expect(on("a")).toMatchObject([{ path: "/a" }, { path: "/b" }]);
});

it("the command module keeps the name of an environment variable that is not set", () => {
  const [{ run }] = imported([`command: echo pa$word "$uri/x" $HOME $LEVEL creates=/a`]).on("a");
  const env = { HOME: "/root", LEVEL: "2" };
  expect(execFileSync("/bin/sh", ["-c", run], { env, encoding: "utf8" })).toBe("pa$word $uri/x /root 2\n");
});

it.each(["yes", "'{{ wanted }}'"])("the boolean %s becomes True where Ansible converts it to text", (value) => {
  const { declared } = imported(
    [
      `lineinfile: { path: /a, line: ${value} }`,
      `{ command: make creates=/b, environment: { WANTED: ${value} } }`,
      `copy: { dest: /c, content: ${value} }`,
    ],
    { "roles/app/defaults/main.yml": "wanted: true" },
  );
  const [line, command, file] = declared("a");
  expect([line.spec.line, command.spec.env.WANTED, Buffer.from(file.content.bytes()).toString()]).toEqual([
    "True",
    "True",
    "True",
  ]);
});

it.each([
  ["^a={,1}1", "^a={0,1}1"],
  ["^a\\{,1}[{,}]", "^a\\{,1}[{,}]"],
])("the pattern %s becomes %s", (regexp, match) => {
  expect(imported([`lineinfile: { path: /a, line: a=1, regexp: '${regexp}' }`]).on("a")).toMatchObject([{ match }]);
});

it.each([
  ["a command", "command: /a creates=/b", "partial"],
  ["no command", DIRECTORY, "translated"],
])("a mode that a later task replaces, with %s between them, makes that task %s", (_title, between, status) => {
  const { tasks } = imported(["copy: dest=/a content=a mode=0755", between, "file: path=/a mode=0600"]);
  expect(tasks.at(-1)).toMatchObject({ status });
});

it.each([
  [true, ["/1", "/2"]],
  [false, ["/1"]],
])("a role that is listed twice with allow_duplicates: %s creates %j", (allowed, paths) => {
  const { on } = imported(
    ["set_fact: { runs: '{{ runs | default([]) + [1] }}' }", "file: path=/{{ runs | length }} state=directory"],
    { "site.yml": "- { hosts: web, roles: [app, app] }", "roles/app/meta/main.yml": `allow_duplicates: ${allowed}` },
  );
  expect(new Set(on("a").map(({ path }) => path))).toEqual(new Set(paths));
});

it("the import reports a repeated include that allow_duplicates may skip", () => {
  const include = "include_role: { name: other, allow_duplicates: false }";
  const { tasks } = imported([include, include], { "roles/other/tasks/main.yml": `- ${DIRECTORY}` });
  expect(tasks).toContainEqual(expect.objectContaining({ reason: expect.stringContaining("allow_duplicates") }));
});
