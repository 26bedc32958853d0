import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { writeFiles } from "../../slow/ansible/ansible.ts";
import { RoleFleet } from "../role-fleet.ts";
import { compareSnapshots, snapshot } from "../snapshot.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

const SECRET = `s3cr3t"{{ 7 * 7 }}\\`;
const JINJA = { vars: { token: { secret_ref: "env:TOKEN" }, port: 8080 } };

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("ansible-role", CONTRACT_PACKAGES);
  const { repository, environment } = host.fleet;
  environment.TOKEN = SECRET;
  repository.write({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}secrets: { env: [TOKEN] }\n` });
}, 600_000);
afterAll(() => host?.fleet.stop());
// While a node may hold the secret of a removed resource, rollcall withholds the output of its programs.
beforeEach(() => host.sh("rm -f /var/lib/rollcall/secrets-*"));

/** Replaces all shipped files with those of one Ansible role, and returns its resource. */
function role(name: string, files: Record<string, string>, keys: object = {}): object {
  const { repository } = host.fleet;
  repository.git("rm", "-rqf", "--ignore-unmatch", "host-roles/host/files");
  for (const [path, text] of Object.entries(files))
    repository.write({ [`host-roles/host/files/${name}/${path}`]: text });
  return { type: "ansible_role", source: name, ...keys };
}

const WEB = {
  "defaults/main.yml": "port: 80\ngreeting: hello\n",
  "templates/site.j2":
    "{{ greeting }} {{ port + 1 }} {{ 'on' if tls else 'off' }} {{ token }} {{ inventory_hostname }} {{ groups.all | join(',') }}\n",
  "files/logo": "\0binary",
  "tasks/main.yml": `
- apt: { update_cache: true }
  failed_when: false
- name: Write the site
  template: { src: site.j2, dest: /srv/site, mode: "0600" }
- copy: { src: logo, dest: /var/tmp/logo, mode: "0644" }
  become_user: deploy
- shell: ps axeww >/srv/processes
  args: { creates: /srv/processes }
- command: /bin/false
  when: tls
  no_log: true
`,
};

it("a role gets typed variables and a secret, is verified, changes nothing in a check, and is repaired", async () => {
  const keys = { inherit_vars: ["port", "greeting", "token"], vars: { tls: false }, hosts: "{{ nodes('all') }}" };
  await host.applies([role("web", WEB, keys)], JINJA);
  const site = `hello 8081 off ${SECRET} ${host.node.name} ${host.node.name}`;
  expect(await host.sh("cat /srv/site")).toBe(site);
  expect(await host.sh("stat -c %U /var/tmp/logo; od -An -c /var/tmp/logo | tr -d ' '")).toBe("deploy\n\\0binary");
  expect(await host.sh("grep -c ansible-playbook /srv/processes")).not.toBe("0");
  expect(await host.sh("grep -c s3cr3t /srv/processes || true")).toBe("0");

  await host.sh("echo edited >/srv/site; rm /srv/processes");
  const listRun = "ls -A /run /dev/shm";
  const [before, runBefore] = [await snapshot(host.node), await host.sh(listRun)];
  const audit = await host.rollcall("audit");
  // Every check of a node creates and removes one temporary file, which only changes the times of /tmp.
  expect(
    compareSnapshots(before, await snapshot(host.node)).filter((line) => !line.startsWith("changed /tmp:")),
  ).toEqual([]);
  expect(await host.sh(listRun)).toBe(runBefore);
  expect(audit.code, audit.text).toBe(1);
  expect(audit.text).toContain('"Write the site" (web/tasks/main.yml:4)');

  const repair = await host.rollcall("apply");
  expect(repair.code, repair.text).toBe(0);
  expect(await host.sh("cat /srv/site")).toBe(site);
  expect(audit.text + repair.text + host.fleet.repository.git("log", "-p", "--all")).not.toContain("s3cr3t");
  expect(await host.sh("journalctl -a | grep -c s3cr3t || true")).toBe("0");
}, 900_000);

it("a task that check mode cannot verify makes the role claimed, and the other tasks still show drift", async () => {
  const tasks = `
- name: Count runs
  shell: echo run >>/srv/runs
- name: Touch it
  file: { path: /srv/touched, state: touch }
- name: Write the motto
  copy: { dest: /srv/motto, content: fine, mode: "0644" }
- name: Read the version
  shell: echo read >>/srv/reads
  check_mode: false
  changed_when: false
`;
  host.merge([role("legacy", { "tasks/main.yml": tasks }, { allow: { tasks: ["Read the version"] } })]);
  const { text } = await host.rollcall("reconcile");
  expect(text).toMatch(
    /only claimed: .*skips the task "Count runs" \(legacy\/tasks\/main.yml:2\); add creates.*"Touch it"/,
  );
  const board = JSON.parse((await host.fleet.repository.rollcall("board", "--json")).stdout);
  expect(board.units).toMatchObject([{ applied: [], claimed: [host.node.name] }]);

  await host.sh("rm /srv/motto /srv/reads");
  const audit = await host.rollcall("audit");
  expect(audit.text).toContain('"Write the motto"');
  expect(await host.sh("cat /srv/runs /srv/reads")).toBe("run\nread");
}, 900_000);

it("a failed run names its task without the secret, and the next run still calls the handler", async () => {
  const files = {
    "tasks/main.yml": `
- copy: { dest: /srv/settings, content: new, mode: "0644" }
  notify: Reload
- name: Needs the gate
  shell: 'cat /srv/gate || { cat >&2; exit 1; }; touch /srv/passed'
  args: { creates: /srv/passed, stdin: "said {{ token }}" }
`,
    "handlers/main.yml": "- name: Reload\n  shell: echo reloaded >>/srv/reloads\n",
  };
  host.merge([role("gated", files, { inherit_vars: ["token"] })], JINJA);
  const failed = await host.rollcall("reconcile");
  expect(failed.text).toMatch(/"Needs the gate" \(gated\/tasks\/main.yml:4\): .*said <secret>/);
  expect(failed.text).toContain("not rolled back, because `ansible_role:gated` ran and has no undo");
  await host.sh("test ! -e /srv/reloads; touch /srv/gate");
  await host.rollcall("rollout", "retry", "role:host");
  const retried = await host.rollcall("reconcile");
  expect(retried.code, retried.text).toBe(0);
  expect(await host.sh("cat /srv/reloads")).toBe("reloaded");
}, 900_000);

it("an undefined variable is reported without the path and the lines of the temporary copy", async () => {
  const resource = role("vague", { "tasks/main.yml": "- name: Say it\n  debug: { msg: '{{ nothing }}' }\n" });
  await host.fails(
    [resource],
    /"Say it" \(vague\/tasks\/main.yml:1\): [^/]*'nothing' is undefined; [^/]*not rolled back/,
  );
}, 900_000);

it("a run that is killed while Ansible works is finished by the next, and a live plan runs no unmerged role", async () => {
  const tasks = `
- shell: touch /srv/started; while [ ! -e /srv/go ]; do sleep 0.1; done; echo done >>/srv/finished
  args: { creates: /srv/finished }
`;
  host.merge([role("patient", { "tasks/main.yml": tasks })]);
  const { repository } = host.fleet;
  const killed = repository.start("/dev/null", "reconcile");
  await host.sh("until [ -e /srv/started ]; do sleep 0.1; done");
  killed.process.kill("SIGKILL");
  await killed.ended;
  await host.sh("touch /srv/go; flock /var/lib/rollcall/lock true");
  const next = await host.rollcall("reconcile");
  expect(next.code, next.text).toBe(0);
  expect(await host.sh("cat /srv/finished")).toBe("done");

  const probe = "- { name: Probe, command: touch /srv/probed, check_mode: false }\n";
  const manifest = JSON.parse(repository.read("host-roles/host.yaml"));
  const resources = [role("patient", { "tasks/main.yml": probe }, { allow: { tasks: ["Probe"] } })];
  repository.write({ "host-roles/host.yaml": JSON.stringify({ ...manifest, resources }) });
  expect((await host.rollcall("plan", "--live")).text).toContain("role-changed");
  await host.sh("test ! -e /srv/probed");
  repository.git("reset", "-q", "--hard");
}, 900_000);

it("a missing Ansible or collection stops the role before any of its resources is applied", async () => {
  const first = { type: "file", path: "/srv/first", content: "x" };
  const tasks = "- file: { path: /srv/second, state: directory }\n- acme.tools.widget: { name: a }\n";
  const resources = [first, role("needy", { "tasks/main.yml": tasks })];
  await host.fails(resources, /collection-missing, acme.tools.widget/);
  await host.sh("mv /usr/bin/ansible-playbook /srv/");
  await host
    .fails(resources, /ansible-missing .*declare the package ansible-core/)
    .finally(() => host.sh("mv /srv/ansible-playbook /usr/bin/"));
  await host.sh("test ! -e /srv/first && test ! -e /srv/second");
}, 900_000);

it("a role that exceeds its time limit is stopped, and leaves no process or temporary file", async () => {
  const resource = role("slow", { "tasks/main.yml": "- command: sleep 4321\n" }, { timeout: "4s" });
  await host.fails([resource], /timed-out after 4 seconds/);
  expect(
    await host.sh(
      "pgrep -f '[s]leep 4321'; ls -d /run/rollcall-ansible-* /var/tmp/rollcall-ansible-* 2>/dev/null; true",
    ),
  ).toBe("");
}, 900_000);

it("an imported role runs with the parameters, variables, handlers and templates of its play", async () => {
  const { repository } = host.fleet;
  const project = mkdtempSync(join(tmpdir(), "rollcall-bridge-"));
  onTestFinished(() => {
    rmSync(project, { recursive: true });
    repository.git("rm", "-rqf", "--ignore-unmatch", "roster/groups", "host-roles/app*", "host-roles/base*");
  });
  writeFiles(project, {
    hosts: `[web]\n${host.node.name}\n`,
    "group_vars/web.yml": "kernel: '{{ ansible_system_vendor is defined }} {{ ansible_system }}'\n",
    "templates/report.j2": "{{ level }} {{ greeting }} {{ kernel }} {{ group_names | join }}",
    "roles/base/defaults/main.yml": "greeting: hello\n",
    "roles/app/meta/main.yml": "dependencies: [base]\n",
    "roles/app/vars/main.yml": "level: low\n",
    "roles/app/tasks/main.yml": "- { template: { src: report.j2, dest: /srv/report, mode: '0644' }, notify: Tell }\n",
    "site.yml": `
- hosts: ${host.node.name}
  become: true
  roles: [{ role: app, level: high, when: greeting == 'hello' }]
  handlers: [{ name: Tell, shell: echo told >/srv/told }]
`,
  });
  repository.git("rm", "-rqf", "--ignore-unmatch", "host-roles/host/files");
  host.merge([]);
  const imported = await host.rollcall(
    "import",
    "ansible",
    `${project}/site.yml`,
    "-i",
    `${project}/hosts`,
    "--bridge",
  );
  expect(imported.text).toContain("1 bridged, 0 bridged and probably claimed, 0 left over");
  const labelling = ["node", "set", host.node.name, "labels.web=yes"];
  expect(imported.text).toContain(`rollcall ${labelling.join(" ")}`);
  expect((await host.rollcall(...labelling)).code).toBe(0);
  host.fleet.change({
    "host-roles/app.yaml": repository.read("host-roles/app.yaml").replace("mode: observe", "mode: enforce"),
  });
  const { code, text } = await host.rollcall("reconcile");
  expect(code, text).toBe(0);
  expect(await host.sh("cat /srv/report; echo; cat /srv/told")).toBe("high hello True Linux web\ntold");
}, 900_000);

it("a play that ends early is only claimed and does not run again, until its ending no longer applies", async () => {
  const version = (text: string) => {
    const tasks = `
- { stat: { path: /srv/installed }, register: marker }
- { name: Stop if installed, meta: end_play, when: marker.stat.exists }
- { name: Write it, copy: { dest: /srv/ending, content: ${text}, mode: "0644" } }
`;
    return [role("ending", { "tasks/main.yml": tasks })];
  };
  const readBoard = async () => JSON.parse((await host.fleet.repository.rollcall("board", "--json")).stdout);
  await host.applies(version("one"));

  await host.sh("touch /srv/installed; echo edited >/srv/ending");
  const audit = await host.rollcall("audit");
  expect(audit.text).toMatch(/the play ends.*"Stop if installed"/);
  expect(audit.text).not.toContain("tasks-differ");

  host.merge(version("two"));
  expect((await host.rollcall("reconcile")).text).toMatch(/only claimed: .*the play ends.*"Stop if installed"/);
  expect((await readBoard()).units).toMatchObject([{ applied: [], claimed: [host.node.name] }]);

  await host.sh("rm /srv/installed");
  expect((await host.rollcall("apply")).code).toBe(0);
  expect(await host.sh("cat /srv/ending")).toBe("two");
}, 900_000);

it("a merged, observed role is previewed without a trace, and its run lists the same tasks and handlers", async () => {
  const files = (more = "") => ({
    "files/large": "x".repeat(70_000),
    "tasks/main.yml": `
- { name: Keep it, file: { path: /srv, state: directory } }
- { name: Configure, copy: { dest: /srv/taken, content: "{{ port }} {{ token }}", mode: "0600" }, notify: Restart }
- { name: Ship it, copy: { src: large, dest: /srv/large, mode: "0644" } }
${more}`,
    "handlers/main.yml": "- { name: Restart, shell: echo restarted >>/srv/restarts }\n",
  });
  const observed = { ...JINJA, mode: "observe" };
  const tasks = ['"Configure" (taken/tasks/main.yml:3)', '"Ship it" (taken/tasks/main.yml:4)'];
  const changes = [...tasks, 'the handler "Restart" (taken/handlers/main.yml:1)'];
  const failing = "- { name: Ask, command: id }\n- { name: Refuse, fail: { msg: 'no {{ token }}' } }\n";

  host.merge([role("taken", files(failing))], observed);
  const incomplete = await host.rollcall("check", "--preview");
  expect(incomplete.text).toMatch(
    /unknown: check mode skips the task "Ask".* fails at the task "Refuse".* incomplete: /,
  );
  expect(incomplete.text).not.toContain("s3cr3t");
  expect(incomplete.code).toBe(4);

  host.merge([role("taken", files())], observed);
  const { repository } = host.fleet;
  const manifest = JSON.parse(repository.read("host-roles/host.yaml"));
  const unmerged = role("taken", files("- { name: Probe, command: touch /srv/probed, check_mode: false }\n"), {
    allow: { tasks: ["Probe"] },
  });
  repository.write({ "host-roles/host.yaml": JSON.stringify({ ...manifest, resources: [unmerged] }) });
  const before = await snapshot(host.node);
  const preview = await host.rollcall("check", "--preview");
  const written = compareSnapshots(before, await snapshot(host.node));
  repository.git("reset", "-q", "--hard");
  expect(written.filter((line) => !line.startsWith("changed /tmp:"))).toEqual([]);
  expect(preview.text).toContain(`on ${host.node.name} ${changes.map((change) => `would change ${change}`).join(" ")}`);
  expect(preview.code, preview.text).toBe(0);

  host.merge([role("taken", files())], JINJA);
  const run = await host.rollcall("reconcile");
  expect(run.text).toContain(`ansible_role:taken changed ${changes.join(", ")}`);
  expect(await host.sh("cat /srv/taken")).toBe(`8080 ${SECRET}`);

  await host.sh("rm /srv/large");
  await host.fails([role("taken", files(failing))], `ansible_role:taken changed ${tasks[1]}, "Ask"`, JINJA);
}, 900_000);
