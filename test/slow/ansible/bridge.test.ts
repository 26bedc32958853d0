import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { FleetRepository, fleetFile } from "../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import { CONTRACT_PACKAGES } from "../../fleet/resources/catalogue-contract.ts";
import { ansible, installAnsible, writeFiles } from "./ansible.ts";

/** A translation cannot ignore errors, so each role with this task is bridged. */
const FOREIGN = "- { file: { path: /srv/other, state: directory }, ignore_errors: true }";
const KEY = "-----BEGIN PRIVATE KEY-----\nnot-a-key {{ 7 * 7 }}\n-----END PRIVATE KEY-----\n";

const write = (name, content) => `- copy: { dest: /srv/out/${name}, content: "${content}\\n", mode: "0644" }`;

const PROJECT = {
  "ansible.cfg": "[defaults]\nroles_path = roles\nvault_password_file = vault-password\n",
  "vault-password": "correct horse\n",
  "keys/ana.pub": "ssh-ed25519 AAAA ana\n",
  "keys/ben.pub": "ssh-ed25519 AAAA ben\n",
  "shared/banner.txt": "welcome\n",
  "playbooks/group_vars/web.yml": `
admins: [ana, ben]
operator: ana
address: "{{ scheme }}://{{ inventory_hostname }}"
sites:
  - { name: plain }
  - { name: own, template: "{{ playbook_dir }}/templates/own.j2" }
`,
  "playbooks/templates/own.j2": "own {{ item.name }} {% include 'part.j2' %}\n",
  "playbooks/templates/part.j2": "part {{ level }}\n",
  "playbooks/site.yml": `
- hosts: web
  become: true
  environment: { GREETING: hello }
  module_defaults: { template: { owner: daemon } }
  pre_tasks:
    - file: { path: /srv/out, state: directory, mode: "0755" }
    - import_role: { name: exported }
  roles:
    - facts
    - { role: app, vars: { level: 7 }, size: large }
    - { role: twice }
    - { role: twice }
  handlers:
    - name: Tell
      shell: echo told $GREETING >>/srv/out/told
`,
  "roles/exported/defaults/main.yml": "colour: green\n",
  "roles/exported/tasks/main.yml": write("colour", "{{ colour }}"),
  "roles/facts/defaults/main.yml": "ports: [80]\n",
  "roles/facts/vars/Debian.yml": "unit: '{{ flavour }}-daemon'\nunit_password: hunter2hunter2\n",
  "roles/facts/vars/RedHat.yml": "unit: other\n",
  "roles/facts/tasks/main.yml": `
- include_vars: "{{ ansible_os_family }}.yml"
- set_fact: { scheme: https, secure: "yes", ports: "{{ ports + [443] }}" }
- set_fact: { scheme: ftp }
  when: ports | length > 5
`,
  "roles/app/defaults/main.yml": "level: 1\nsize: small\nflavour: mint\nsite_template: site.j2\n",
  "roles/app/vars/login.yml": "login: { user: app, password: hunter2login }\n",
  "roles/app/files/tls.key": KEY,
  "roles/app/files/api-token": "hunter2token\n",
  "roles/app/files/licence": "sealed\ntext\n",
  "roles/app/templates/compose.yml": "operator: {{ operator }}\n",
  "roles/app/templates/site.j2": "site {{ item.name }}\n",
  "roles/app/templates/app.conf.j2":
    "[db]\n{% if secure %}\n  password = hunter2line\n{% endif %}\nsize = {{ size }}\n",
  "roles/app/tasks/main.yml": `
${FOREIGN}
- set_fact: { ports: "{{ ports + [8080] }}" }
- include_vars: login.yml
${write("login", "{{ login.user }}:{{ login.password }}")}
${write("values", "{{ level }} {{ colour }} {{ unit }} {{ unit_password }} {{ address }} {{ secure }} {{ ports }}")}
  notify: Tell
- copy: { dest: "/srv/out/{{ item }}", content: "{{ lookup('file', '../keys/' + item + '.pub') }}", mode: "0644" }
  loop: "{{ admins }}"
- copy: { src: "{{ role_path }}/../../shared/banner.txt", dest: /srv/out/, mode: "0644" }
- copy: { src: "{{ item }}", dest: /srv/out/, mode: "0600" }
  loop: [tls.key, api-token, licence]
- template: { src: compose.yml, dest: /srv/out/compose.yml, mode: "0644" }
- template: { src: app.conf.j2, dest: /srv/out/app.conf, mode: "0600" }
- template: { src: "{{ item.template | default(site_template) }}", dest: "/srv/out/{{ item.name }}", mode: "0644" }
  with_items: "{{ sites }}"
`,
  "roles/twice/meta/main.yml": "allow_duplicates: true\n",
  "roles/twice/tasks/main.yml": `${FOREIGN}\n${write("twice", "{{ size }} {{ ports }}")}`,
};

