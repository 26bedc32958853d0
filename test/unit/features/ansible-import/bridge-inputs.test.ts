import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { imported } from "./imported.ts";

const UNGUARDED = "command: /opt/migrate";

it("a file above the playbook that a bridged role reads is not called unused", () => {
  const more = { "plays/site.yml": "- { hosts: web, become: yes, roles: [app] }", "people/bo.txt": "Bo\n" };
  const task = `copy: { dest: /etc/owner, content: "{{ lookup('file', '../people/bo.txt') }}" }`;
  const { files } = imported([UNGUARDED, task], more, [], true, "plays/site.yml");

  expect(files.paths).toContain("host-roles/app/files/beside-playbook/people/bo.txt");
  expect(loadDesired(files).diagnostics.filter(({ code }) => code === "unused-file")).toEqual([]);
});

const bridged = (tasks, more = {}) => imported([UNGUARDED, ...tasks], more, [], true);
const reasons = ({ notes }) => notes.map(({ file, line, reason }) => `${file}:${line}: ${reason}`);
const printing = (code) => `copy: { dest: /a, content: "{{ ${code} }}" }`;
const TEMPLATE = "template: { src: a.j2, dest: /a }";

it.each([
  ["copy: { src: tls/site.pem, dest: /a }", {}, "tasks/main.yml:2"],
  ["template: src=tls/site.pem dest=/a", {}, "tasks/main.yml:2"],
  ["{ copy: { src: '{{ item }}', dest: /a }, loop: [tls/site.pem] }", {}, "tasks/main.yml:2"],
  [TEMPLATE, { "roles/app/templates/a.j2": "{{ lookup('file', 'tls/site.pem') }}" }, "templates/a.j2:1"],
])("the report names the missing file of %s", (task, more, place) => {
  expect(reasons(bridged([task], more))).toEqual([
    `roles/app/${place}: the bridged role app reads the file tls/site.pem, which the project lacks`,
  ]);
});

it.each([
  ["copy: { src: motd, dest: /a }", { "roles/app/files/motd": "hello" }],
  ["copy: { src: motd, dest: /a }", { "files/motd": "hello" }],
  ["copy: { src: page, dest: /a }", { "roles/app/files/page": "{% include 'head' %} {{ csrf_token }}" }],
  ["copy: { src: motd, dest: /a, remote_src: true }", {}],
  ["copy: { src: '{{ inventory_hostname }}.pem', dest: /a }", {}],
  ["{ copy: { src: '{{ item }}', dest: /a }, with_fileglob: ['*.pem'] }", {}],
  ["{ include_vars: '{{ item }}', with_first_found: [a.yml, b.yml] }", { "roles/app/vars/b.yml": "x: 1" }],
  [printing("mail_token"), { "host_vars/a.yml": "mail_token: hunter2" }],
  [printing("mail_token"), { "roles/app/defaults/main.yml": "mail_token: ''" }],
  [printing("mail_token | default('')"), {}],
  [`{ ${printing("mail_token")}, when: mail_token is defined }`, {}],
  [`{ ${printing("mail_token")}, loop: [1], loop_control: { loop_var: mail_token } }`, {}],
  ["{ command: x, register: mail_token, changed_when: mail_token.rc }", {}],
  [printing("inventory_hostname | password_hash(salt=inventory_hostname)"), {}],
  [TEMPLATE, { "roles/app/templates/a.j2": "{% for name, token in [] %}{{ token }}{% endfor %}" }],
])("nothing is reported as missing for %s (%#)", (task, more) => {
  expect(reasons(bridged([task], more))).toEqual([]);
});

it.each([
  [printing("mail_api_key"), {}, "tasks/main.yml:2"],
  [TEMPLATE, { "roles/app/templates/a.j2": "mail_api_key = {{ mail_api_key }}" }, "templates/a.j2:1"],
  [printing("login"), { "roles/app/defaults/main.yml": "login: '{{ mail_api_key }}'" }, "defaults/main.yml:1"],
])("the report names the undefined secret of %s", (task, more, place) => {
  expect(reasons(bridged([task], more))).toEqual([
    `roles/app/${place}: the bridged role app reads mail_api_key, which the project does not define in the clear`,
  ]);
});

/** It defines two texts, the map `db` and the boolean `enabled`. */
const VAULT = readFileSync(new URL("variables.vault", import.meta.url), "utf8");

it.each(["group_vars/web.yml", "roles/app/vars/main.yml"])(
  "the report names the values of the encrypted file %s that are no text",
  (path) => {
    const result = bridged([printing("db.inner_name")], { [path]: VAULT, "1.password": "correct horse" });
    expect(reasons(result)).toEqual([
      `${path}:1: each variable of this file becomes one secret, which is text, also db (a map), enabled (a boolean)`,
    ]);
  },
);

const FINGERPRINT = "0123456789ABCDEF0123456789ABCDEF01234567";
const inMap = (value: string) => `set_fact:\n    a: >-\n      {{ a + [{\n        'password': ${value},\n      }] }}`;
const copyPrivately = (name: string) => `copy: { src: ${name}, dest: /a, mode: '0640' }`;

it.each([
  [copyPrivately("favicon.ico"), { "roles/app/files/favicon.ico": "\0\0\x01\0\x01\0" }, false],
  [copyPrivately("store.ico"), { "roles/app/files/store.ico": "\x01\0binary" }, true],
  [`command: gpg --recv-key ${FINGERPRINT}`, {}, false],
  [`{ command: 'x {{ pgp_signing_key }}', vars: { pgp_signing_key: ${FINGERPRINT} } }`, {}, false],
  [`{ command: 'x {{ jwt_signing_key }}', vars: { jwt_signing_key: ${FINGERPRINT} } }`, {}, true],
  [inMap("item.json.password"), {}, false],
  [inMap("'hunter2'"), {}, true],
])("%j with %j is kept off the bridge as a secret: %s", (task, more, isSecret) => {
  const [outcome] = imported([task, "frobnicate: { level: 1 }"], more, [], true).outcomes;
  expect(outcome.status === "left-over").toBe(isSecret);
});

it("a word between two tags of a template is not taken for a missing secret", () => {
  const more = { "roles/app/templates/a.j2": "server {{ b.name }} cookie {{ b.name }} check\n" };
  const { notes } = imported(["template: { src: a.j2, dest: /a }", "frobnicate: { level: 1 }"], more, [], true);
  expect(notes.map(({ reason }) => reason).join()).not.toContain("cookie");
});

it("a bridged role installs Ansible without the collections that Debian recommends", () => {
  const { on } = imported(
    ["getent: { database: passwd }", "debug: { msg: '{{ getent_passwd }}' }", "frobnicate: {}"],
    {},
    [],
    true,
  );
  expect(on("a")[0]).toMatchObject({ type: "package", recommends: false });
});
