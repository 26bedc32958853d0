import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

const SECRET = "s3cr3t'$(id)";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("ansible-role-tasks", CONTRACT_PACKAGES);
  const { repository, environment } = host.fleet;
  environment.TOKEN = SECRET;
  repository.write({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}secrets: { env: [TOKEN] }\n` });
  // Ansible would start this program for any other machine. With two arguments, it only asks which options exist.
  const ssh = "#!/bin/sh\n[ $# = 2 ] || touch /srv/made/connected\nexit 255";
  await host.sh(`echo '${ssh}' >/usr/local/bin/ssh; chmod +x /usr/local/bin/ssh`);
}, 1_200_000);
afterAll(() => host?.fleet.stop());
// While a node may hold the secret of a removed resource, rollcall withholds the output of its programs.
beforeEach(() => host.sh("rm -rf /var/lib/rollcall/secrets-* /srv/made; mkdir /srv/made"));

/** Replaces all shipped files with those of one Ansible role, and returns its resource. */
function role(name: string, files: Record<string, string>, keys: object = {}): object {
  const { repository } = host.fleet;
  repository.git("rm", "-rqf", "--ignore-unmatch", "host-roles/host/files");
  for (const [path, text] of Object.entries(files))
    repository.write({ [`host-roles/host/files/${name}/${path}`]: text });
  return { type: "ansible_role", source: name, ...keys };
}

async function boardOfRole() {
  return JSON.parse((await host.fleet.repository.rollcall("board", "--json")).stdout).units[0];
}

const listMade = async () => (await host.sh("ls /srv/made")).split("\n").join(" ");

it("a skipped task never runs, one for the controller runs on the node, and a stop is passed while its condition is false", async () => {
  const files = {
    "defaults/main.yml": "primary: ''\n",
    "tasks/main.yml": `
- check_mode: false
  when: not ansible_check_mode
  block:
    - name: Register
      acme.hypervisor.register: { name: a }
      delegate_to: "{{ undefined_host }}"
      notify: Tell
      register: registered
- name: Prepare
  copy: { dest: /srv/made/prepared, content: here, mode: "0644" }
  delegate_to: localhost
  become: false
- name: Prepare more
  local_action: copy dest=/srv/made/local content=here mode=0644
- delegate_to: "{{ primary }}"
  when: primary != ""
  block:
    - name: Join
      command: touch /srv/made/joined
      register: joined
- copy: { src: /srv/made/prepared, dest: /srv/made/installed, mode: "0644" }
  when: joined is skipped
  notify: [Announce, Reload]
- meta: reset_connection
- when: registered.rc == 0
  block: [{ name: Confirm, command: touch /srv/made/confirmed }]
`,
    "handlers/main.yml": `
- name: Tell
  command: touch /srv/made/told
  run_once: true
- name: Announce
  command: touch /srv/made/announced
- name: Reload
  command: touch /srv/made/reloaded
`,
  };
  const keys = {
    skip: ["Register", "Confirm", "Announce"],
    allow: { on_node: ["Prepare", "shop/tasks/main.yml:14"] },
    vars: { groups: { control: ["localhost"] } },
  };
  await host.applies([role("shop", files, keys)], {});
  expect(await listMade()).toBe("installed local prepared reloaded");
  expect(await boardOfRole()).toMatchObject({ applied: [host.node.name], claimed: [] });
}, 1_200_000);

const CAUGHT = `
- ignore_errors: true
  no_log: true
  block:
    - name: Join
      command: touch /srv/made/joined
      delegate_to: "{{ item }}"
      loop: ["", 127.0.0.2]
      when: CONDITION
      failed_when: false
  rescue: [command: touch /srv/made/rescued]
  always: [command: touch /srv/made/always]
- command: touch /srv/made/after
`;

it("a stop that check mode reaches changes nothing, although an earlier task fails there", async () => {
  const tasks = `
- copy: { dest: /srv/made/before, content: x }
- file: { path: /srv/made/before, mode: "0600" }
${CAUGHT.replace("CONDITION", "item != ''")}`;
  const resources = [
    { type: "file", path: "/srv/made/first", content: "x" },
    role("early", { "tasks/main.yml": tasks }),
  ];
  await host.fails(
    resources,
    /was rolled back: .*needs-other-machine "Join" \(early\/tasks\/main.yml:8\); .* under skip/,
  );
  expect(await listMade()).toBe("");
  expect(await host.sh("ls /var/lib/rollcall/ansible/host+early")).toBe("");
}, 1_200_000);

it("a stop that only the real run reaches is caught by neither rescue nor ignore_errors", async () => {
  const tasks = `- copy: { dest: /srv/made/before, content: x }${CAUGHT.replace("CONDITION", `"'/srv/made/before' is exists"`)}`;
  const resource = role("late", { "tasks/main.yml": tasks.replace("ignore_errors: true", "ignore_errors: false") });
  await host.fails([resource], /needs-other-machine "Join".*not rolled back, because `ansible_role:late` ran/);
  expect(await listMade()).toBe("before");
}, 1_200_000);

it.each([
  ["a variable", "{ name: Hidden, ping: , vars: { ansible_connection: ssh, ansible_host: 127.0.0.2 } }"],
  ["a file of the node", "include_tasks: /var/tmp/hidden.yml"],
])(
  "a connection that %s chooses stops the role",
  async (_, task) => {
    await host.sh("echo '- { name: Hidden, ping: , delegate_to: 127.0.0.2 }' >/var/tmp/hidden.yml");
    const block = `- ignore_errors: true\n  ignore_unreachable: true\n  block: [${task}]\n`;
    const tasks = `${block}- command: touch /srv/made/after\n`;
    await host.fails([role("hidden", { "tasks/main.yml": tasks })], /needs-other-machine "Hidden"/);
    expect(await listMade()).toBe("");
  },
  1_200_000,
);

it("verify makes a claimed role applied without another run, finds drift, and keeps its secret", async () => {
  const files = {
    "tasks/main.yml": `
- name: Build the index
  shell: cat >/srv/made/index; echo run >>/srv/made/runs
  args: { stdin: "{{ token }}" }
- name: Restart
  service: { name: ssh, state: reloaded }
- import_tasks: late.yml
  when: not ansible_check_mode
`,
    "tasks/late.yml": "- file: { path: /srv/made/late, state: directory }\n",
  };
  const jinja = { vars: { token: { secret_ref: "env:TOKEN" }, unit: "ssh" } };
  const version = (verify: object) => [role("index", files, { inherit_vars: ["token"], verify })];
  const some = {
    "Build the index": { run: 'test "$(cat /srv/made/index)" = "$TOKEN"', env: { TOKEN: "{{ token }}" } },
    Restart: "systemctl is-active --quiet {{ unit }}",
  };

  host.merge(version(some), jinja);
  const claimed = await host.rollcall("reconcile");
  expect(claimed.text).toMatch(
    /only claimed: ansible_role:index: ansible_check_mode leaves out the task "file" \(index\/tasks\/late.yml:1\);/,
  );

  await host.applies(version({ ...some, "index/tasks/late.yml:1": "test -d /srv/made/late" }), jinja);
  expect(await boardOfRole()).toMatchObject({ applied: [host.node.name], grades: { "already-true": 1 } });
  expect(await host.sh("cat /srv/made/runs")).toBe("run");
  // Release 0.9.0 stored these reports in the same words, so none of them becomes drift after an upgrade.
  expect(JSON.parse(await host.sh("cat /var/lib/rollcall/ansible/host+index/applied")).unverifiable).toEqual([
    ["skipped", '"Build the index" (index/tasks/main.yml:2)'],
    ["changed", '"Restart" (index/tasks/main.yml:5)'],
    ["excluded", '"file" (index/tasks/late.yml:1)'],
  ]);

  await host.sh("echo stale >/srv/made/index");
  const audit = await host.rollcall("audit");
  expect(audit.code, audit.text).toBe(1);
  expect(audit.text).toContain("Build the index");
  const repair = await host.rollcall("apply");
  expect(repair.code, repair.text).toBe(0);
  expect(await host.sh("cat /srv/made/index /srv/made/runs")).toBe(`${SECRET}\nrun\nrun`);
  const history = host.fleet.repository.git("log", "-p", "--all");
  expect(claimed.text + audit.text + repair.text + history).not.toContain("s3cr3t");
}, 1_800_000);

it("a verify that fails after the run fails the rollout", async () => {
  const resource = role(
    "idle",
    { "tasks/main.yml": "- name: Build\n  command: 'true'\n" },
    { verify: { Build: "test -e /srv/made/built" } },
  );
  await host.fails([resource], /ansible_role:idle still differs after apply: verify-fails.*"Build"/);
  expect(await boardOfRole()).toMatchObject({ applied: [], claimed: [] });
}, 1_200_000);

it("a passing verify covers no task that fails or hides its changes in check mode, or that is not written as restarted", async () => {
  const tasks = `
- name: Stamp
  copy: { dest: /srv/made/stamp, content: "{{ 999999999 | random }}" }
- name: Hide
  copy: { dest: /srv/made/hidden, content: x }
  changed_when: false
- name: Ask
  command: echo 1
  register: asked
- name: Use
  assert: { that: "asked.stdout == '1'" }
`;
  const verify = Object.fromEntries(["Stamp", "Hide", "Ask", "Use"].map((name) => [name, "test -e /srv/made/stamp"]));
  host.merge([role("unsure", { "tasks/main.yml": tasks }, { verify })]);
  const { text } = await host.rollcall("reconcile");
  expect(text).toMatch(/only claimed: .*"Stamp".*"Hide".*fails at the task "Use"/);
  expect(text.split("ansible_role:unsure changed")[0]).not.toContain('"Ask"');
  expect(await boardOfRole()).toMatchObject({ applied: [], claimed: [host.node.name] });
}, 1_200_000);

it("a task that check mode leaves out for want of a verified task's result needs its own verify", async () => {
  const tasks = `
- { name: Ask, command: echo a, register: asked }
- { name: Write, copy: { dest: /srv/made/config, content: x }, when: asked.stdout == "a" }
- { name: Each, file: { path: "/srv/made/{{ item }}", state: directory }, loop: "{{ asked.stdout_lines }}" }
- { name: End, meta: end_host, when: asked.stdout == "" }
`;
  const version = (verify: object) => [role("asking", { "tasks/main.yml": tasks }, { verify })];
  const some = { Ask: "test -d /srv/made" };

  host.merge(version(some));
  expect((await host.rollcall("reconcile")).text).toMatch(/only claimed: .*"Write".*"Each".*"End"/);
  expect(await boardOfRole()).toMatchObject({ applied: [], claimed: [host.node.name] });

  await host.applies(
    version({ ...some, Write: "test -s /srv/made/config", Each: "test -d /srv/made/a", End: some.Ask }),
  );
  expect(await boardOfRole()).toMatchObject({ applied: [host.node.name], claimed: [] });
}, 1_200_000);
