import { describe, expect, it } from "vitest";
import { FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3"];
const COPY = "- name: Write the site\n  copy: { dest: /srv/site, content: one }\n";
const REMOTE = "- name: Tell\n  ping:\n  delegate_to: db1\n";
const UNGUARDED = "- name: Migrate\n  command: /opt/migrate\n";

/** A fleet whose role `web` runs the Ansible role `legacy`, which has these files. */
function files(version, roleFiles, keys = {}, roleKeys = {}) {
  const resources = [{ type: "ansible_role", source: "legacy", ...keys }];
  const shipped = Object.entries(roleFiles).map(([name, text]) => [`host-roles/web/files/legacy/${name}`, text]);
  return {
    ...fleetFiles(NAMES, version, "", { resources, ...roleKeys }),
    ...Object.fromEntries(shipped),
  };
}

function withFleetKeys(all, keys) {
  return { ...all, "roster/fleet.yaml": JSON.stringify({ ...JSON.parse(all["roster/fleet.yaml"]), ...keys }) };
}

const ranOn = (desk, text = "") =>
  [...desk.nodes].flatMap(([name, node]) => {
    const listing = node.files.get("/var/lib/rollcall/ansible/web+legacy/role");
    return listing !== undefined && new TextDecoder().decode(listing.content.bytes()).includes(text) ? name : [];
  });

const flat = ({ text }) => text.replace(/\s+/g, " ");

async function planText(roleFiles, keys, roleKeys) {
  const plan = await new FleetDesk(NAMES, files(1, roleFiles, keys, roleKeys)).plan();
  return `exit ${plan.exit}: ${flat(plan)}`;
}

describe("validation of an Ansible role", () => {
  it.each([
    ["- ping:\n  delegate_to: db1\n", "uses delegate_to"],
    [
      "- delegate_to: localhost\n  block: [{ name: Inner, ping: }]\n",
      '"Inner" (legacy/tasks/main.yml:2) uses delegate_to',
    ],
    ["- local_action: command true\n", "uses local_action"],
    ["- ping:\n  run_once: yes\n", "uses run_once"],
    ["- include_tasks: { file: a.yml, apply: { delegate_to: db1 } }\n", "uses delegate_to"],
    ["- ansible.posix.synchronize: { src: a, dest: b }\n", "uses synchronize"],
    ["- include_role: { name: other }\n", "uses the role other, which is not shipped"],
    ["- debug: { msg: '{{ groups.db }}' }\n", "reads groups, but gets no inventory"],
    ["- ping: [\n", "is not valid YAML"],
  ])("refuses %j", async (tasks, message) => {
    expect(await planText({ "tasks/main.yml": tasks })).toContain(message);
  });

  it.each([
    [{ "tasks/more.yml": "- name: Probe\n  command: id\n  check_mode: no\n" }, "tasks", "Probe"],
    [
      { "tasks/more.yml": "- check_mode: '{{ x }}'\n  block:\n    - command: id\n" },
      "tasks",
      "legacy/tasks/more.yml:3",
    ],
    [{ "handlers/main.yml": "- name: Probe\n  command: id\n  check_mode: false\n" }, "tasks", "Probe"],
    [{ "templates/a.j2": "{{ {'a': {'b': 1}} ~ lookup('ansible.builtin.pipe', 'id') }}" }, "lookups", "pipe"],
    [{ "defaults/main.yml": 'a: "{{ q(\\"password\\", \\"/x\\") }}"\n' }, "lookups", "password"],
    [{ "tasks/more.yml": "- ping:\n  when: lookup('pi' ~ 'pe', 'id')\n" }, "lookups", "*"],
    [{ "tasks/more.yml": "- ping:\n  with_lines: id\n" }, "lookups", "lines"],
    [{ "filter_plugins/own.py": "" }, "plugins", "legacy/filter_plugins/own.py"],
  ])("%j needs consent under allow.%s for %s", async (more, kind, name) => {
    const roleFiles = { "tasks/main.yml": COPY, ...more };
    expect(await planText(roleFiles)).toContain(`add "${name}" to allow.${kind}`);
    expect(await planText(roleFiles, { allow: { [kind]: [name] } })).toMatch(/^exit 0/);
  });

  const password = (term) => `- copy:\n    dest: /etc/db\n    content: "{{ lookup('password', ${term}) }}"\n`;
  const DIRECTORIES = "near: '{{ playbook_dir }}/keys'\nfar: /var/lib/keys\nleaf: db\nall: { keys: '{{ near }}' }\n";

  it.each([
    [password("'credentials/db length=9'"), "credentials/db"],
    [password("'credentials/' + inventory_hostname"), "credentials/"],
    [password("role_path ~ '/db'"), "{{ role_path }}"],
    [password("near + '/db'"), "{{ playbook_dir }}"],
    ["- debug: { var: item }\n  with_password: keys/db\n", "keys/db"],
    [password("'{{ playbook_dir }}/db'"), "{{ playbook_dir }}"],
    [password("[playbook_dir, 'db'] | path_join"), "{{ playbook_dir }}"],
    [password("'{}/db'.format(playbook_dir)"), "{{ playbook_dir }}"],
    [password("'/'.join([near, leaf])"), "{{ playbook_dir }}"],
    [password("(unset | default(playbook_dir)) ~ '/db'"), "{{ playbook_dir }}"],
    [password("all['keys'] ~ '/db'"), "{{ playbook_dir }}"],
    [`${password("own")}  vars: { own: "{{ playbook_dir }}/db" }\n`, "{{ playbook_dir }}"],
    [`- set_fact: { own: "{{- playbook_dir }}/db" }\n${password("own")}`, "{{ playbook_dir }}"],
    [password("own").replace("{{", "{% set own = playbook_dir ~ '/db' %}{{"), "{{ playbook_dir }}"],
    [password("'/root/db') ~ lookup('password', near"), "{{ playbook_dir }}"],
    [password("unset ~ leaf) ~ lookup('file', playbook_dir"), null],
    [password("'%s/db' % far"), null],
    [password("'/root/db'"), null],
    [password("far + '/db'"), null],
    [password("'db', seed=inventory_hostname"), null],
  ])("the password of %j is lost at %j", async (tasks, path) => {
    const roleFiles = { "tasks/main.yml": tasks, "defaults/main.yml": DIRECTORIES };
    const text = await planText(roleFiles, { allow: { lookups: ["password"] } });
    expect(/stores its value at (.*?), inside/.exec(text)?.[1] ?? null, text).toBe(path);
  });

  it("lists all obstacles at once, each with its place and entry, and accepts those entries", async () => {
    const roleFiles = { "tasks/main.yml": `${REMOTE}- name: Fetch\n  ping:\n  delegate_to: localhost\n` };
    const text = await planText(roleFiles);
    expect(text).toMatch(/"Tell" \(legacy\/tasks\/main.yml:1\) uses delegate_to.*add "Tell" to skip/);
    expect(text).toMatch(/"Fetch" \(legacy\/tasks\/main.yml:4\) uses delegate_to.*add "Fetch" to allow.on_node/);

    const plan = await planText(roleFiles, { skip: ["Tell"], allow: { on_node: ["Fetch"] } });
    expect(plan).toMatch(/^exit 0.*Skips the task "Tell".*Runs the task "Fetch" on the node/);
  });

  it.each([
    [{ skip: ["tell"] }, 'the entry "tell" of skip matches no task'],
    [{ allow: { on_node: ["Tell"] } }, "cannot be listed under allow.on_node"],
    [{ skip: ["Tell"], verify: { Gone: "test -e /a" } }, 'the entry "Gone" of verify matches no task'],
    [
      { skip: ["Tell"], vars: { a: "{% raw %}{{ told.rc }}{% endraw %}" } },
      "a variable of the resource reads its result",
    ],
  ])("refuses the entries %j", async (keys, message) => {
    const text = await planText({ "tasks/main.yml": `${REMOTE}  register: told\n` }, keys);
    expect(text).toContain(message);
    expect(text).not.toMatch(/^exit 0/);
  });

  it("warns if the place in an entry is that of a task with a name, as after an update of the role", async () => {
    const keys = { skip: ["legacy/tasks/main.yml:1"] };
    const tell = `${REMOTE.replace("Tell", "Tell {{ host }}")}  when: clustered\n`;
    expect(await planText({ "tasks/main.yml": tell }, keys)).not.toContain("is the task");
    expect(await planText({ "tasks/main.yml": COPY + tell }, keys)).toMatch(
      /^exit 0.*the entry "legacy\/tasks\/main.yml:1" of skip is the task "Write the site"/,
    );
  });

  it("says why no entry resolves an obstacle", async () => {
    const text = await planText({ "tasks/main.yml": `${REMOTE}  register: told\n- debug: var=told\n` });
    expect(text).toContain('cannot be skipped, because "debug" (legacy/tasks/main.yml:5) reads its result told');
  });

  it("asks for nothing that only a skipped task needs", async () => {
    const tasks = `- name: A\n  command: "{{ lookup('pipe', groups.db) }}"\n  check_mode: false\n- name: B\n  include_role: name=gone\n`;
    expect(await planText({ "tasks/main.yml": tasks }, { skip: ["A", "B"] })).toMatch(/^exit 0/);
  });

  it("only warns of a task for another machine that has a condition", async () => {
    const text = await planText({ "tasks/main.yml": `${REMOTE}  when: clustered\n` });
    expect(text).toMatch(/^exit 0.*"Tell" \(legacy\/tasks\/main.yml:1\).*a node on which its condition holds stops/);
  });

  it.each([
    "true",
    "test -e /a || true",
    "touch /a && test -e /a",
    "{{ check }}",
    { run: "echo $A", env: { A: "{{ token }}" } },
  ])("refuses the verify %j, which cannot fail or changes the node", async (command) => {
    const keys = { verify: { "legacy/tasks/main.yml:1": command } };
    const text = await planText({ "tasks/main.yml": UNGUARDED }, keys, { vars: { check: "exit 0", token: "a" } });
    expect(text).toContain("this cannot be a check");
  });

  it("refuses the placeholder that the import offers as a verify", async () => {
    const text = await planText({ "tasks/main.yml": UNGUARDED }, { verify: { Migrate: "COMMAND" } });
    expect(text).toContain("still has the placeholder COMMAND");
  });

  it("takes a secret for verify only through env, and shows it by its name", async () => {
    const planOf = async (command) => {
      const vars = { token: { secret_ref: "env:TOKEN" } };
      const all = files(1, { "tasks/main.yml": UNGUARDED }, { verify: { Migrate: command } }, { vars });
      return flat(await new FleetDesk(NAMES, withFleetKeys(all, { secrets: { env: ["TOKEN"] } })).plan());
    };
    expect(await planOf("grep -q {{ token }} /a")).toMatch(/secret.*used in verify/);
    expect(await planOf({ run: "grep -q {{ token }} /a" })).toMatch(/secret.*used in verify/);
    expect(await planOf({ run: 'grep -q "$A" /a', env: { A: "{{ token }}" } })).toContain(
      "export A='<secret env:TOKEN>'",
    );
  });

  it("needs consent for a lookup that arrives in a variable", async () => {
    const vars = { a: "{% raw %}{{ lookup('pipe', 'id') }}{% endraw %}" };
    expect(await planText({ "tasks/main.yml": COPY }, { vars })).toContain('add "pipe" to allow.lookups');
  });
});

describe("the plan of an Ansible role", () => {
  it("shows the diff of its files and variables, a command, and that nothing is rolled back", async () => {
    const keys = { inherit_vars: ["port", "absent"] };
    const desk = new FleetDesk(NAMES, files(1, { "tasks/main.yml": COPY }, keys, { vars: { port: 80 } }));
    await desk.reconcile();
    desk.merge(files(2, { "tasks/main.yml": COPY.replace("one", "'{{ two }}'") }, keys, { vars: { port: 81 } }));
    const [unit] = (await desk.plan()).document.units;
    const [item, ...others] = unit.groups[0].items;
    expect(others).toEqual([]);
    expect(item.content.diff.split("\n").filter((line) => /^\+[^+]/.test(line))).toEqual([
      '+settings|     "port": 81',
      "+legacy/tasks/main.yml|   copy: { dest: /srv/site, content: '{{ two }}' }",
    ]);
    expect(item.runs.map(({ step }) => step)).toEqual(["apply", "verify"]);
    expect(item.detail).toContain("including changes of access, are not listed");
    expect(unit).toMatchObject({ provable: true, rollback: { automatic: false } });
  });

  it("says that an observed role has not run, and guesses neither a manual change nor a duration", async () => {
    const resources = [
      { type: "package", name: "htop" },
      { type: "ansible_role", source: "legacy" },
    ];
    const version = (number, mode) =>
      files(number, { "tasks/main.yml": COPY }, {}, { resources, mode, health: ["test -e /srv/site"] });
    const desk = new FleetDesk(NAMES, version(1, "observe"));
    await desk.reconcile();
    await desk.audit();
    desk.earlier = desk.files;
    desk.merge(version(2, "enforce"));
    const text = flat(await desk.plan());
    expect(text).toMatch(/create install package:htop .* has-not-run/);
    expect(text).not.toMatch(/manual change|changed on the node/);
    expect(text).toContain("duration unknown");
  });

  it("names the task that check mode will skip", async () => {
    expect(await planText({ "tasks/main.yml": UNGUARDED })).toMatch(/probably be only claimed.*"Migrate".*add creates/);
  });

  it("names each unchecked task, and shows each verify as a command of root", async () => {
    const tasks = ["A", "B", "C", "D"].map((name) => UNGUARDED.replace("Migrate", name)).join("");
    const verify = { B: "test -e /srv/{{ 'b' }}", D: "{{ None }}" };
    const plan = await new FleetDesk(NAMES, files(1, { "tasks/main.yml": tasks }, { verify })).plan();
    expect(flat(plan)).toMatch(/only claimed.*"A" \(legacy\/tasks\/main.yml:1\), "C" \(.*:5\), "D" \(.*:7\);/);
    expect(flat(plan)).toContain("test -e /srv/b");
    const [{ runs }] = plan.document.units[0].groups[0].items;
    expect(runs).toContainEqual({ step: "verify", text: "test -e /srv/b", as: "root" });
  });

  it("is not certain of a drain if only a verify is new, because that may already pass", async () => {
    const drain = { out: "lb out", in: "lb in" };
    const version = (number, keys) => files(number, { "tasks/main.yml": UNGUARDED }, keys, { drain });
    const desk = new FleetDesk(NAMES, version(1, {}));
    await desk.reconcile();
    await desk.signal("approve-canary", "role:web");
    await desk.reconcile();
    await desk.audit();
    desk.merge(version(2, { verify: { Migrate: "test -e /srv/b" } }));
    const { document } = await desk.plan();
    expect(document.units[0].groups[0].items.flatMap(({ reasons }) => reasons)).toContain("verify-fails");
    const drains = document.statements.filter(({ kind }) => kind === "drains");
    expect([...new Set(drains.map(({ certainty }) => certainty))]).toEqual(["possible"]);
  });

  it("predicts no claim for a command that only other systems include", async () => {
    const main = `${COPY}- include_tasks: rpm.yml\n  when: ansible_facts['os_family'] == 'RedHat'\n`;
    expect(await planText({ "tasks/main.yml": main, "tasks/rpm.yml": UNGUARDED })).not.toContain("claimed");
  });

  it("lists a trust change if a task names a file that grants access", async () => {
    const tasks = "- copy: { dest: /etc/sudoers.d/app, content: x }\n";
    const plan = await new FleetDesk(NAMES, files(1, { "tasks/main.yml": tasks })).plan();
    expect(JSON.stringify(plan.document.trust)).toContain("/etc/sudoers.d/app");
  });

  it("says once that a new version of the role may change such a file", async () => {
    const tasks = "- template: { src: app.j2, dest: /etc/sudoers.d/app }\n";
    const version = (number) => files(number, { "tasks/main.yml": tasks, "templates/app.j2": `# ${number}\n` });
    const desk = new FleetDesk(NAMES, version(1));
    await desk.reconcile();
    desk.merge(version(2));
    expect(flat(await desk.plan())).toContain(
      "/etc/sudoers.d/app: (named by the commands of ansible_role:legacy, which may change it), in a new version",
    );
  });
});

describe("the rollout of an Ansible role", () => {
  it("reaches every node without an approval if check mode verifies the role", async () => {
    const desk = new FleetDesk(NAMES, files(1, { "tasks/main.yml": COPY }));
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect(ranOn(desk)).toEqual(NAMES);
  });

  it("needs no approval with a verify, whose failure is drift that a run repairs", async () => {
    const keys = { verify: { Migrate: "test -e /srv/migrated" } };
    const desk = new FleetDesk(NAMES, files(1, { "tasks/main.yml": UNGUARDED }, keys));
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
    expect((await desk.board()).document.units).toMatchObject([{ applied: NAMES, grades: { transition: 3 } }]);

    desk.nodes.get("n2").passing.clear();
    expect(flat(await desk.audit())).toContain('no longer passes its verification ("Migrate") on n2');
    const next = desk.clone();
    next.merge(files(2, { "tasks/main.yml": UNGUARDED }, keys, { health: ["test -e /srv/site"] }));
    const items = (await next.plan()).document.units.flatMap(({ groups }) => groups.flatMap(({ items }) => items));
    expect(items.filter(({ type }) => type === "ansible_role")).toMatchObject([
      { basis: "audit", reasons: ["verify-fails", '"Migrate"'] },
    ]);
    expect(await desk.apply()).toMatchObject({ exit: 0 });
    expect(await desk.audit()).toMatchObject({ exit: 0 });
  });

  it("rolls the whole change back if the trial reaches a stop, and leaves no restart pending", async () => {
    const resources = [
      { type: "file", path: "/etc/first", content: "x" },
      { type: "ansible_role", source: "legacy", restarts: ["ssh.service"] },
      { type: "systemd_unit", name: "ssh.service", state: "started" },
    ];
    const desk = new FleetDesk(NAMES, files(1, { "tasks/main.yml": `${REMOTE}  when: a\n` }, {}, { resources }));
    const node = desk.nodes.get("n1");
    node.commands.set("/var/lib/rollcall/ansible/web+legacy/trial", { exitCode: 1, output: "needs-other-machine" });
    expect(flat(await desk.reconcile())).toMatch(/was rolled back: .*needs-other-machine/);
    expect([node.files.get("/etc/first"), ranOn(desk), node.pending.size]).toEqual([undefined, [], 0]);
  });

  it("waits for approve-canary after a claimed canary, and again when a variable changes", async () => {
    const version = (generation, port) =>
      withFleetKeys(files(1, { "tasks/main.yml": UNGUARDED }, { inherit_vars: ["port"] }), {
        generation,
        vars: { port },
      });
    const desk = new FleetDesk(NAMES, version(1, 8001));
    for (const port of [8001, 8002]) {
      if (port === 8002) desk.merge(version(2, port));
      await desk.reconcile();
      const run = await desk.reconcile();
      expect(ranOn(desk, String(port))).toHaveLength(1);
      expect(flat(run)).toMatch(/is only claimed, because of .*"Migrate".*approve-canary role:web/);
      expect(await desk.signal("approve-canary", "role:web")).toMatchObject({ exit: 0 });
      await desk.reconcile();
      expect(ranOn(desk, String(port))).toEqual(NAMES);
      expect((await desk.board()).document.units).toMatchObject([{ applied: [], claimed: NAMES }]);
    }
  });

  it("keeps a later stage waiting behind a claimed one until it is promoted with a reason", async () => {
    const stages = [{ name: "staging", match: ["n1"] }, { name: "production" }];
    const desk = new FleetDesk(NAMES, withFleetKeys(files(1, { "tasks/main.yml": UNGUARDED }), { stages }));
    expect(flat(await desk.reconcile())).toContain("n1 (only claimed)");
    expect(ranOn(desk)).toEqual(["n1"]);
    expect(await desk.signal("promote", "role:web", { reason: "checked by hand" })).toMatchObject({ exit: 0 });
    await desk.reconcile();
    expect(ranOn(desk)).toHaveLength(2);
  });

  it.each([
    ["above", "is rolled back", undefined],
    ["below", "stays", expect.anything()],
  ])("if a resource %s the Ansible role fails, the rest of the change %s", async (place, _result, expected) => {
    const [first, role] = [
      { type: "file", path: "/etc/first", content: "x" },
      { type: "ansible_role", source: "legacy" },
    ];
    const failing = { type: "file", path: "/etc/failing", content: "x", owner: "nosuch" };
    const resources = place === "above" ? [first, failing, role] : [first, role, failing];
    const desk = new FleetDesk(NAMES, files(1, { "tasks/main.yml": COPY }, {}, { resources }));
    expect(await desk.reconcile()).toMatchObject({ exit: 1 });
    expect(desk.nodes.get("n1").files.get("/etc/first")).toEqual(expected);
  });

  it("drains the node for a change", async () => {
    const drain = { out: "lb out", in: "lb in" };
    const desk = new FleetDesk(NAMES, files(1, { "tasks/main.yml": COPY }, {}, { drain }));
    await desk.reconcile();
    desk.merge(files(2, { "tasks/main.yml": COPY.replace("one", "two") }, {}, { drain }));
    const [unit] = (await desk.plan()).document.units;
    expect(unit.groups[0].items.flatMap(({ runs }) => runs.map(({ step }) => step))).toEqual(
      expect.arrayContaining(["drain out", "apply", "drain in"]),
    );
  });

  it("applies a role that requires a claimed one", async () => {
    const after = {
      role: "after",
      version: "1",
      description: "Test.",
      requires: ["web"],
      resources: [{ type: "file", path: "/etc/after", content: "x" }],
    };
    const node = { name: "n1", class: "server", address: "n1.example.org", roles: ["web", "after"] };
    const desk = new FleetDesk(NAMES, {
      ...files(1, { "tasks/main.yml": UNGUARDED }, {}, { risk: "safe" }),
      "host-roles/after.yaml": JSON.stringify(after),
      "roster/nodes/n1.yaml": JSON.stringify(node),
    });
    await desk.reconcile();
    expect(desk.nodes.get("n1").files.get("/etc/after")).toBeDefined();
  });
});

it("a plan predicts that a role which always ends its play is claimed, unless that ending has a verify", async () => {
  const tasks = { "tasks/main.yml": `- { name: Stop, meta: end_host }\n${COPY}` };
  expect(await planText(tasks)).toMatch(/the play ends.*"Stop"/);
  expect(await planText(tasks, { verify: { Stop: "test -e /srv/site" } })).not.toContain("the play ends");
});