const SECRETS = {
  unit_password: "hunter2hunter2",
  login_password: "hunter2login",
  "api-token": "hunter2token\n",
  licence: "sealed\ntext\n",
  tls_key: KEY,
  app_app_conf_j2_3: "  password = hunter2line\n",
};

const STATE = "cd /srv/out && stat -c '%n %a %U %s' * && tail -n +1 *";

let fleet: Fleet;

beforeAll(async () => {
  installAnsible();
  fleet = await startFleet({ id: "ansible-bridge", nodes: 2, extraPackages: CONTRACT_PACKAGES });
}, 900_000);
afterAll(() => fleet?.stop());

/** Writes a project whose inventory has this node, and returns its directory. */
function projectFor({ address, port }, files) {
  const project = mkdtempSync(join(tmpdir(), "rollcall-bridge-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const host = `web1 ansible_host=${address} ansible_port=${port} ansible_user=ops`;
  writeFiles(project, { ...files, hosts: `[web]\n${host}\n` });
  return project;
}

/** Imports a project with `--bridge`, enforces its roles, and sets its secrets. */
async function bridged(project, secretValues) {
  const keyFile = join(project, "age.key");
  const repository = new FleetRepository(fleet, { ROLLCALL_AGE_KEY_FILE: keyFile });
  onTestFinished(() => repository.remove());
  const rollcall = async (...words) => {
    const { code, stdout, stderr } = await repository.rollcall(...words);
    expect(code, `${words[0]}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  repository.write({ "roster/fleet.yaml": fleetFile(), "roster/known_hosts": readFileSync(fleet.knownHostsFile) });
  const playbook = join(project, "playbooks/site.yml");
  const report = JSON.parse(
    await rollcall("import", "ansible", playbook, "-i", join(project, "hosts"), "--bridge", "--json"),
  );
  expect(report.secrets.map(({ name }) => name).sort()).toEqual(Object.keys(secretValues).sort());
  for (const path of report.roles.map((role) => `host-roles/${role}.yaml`))
    repository.write({ [path]: repository.read(path).replace("mode: observe", "mode: enforce") });
  await rollcall("secret", "keygen", "--output", keyFile);
  for (const [name, value] of Object.entries(secretValues)) repository.pipe(value, "secret", "set", name);
  await rollcall("node", "facts", "--write");
  repository.commit();
  return { rollcall, repository, report };
}

it("bridged roles get the variables, files and secrets of their play, and build the machine that Ansible builds", async () => {
  const [byAnsible, byRollcall] = fleet.nodes;
  const [original, project] = [projectFor(byAnsible, PROJECT), projectFor(byRollcall, PROJECT)];
  for (const directory of [original, project]) await ansible(directory, "vault", "encrypt", "roles/app/files/licence");
  const ssh = `--ssh-common-args=-o UserKnownHostsFile=${fleet.knownHostsFile}`;
  await ansible(original, "playbook", "playbooks/site.yml", "-i", "hosts", "--private-key", fleet.keyFile, ssh);
  const expected = (await byAnsible.exec(STATE)).stdout;
  expect(expected).toContain("7 green mint-daemon hunter2hunter2 https://web1 True [80, 443, 8080]");

  const { rollcall, repository, report } = await bridged(project, SECRETS);
  expect(report.role_outcomes.flatMap(({ role, status }) => (status === "translated" ? [] : role))).toEqual([
    "app",
    "twice",
  ]);
  const output = await rollcall("reconcile");
  expect((await byRollcall.exec(STATE)).stdout).toBe(expected);
  expect(output + repository.git("log", "-p", "--all")).not.toMatch(/hunter2|not-a-key/);
}, 900_000);

it("a handler that reboots lets rollcall reboot the node after the role, and only after a change", async () => {
  const node = fleet.nodes[0];
  const project = projectFor(node, {
    "playbooks/site.yml": "- { hosts: web, become: true, roles: [kernel] }",
    "roles/kernel/tasks/main.yml": '- { copy: { dest: /srv/option, content: "on", mode: "0644" }, notify: Reboot }',
    "roles/kernel/handlers/main.yml": "- name: Reboot\n  reboot:\n    reboot_timeout: 300\n",
  });
  const bootId = async () => (await node.exec("cat /proc/sys/kernel/random/boot_id")).stdout;
  const { rollcall } = await bridged(project, {});
  const first = await bootId();
  await rollcall("reconcile");
  const second = await bootId();
  expect(second).not.toBe(first);
  await rollcall("apply");
  expect(await bootId()).toBe(second);
}, 900_000);
