import { execSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { vaultReader } from "../../../../src/features/ansible-import/adapters/ansible-vault.ts";
import { variableNames } from "../../../../src/features/ansible-import/inventory/vault-names.ts";
import { existing, installed, LINUX, needs, ROOT } from "../../../support/needs.ts";
import { imported } from "./imported.ts";

it.each([
  ["frobnicate: { level: 1 }", /module frobnicate/],
  ["unarchive: src=/a.zip dest=/opt remote_src=yes", /not a tar file/],
  ["unarchive: src=/a.tgz dest=/opt", /not a tar file on the node/],
  ["apt_key: id=ABCD1234", /no source of the key/],
  ["mount: path=/a src=b fstype=ext4 state=remounted", /remounted/],
  ["mount: { path: /a b, src: b, fstype: ext4, state: present }", /escapes or expands/],
  ["mount: path=/a src=b fstype=ext4 state=present boot=no", /boot/],
  ["ini_file: path=/a section=a option=b value=c exclusive=no", /exclusive/],
  ["ufw: rule=allow port=22 insert=1", /insert/],
  ["ufw: state=reset", /reset/],
  ["capabilities: path=/a capability=cap_chown-e", /one fixed name/],
  ["{ file: path=/a state=directory, when: probe is failed }", /probe is the result/],
  ["command: { argv: [ls, ~/a], creates: /a }", /argv has ~/],
  ["unarchive: src=https://example.org/a.tgz dest=/opt remote_src=yes", /no creates/],
  ["get_url: url=https://example.org/a dest=/a checksum=sha256:https://example.org/sums", /fetched from a URL/],
  ["git: repo=https://example.org/a dest=/a version=abcdef12 update=no", /only once/],
  ["pip: name=flask>=2", /exact versions/],
  ["pip: name=flask extra_args=--upgrade", /extra_args/],
  ["{ apt_repository: 'repo={{ item }} filename=a', loop: ['ppa:a/b'] }", /file is not known/],
  ['cron: { name: a, job: "a\\nb" }', /several lines/],
  ["command: make", /nothing tells/],
  ["file: path=/a state=directory setype=x", /setype/],
  ["{ file: path=/a state=directory, delegate_to: b }", /another machine/],
  ["{ file: path=/a state=directory, when: probe.stat.isdir | default(true) }", /probe is the result/],
  ["file: path=/{{ nowhere }} state=directory", /nowhere is not defined/],
  ["file: path=/{{ 'a' | custom }} state=directory", /no filter custom/],
  ["copy: src=../outside dest=/a", /not a file of the project/],
  ["include_tasks: main.yml", /recursive/],
])("playbook import leaves a TODO comment and a report entry for the untranslatable task %s", (task, reason) => {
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

it("playbook import writes no secret from tasks, variables, files or templates", () => {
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

it("playbook import keeps Ansible's variable precedence and host order, and overwrites nothing", () => {
  const { on, repeated } = imported(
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
  expect(repeated().writes).toEqual([]);
});

it.each([
  ["remote_user: ana", {}, ["ana", "ana"]],
  ["remote_user: ana", { "host_vars/b.yml": "ansible_user: ben" }, ["ana", "ben"]],
  ["vars: { ansible_user: ana }", { "host_vars/b.yml": "ansible_user: ben" }, ["ana", "ana"]],
  ["vars_files: [login.yml]", { "login.yml": "{ ansible_user: '{{ admin }}', admin: ana }" }, ["ana", "ana"]],
  ["remote_user: \"{{ admin | default('ana') }}\"", { "host_vars/b.yml": "admin: ben" }, ["ana", "ben"]],
  ["remote_user: ben", { "roles/app/defaults/main.yml": "ansible_user: ana" }, ["ana", "ana"]],
  ["name: plain", { "ansible.cfg": "[defaults]\nremote_user = ana\n" }, ["ana", "ana"]],
])("playbook import takes the login user from the play keys %s and the files %j", (keys, files, users) => {
  const { node, on, notes } = imported(["{ file: 'path=/srv/{{ ansible_user }} state=directory', become: no }"], {
    "site.yml": `- { hosts: web, become: yes, roles: [app], ${keys} }`,
    ...files,
  });
  expect([node("a").user, node("b").user]).toEqual(users);
  expect([...on("a"), ...on("b")]).toMatchObject(users.map((owner) => ({ path: `/srv/${owner}`, owner })));
  expect(notes).toEqual([]);
});

it("playbook import uses the last play's connection settings, and reports the others", () => {
  const { node, notes } = imported(["apt: name=curl"], {
    "site.yml": "- { hosts: web, remote_user: root }\n- { hosts: a, remote_user: ana, port: 2222, become: yes }",
  });
  expect([node("a"), node("b")]).toMatchObject([
    { user: "ana", port: 2222 },
    { user: "root", become: "none" },
  ]);
  expect(node("a").become).toBeUndefined();
  expect(notes).toMatchObject([{ line: 1, reason: expect.stringContaining("connects with user root") }]);
});

it.each(["{{ lookup('env', 'USER') }}", "{{ vault_login }}", "a b"])(
  "playbook import does not guess the login user from %s",
  (user) => {
    const { node, notes } = imported([], {
      "site.yml": `- { hosts: web, become: yes, remote_user: "${user}", vars: { vault_login: hunter2 } }`,
    });
    expect(node("a").user).toBeUndefined();
    expect(notes).toMatchObject([{ reason: expect.stringContaining("the SSH user is") }]);
  },
);

it("playbook import keeps variables such as proxy_pass that only look like secrets", () => {
  const { secrets } = imported(["copy: { dest: /a, content: '{{ site_proxy_pass }} {{ db_update_password }}' }"], {
    "group_vars/all.yml": "{ site_proxy_pass: 'app:80', db_update_password: on_create }",
  });
  expect(secrets).toEqual([]);
});

it("playbook import translates tasks and roles that create the same directories", () => {
  const common = ["file: path=/opt/a/b state=directory", "lineinfile: path=/opt/c/d line=d create=yes"];
  const { tasks } = imported(
    [
      "file: path=/opt/a state=directory",
      ...common,
      "{ lineinfile: path=/opt/c/e line=e create=yes, become_user: ana }",
      "{ lineinfile: 'path=/opt/c/{{ item }} line=f create=yes', loop: [f, g] }",
      "{ lineinfile: 'path={{ item }} line=f create=yes', loop: [/etc/k, /usr/bin/k, /opt/k/k] }",
      "{ copy: 'src={{ item }} dest=/opt/c/ owner=ana', loop: [h] }",
      "{ file: 'path=/opt/a/{{ item }} state=directory', loop: [b, i/j] }",
    ],
    {
      "site.yml": "- { hosts: web, become: yes, roles: [app, other] }",
      "roles/app/files/h": "h",
      "roles/other/tasks/main.yml": [...common, "file: path=/opt/c state=directory"]
        .map((task) => `- ${task}\n`)
        .join(""),
    },
  );
  expect(tasks.filter(({ status }) => status !== "translated")).toEqual([]);
});

it("playbook import translates later tasks and roles that extend an existing user", () => {
  const { tasks, on } = imported(
    ["user: name=app system=yes comment=App", "group: name=team", "user: name=app group=team"],
    {
      "site.yml": "- { hosts: web, become: yes, roles: [app, other] }",
      "roles/other/tasks/main.yml": "- user: name=app groups=adm append=yes",
    },
  );
  expect(tasks.filter(({ status }) => status !== "translated")).toEqual([]);
  expect(on("a").map(({ type }) => type)).toEqual(["command", "group", "user", "command", "command", "user"]);
});

it("playbook import turns `when: x.changed` into run_on, and declares a repeated package once", () => {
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

it("playbook import honours default(omit) for groups, and keeps looped commands distinct", () => {
  const { on } = imported([
    `{ user: { name: "{{ item.n }}", shell: /bin/sh, groups: "{{ item.g | default(omit) }}" }, loop: [{ n: a }, { n: b, g: [adm] }] }`,
    `{ cron: { name: "${"long ".repeat(12)}{{ item }}", job: "{{ item }}" }, loop: [a, b] }`,
  ]);
  expect(on("a").map((spec) => spec.groups ?? spec.type)).toEqual(["user", ["adm"], "command", "command"]);
});

it.each([
  ["{{ settings }}", '{"debug": true}', '{"debug": true}'],
  ["{{ settings | combine(dict(n=1)) }}", '{"debug": true, "n": 1}', '{"debug": true, "n": 1}'],
  ["{{ mixed }}", "plain", '["x"]'],
  ["{{ settings | list | join }}", "debug", "debug"],
])("playbook import writes the copy content %s as JSON when it is a list or map", (content, onA, onB) => {
  const { on } = imported([`copy: { dest: /a, content: "${content}" }`], {
    "roles/app/defaults/main.yml": "{ settings: { debug: true }, mixed: [x] }",
    "host_vars/a.yml": "mixed: plain",
  });
  const literal = (text: string) => imported([`copy: { dest: /a, content: '${text}' }`]).on("a");
  expect(on("a")).toHaveLength(1);
  expect([on("a"), on("b")]).toEqual([literal(onA), literal(onB)]);
});

it("playbook import splits a variable with comma-separated group or package names", () => {
  const { on } = imported(
    ["user: { name: ana, shell: /bin/sh, groups: '{{ teams }}' }", "apt: { name: '{{ tools }}' }"],
    {
      "roles/app/defaults/main.yml": "{ teams: 'adm, users', tools: 'curl,git' }",
      "host_vars/a.yml": "{ teams: [staff], tools: vim }",
    },
  );
  expect(on("a")).toMatchObject([{ groups: ["staff"] }, { id: "package:vim" }]);
  expect(on("b")).toMatchObject([{ groups: ["adm", "users"] }, { id: "package:curl" }, { id: "package:git" }]);
});

/** `ansible-vault encrypt` made this file, with the password "correct horse". It defines smtp_password, relay, db and enabled. */
const VAULT = readFileSync(new URL("variables.vault", import.meta.url), "utf8");
const MAIL_TASKS = ["copy: { dest: /a, content: '{{ relay }} {{ smtp_password }}' }"];
const MAIL_DEFAULTS = { "roles/app/defaults/main.yml": "{ smtp_password: '', relay: localhost }" };

it.each([
  ["group_vars/web/vault.yml", "web-"],
  ["host_vars/a.yml", "a-"],
  ["roles/app/vars/main.yml", ""],
])("playbook import lets the vault file %s override defaults, and copies only its variable names", (path, prefix) => {
  const result = imported(MAIL_TASKS, {
    ...MAIL_DEFAULTS,
    [path]: VAULT,
    "1.password": "other",
    "2.password": "correct horse\r\n",
  });
  for (const name of ["smtp_password", "relay"]) {
    expect(result.secrets.map((secret) => secret.name)).toContain(prefix + name);
    expect(result.text).toMatch(new RegExp(`${name}:\\s+secret_ref: "?age:${prefix}${name}`));
  }
  expect(result.tasks).toMatchObject([{ status: "translated" }]);
  expect(result.on("a")).not.toEqual(imported(MAIL_TASKS, MAIL_DEFAULTS).on("a"));
  expect(JSON.stringify(result)).not.toMatch(/hunter2|hidden|inner_name|horse/);
});

it.each(["copy: { dest: /a, content: 'x {{ db.inner_name | default(1) }}' }", "{ apt: name=curl, when: enabled }"])(
  "playbook import does not guess the vault value used in %s",
  (task) => {
    const { tasks } = imported([task], { "group_vars/web.yml": VAULT, "1.password": "correct horse" });
    expect(tasks).toMatchObject([{ status: "untranslated" }]);
  },
);

it("playbook import explains a missing or wrong vault password, and a damaged vault file", () => {
  const path = "roles/app/vars/main.yml";
  const withPassword = (text: string, password: string) => () =>
    imported(MAIL_TASKS, { [path]: text, "1.password": password });
  expect(imported(MAIL_TASKS, { [path]: VAULT }).notes[0]?.instead).toContain("--vault-password-file");
  expect(withPassword(VAULT, "wrong")).toThrow(`the vault password is wrong for ${path}`);
  expect(withPassword(VAULT.slice(0, 200), "correct horse")).toThrow(`${path} is damaged`);
  expect(() => vaultReader([tmpdir()], variableNames)).toThrow("cannot read the vault password");
});

it("playbook import names an apt source list per node when its URL differs between nodes", () => {
  const { on } = imported([
    "apt_repository: { repo: 'deb [arch=amd64] https://example.org/{{ inventory_hostname }}/ stable main' }",
  ]);
  for (const node of ["a", "b"])
    expect(JSON.stringify(on(node))).toContain(`/etc/apt/sources.list.d/example_org_${node}.list`);
});

/** Runs the command that a task becomes in a new directory, DIR. Its check must fail before and pass afterwards. */
function afterCommand(prepare: string, task: string, inspect: string): string {
  const cwd = mkdtempSync(join(tmpdir(), "rollcall-command-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  execSync(prepare, { cwd });
  const { text, tasks } = imported([task.replaceAll("DIR", cwd)]);
  expect(tasks).toMatchObject([{ status: "command", reason: "" }]);
  const [{ run, unless }] = parse(text.slice(text.indexOf("resources:"))).resources;
  const env = { ...process.env, APT_CONFIG: join(cwd, "apt.conf") };
  const passes = (line: string): boolean => spawnSync("sh", ["-c", line], { env }).status === 0;
  expect(passes(unless)).toBe(false);
  expect([run, unless].map(passes)).toEqual([true, true]);
  return execSync(inspect, { cwd, encoding: "utf8", stdio: "pipe" });
}

describe("with the programs of a node", () => {
  needs(LINUX);

  it("an imported lineinfile task with backrefs replaces the whole of the last matching line", () => {
    const task = String.raw`lineinfile: { path: DIR/a, backrefs: yes, regexp: '^(\s*)#?Root\s', line: '\1Root "/$x@y"' }`;
    expect(afterCommand(String.raw`printf 'Root 1\n  #Root 2\nend' >a`, task, "cat a")).toBe(
      'Root 1\n  Root "/$x@y"\nend',
    );
  });

  it("an imported unarchive task unpacks a tar file on the node", () => {
    const prepare = "mkdir in out && touch in/a in/b && tar czf a.tgz in";
    const task = "unarchive: { src: DIR/a.tgz, dest: DIR/out, remote_src: yes, extra_opts: [--strip=1, in/a] }";
    expect(afterCommand(prepare, task, "ls out")).toBe("a\n");
  });
});

describe("with apt", () => {
  const DEBIAN_KEY = "/usr/share/keyrings/debian-archive-bookworm-stable.gpg";
  needs(ROOT, existing(DEBIAN_KEY), installed("apt-key"), installed("gpg"));

  it.each(["", "id=F8D2585B8783D481"])(
    "an imported apt_key task adds the key to the keyring %s",
    (id) => {
      const task = `apt_key: url=file://${DEBIAN_KEY} ${id}`;
      expect(
        afterCommand(`echo "Dir::Etc \\"$PWD\\";" >apt.conf`, task, "apt-key --keyring ./trusted.gpg list"),
      ).toContain("12/bookworm");
    },
    60_000,
  );
});

it("an imported decimal stays a number, and arithmetic on one that became text is left as a TODO", () => {
  const { tasks, on } = imported(
    ['file: path="/heap-{{ heap_gb * 2 }}" state=directory', 'file: path="/other-{{ whole * 2 }}" state=directory'],
    { "roles/app/defaults/main.yml": "heap_gb: 1.5\nwhole: 2.0\n" },
  );
  expect(on("a")).toMatchObject([{ path: "/heap-3.0" }]);
  expect(tasks[1]).toMatchObject({ status: "untranslated", reason: expect.stringContaining("whole (") });
});

it("a repeated import has one note about all the files that exist", () => {
  const { notes } = imported(["apt: name=curl"], { hosts: "[web]\nn[1:9]\n" }).repeated().report;
  expect(notes).toMatchObject([{ reason: "this file and 12 others exist, and were left as they are" }]);
});

it("playbook import lets only the last command of a shell task count", () => {
  const { on } = imported(["shell: 'ls /a | wc -l >/b creates=/b'", "shell: 'touch /c creates=/c'"]);
  expect(on("a").map(({ run }) => run)).toEqual(["set +e; ls /a | wc -l >/b", "touch /c"]);
});
