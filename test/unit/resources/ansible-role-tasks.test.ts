import { describe, expect, it } from "vitest";
import { contentText, textContent } from "../../../src/model/text-content.ts";
import { roleTasks } from "../../../src/resources/ansible-role/analyze-role.ts";
import { reviewTasks } from "../../../src/resources/ansible-role/review-tasks.ts";

function filesOf(role) {
  const files = typeof role === "string" ? { "tasks/main.yml": role } : role;
  return Object.entries(files).map(([name, text]) => ({
    name: name.startsWith("db/") ? name : `app/${name}`,
    content: textContent(text),
  }));
}

const review = (role, entries) => reviewTasks(filesOf(role), entries);
const places = (findings) =>
  findings.map(({ file, line, entry }) => `${file}:${line} ${entry === null ? "-" : `${entry.key}: ${entry.task}`}`);
const refusals = (role, entries) => review(role, entries).refusedEntries.map(({ message }) => message);

const REMOTE = "- name: Tell\n  ping:\n  delegate_to: db1\n";
const LOCAL = "- name: Fetch\n  get_url: { url: a, dest: b }\n  delegate_to: localhost\n";

describe("the obstacles of an Ansible role", () => {
  const role = {
    "tasks/main.yml": `${REMOTE}${LOCAL}- reboot:\n- name: Ask\n  command: id\n  run_once: true\n  register: asked\n- debug: var=asked\n`,
    "vars/main.yml": "a: 1\nb: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  00\n",
    "meta/main.yml": "dependencies:\n  - role: db\n    delegate_to: db1\n",
  };

  it("are listed at once, each with its place and entry", () => {
    expect(places(review(role).obstacles)).toEqual([
      "app/tasks/main.yml:1 skip: Tell",
      "app/tasks/main.yml:4 allow.on_node: Fetch",
      "app/tasks/main.yml:7 skip: app/tasks/main.yml:7",
      "app/tasks/main.yml:8 -",
      "app/vars/main.yml:3 -",
      "app/meta/main.yml:3 -",
    ]);
  });

  it("are resolved by those entries", () => {
    const { obstacles, refusedEntries } = review(role, {
      skip: ["Tell", "app/tasks/main.yml:7"],
      allow: { on_node: ["Fetch"] },
    });
    expect(refusedEntries).toEqual([]);
    expect(obstacles.map(({ entry }) => entry)).toEqual([null, null, null]);
  });

  it.each([
    ["a repeated name", `${REMOTE}${REMOTE}`],
    ["a name with Jinja", REMOTE.replace("Tell", "Tell {{ host }}")],
  ])("get an entry with the place for %s", (_, tasks) => {
    expect(review(tasks).obstacles[0].entry).toEqual({ key: "skip", task: "app/tasks/main.yml:1" });
  });

  it("can all be skipped if only they read each other's results", () => {
    const tasks = `${REMOTE}  register: told\n- name: Again\n  debug: var=told\n  run_once: true\n`;
    expect(review(tasks).obstacles.map(({ entry }) => entry.task)).toEqual(["Tell", "Again"]);
  });

  it("exclude what only a skipped task includes or notifies", () => {
    const files = {
      "tasks/main.yml": "- name: More\n  include_tasks: more.yml\n- name: Edit\n  ping:\n  notify: Tell\n",
      "tasks/more.yml": LOCAL,
      "handlers/main.yml": REMOTE,
    };
    expect(review(files).obstacles).toHaveLength(2);
    expect(review(files, { skip: ["More", "Edit"] })).toMatchObject({ obstacles: [], stops: [], refusedEntries: [] });
  });
});

describe("a task for another machine", () => {
  const PROBE = "- command: id\n  register: probe\n";
  const including = (include, before = "") => ({ "tasks/main.yml": before + include, "tasks/more.yml": REMOTE });

  it.each([
    ["its own condition", `${REMOTE}  when: primary != ""\n`],
    ["the condition of a block", "- when: clustered\n  block:\n    - ping:\n      run_once: true\n      when: true\n"],
    ["the condition of an include", including("- include_tasks: more.yml\n  when: clustered\n")],
    ["the condition of an import", including("- import_tasks: { file: ./more.yml }\n  when: clustered\n")],
    ["a computed include", including("- include_tasks: '{{ kind }}.yml'\n")],
    ["an attribute with the name of a result", `${PROBE}${REMOTE}  when: settings.probe == 'probe'\n`],
    [
      "the condition of a dependency",
      { "meta/main.yml": "dependencies: [{ role: db, when: clustered }]\n", "db/tasks/main.yml": REMOTE },
    ],
    [
      "the condition of an included role",
      { "tasks/main.yml": "- include_role: name=db tasks_from=join\n  when: a\n", "db/tasks/join.yml": REMOTE },
    ],
  ])("is a stop under %s", (_, role) => {
    const { obstacles, stops, copy } = review(role);
    expect(obstacles).toEqual([]);
    expect(stops).toHaveLength(1);
    expect(reviewTasks(copy)).toMatchObject({ obstacles: [], stops: [] });
  });

  it.each([
    ["another host$", `${REMOTE}  when: true\n`],
    ["another host$", including("- include_tasks: more.yml\n  when: a\n- import_tasks: ../tasks/more.yml\n")],
    ["another host$", { "meta/main.yml": "dependencies: [db]\n", "db/tasks/main.yml": REMOTE }],
    ["is a handler", { "tasks/main.yml": "- ping:\n  notify: Tell\n", "handlers/main.yml": `${REMOTE}  when: a\n` }],
    [
      "is a handler",
      {
        ...including("- ping:\n  notify: More\n"),
        "handlers/main.yml": "- name: More\n  include_tasks: more.yml\n  when: a\n",
      },
    ],
    ["part of a rescue", "- block: [ping: ]\n  rescue:\n    - reboot:\n      when: a\n"],
    ["depends on a result", `${PROBE}${REMOTE}  when: [clustered, probe.rc == 0]\n`],
    ["depends on a result", `${PROBE}${REMOTE}  when: item\n  loop: '{{ probe.stdout_lines }}'\n`],
    ["depends on a result", `${PROBE}- set_fact: { found: '{{ probe.rc }}' }\n${REMOTE}  when: found\n`],
    ["depends on a result", `${PROBE}- set_fact: found=1\n  when: probe.rc\n${REMOTE}  when: found is defined\n`],
    [
      "depends on a result",
      { "tasks/main.yml": `${PROBE}${REMOTE}  when: b\n`, "vars/main.yml": "b: '{{ a }}'\na: '{{ probe.rc }}'\n" },
    ],
    ["depends on a result", including("- include_tasks: more.yml\n  when: probe is changed\n", PROBE)],
    ["depends on a result", `${REMOTE}  when: not ansible_check_mode\n`],
    ["YAML anchor", "- ping: &same { data: a }\n  run_once: true\n  when: a\n- ping: *same\n"],
  ])("stays an obstacle, with /%s/, in %j", (reason, role) => {
    expect(review(role)).toMatchObject({ stops: [], obstacles: [{ reason: expect.stringMatching(reason) }] });
  });

  it("is not mentioned in a file that nothing includes, and is a stop there too", () => {
    const { obstacles, stops, copy } = review(including("- ping:\n"));
    expect([obstacles, stops]).toEqual([[], []]);
    expect(contentText(copy[1].content)).not.toContain("db1");
  });
});

describe("an entry", () => {
  it.each([
    [{ skip: ["Told"] }, REMOTE, "matches no task"],
    [{ skip: ["app/tasks/main.yml:2"] }, REMOTE, "matches no task"],
    [{ skip: [" "] }, "- ping:\n", "matches no task"],
    [{ verify: { Group: "x" } }, "- name: Group\n  block: [ping: ]\n", "matches no task"],
    [{ allow: { on_node: ["Fetch"] } }, LOCAL + LOCAL, "matches 2 tasks"],
    [{ verify: { "app/tasks/main.yml:1": "x" } }, "[{ command: a }, { command: b }]", "matches 2 tasks"],
    [{ skip: ["Fetch"], allow: { on_node: ["Fetch"] } }, LOCAL, "both skip and allow.on_node"],
    [{ skip: ["Tell"], verify: { "app/tasks/main.yml:1": "x" } }, REMOTE, "both skip and verify"],
    [{ allow: { on_node: ["Tell"] } }, REMOTE, "another machine than localhost"],
    [{ allow: { on_node: ["Tell"] } }, REMOTE.replace("db1", "'{{ localhost }}'"), "another machine than localhost"],
    [{ allow: { on_node: ["Fetch"] } }, `${LOCAL}  connection: ssh\n`, "another machine than localhost"],
    [{ allow: { on_node: ["Plain"] } }, "- name: Plain\n  ping:\n", "not delegated to localhost"],
    [{ allow: { on_node: ["Fetch"] } }, `${LOCAL}  run_once: true\n`, "uses run_once"],
    ...["fetch", "ansible.posix.synchronize", "add_host", "reboot"].map((module) => [
      { allow: { on_node: ["Fetch"] } },
      LOCAL.replace("get_url", module),
      `uses ${module.split(".").at(-1)}`,
    ]),
    [{ skip: ["Tell"] }, "- &task\n  name: Tell\n  ping:\n- { <<: *task, name: Other }\n", "YAML anchor"],
  ])("%j is refused for %j", (entries, role, message) => {
    expect(refusals(role, entries)).toEqual([expect.stringContaining(message)]);
  });

  it.each(["delegate_to: 127.0.0.1", "connection: local", "local_action: command id"])("on_node accepts %s", (line) => {
    const tasks = `- name: Here\n  ${line}\n${line.startsWith("local") ? "" : "  ping:\n"}`;
    expect(review(tasks, { allow: { on_node: ["Here"] } })).toMatchObject({ obstacles: [], refusedEntries: [] });
  });

  const REGISTERS = `${REMOTE}  register: result\n`;
  const REUSES = "- apt: name=a\n  register: result\n  until: result is success\n";

  it.each([
    [true, `${REGISTERS}- ping:\n  when: result is changed\n`],
    [true, `${REGISTERS}- when: result.rc\n  block: [{ ping: , when: a }]\n`],
    [true, `${REGISTERS}- command: echo {{ hostvars.n1['result'] }}\n`],
    [true, `${REGISTERS}- command: echo {{ result.stdout }}\n  register: result\n`],
    [true, { "tasks/main.yml": REGISTERS, "templates/a.j2": "{{ result.stdout }}" }],
    [true, { "tasks/main.yml": REGISTERS, "defaults/main.yml": "a: '{{ result.stdout }}'" }],
    [true, { "tasks/main.yml": REGISTERS, "handlers/main.yml": "- debug: var=result\n" }],
    [
      true,
      {
        "tasks/main.yml": "- name: Tell\n  import_tasks: more.yml\n- debug: var=result\n",
        "tasks/more.yml": "- ping:\n  register: result\n",
      },
    ],
    [false, `${REGISTERS}  until: result is success\n`],
    [false, `${REGISTERS}${REUSES}- debug: var=result\n`],
    [false, `${REUSES}- debug: var=result\n${REGISTERS}`],
    [true, '- { name: Tell, set_fact: { result: abc }, run_once: true }\n- debug: { msg: "{{ result }}" }\n'],
    [false, '- { name: Tell, set_fact: { other: abc }, run_once: true }\n- debug: { msg: "{{ result }}" }\n'],
    [false, { "tasks/main.yml": REGISTERS, "tasks/more.yml": REUSES, "templates/a.j2": "result {{ a.result }}" }],
  ])("skip is refused (%s) for the result in %j", (isRefused, role) => {
    const expected = isRefused ? [expect.stringContaining("reads its result result")] : [];
    expect(refusals(role, { skip: ["Tell"] })).toEqual(expected);
  });
});

describe("the copy that a node runs", () => {
  it.each([
    `# Größe 𝄞\n${REMOTE}\n# Next\n- ping:\n`,
    "- name: Tell\n  shell: |\n    a\n\n    b\n- ping:\n",
    "- name: Tell\r\n  ping: # why\r\n  # more\r\n- ping:\r\n",
    "\uFEFF---\n-\n    name: Tell\n    ping:\n...\n",
    "- block:\n  - name: Tell\n    ping:\n  always:\n  - ping:\n  when: a\n",
    "- block: [{ name: Tell,\n    ping: },\n    { ping: }]\n- ping:",
    "- ping:\n- name: Tell\n  ping:",
  ])("keeps every task of %j on its line", (text) => {
    const lines = (files) => roleTasks(files).map(({ line, name }) => [line, name]);
    const { copy, refusedEntries } = review(text, { skip: ["Tell"] });
    expect(refusedEntries).toEqual([]);
    expect(lines(copy)).toEqual(lines(filesOf(text)));
    expect(roleTasks(copy).find(({ name }) => name === "Tell").keywords.when).toBe(false);
  });

  it("gives a stop the condition, the loop and the variables of its task, as Ansible reads them", () => {
    const deciding = "  when: n\n  loop: [y, yes, 0644]\n  loop_control: { loop_var: n }\n  vars: { a: '{{ b }}' }\n";
    const [stop] = JSON.parse(`[${contentText(review(REMOTE + deciding).copy[0].content).slice(2)}]`);
    expect(stop).toMatchObject({
      when: "n",
      loop: ["y", true, 420],
      loop_control: { loop_var: "n" },
      vars: { a: "{{ b }}" },
      delegate_to: null,
    });
  });

  it("is the role itself if nothing is replaced", () => {
    const files = filesOf(LOCAL);
    expect(reviewTasks(files, { allow: { on_node: ["Fetch"] } }).copy).toBe(files);
  });
});

describe("the unchecked tasks", () => {
  const role = {
    "tasks/main.yml": `- name: Index
  command: index
- name: Restart
  service: name=app state=restarted
  when: managed
- name: Read
  command: id
  check_mode: false
- name: Guarded
  command: make creates=/a
- import_tasks: late.yml
  when: not ansible_check_mode
- name: Later
  include_tasks: later.yml
  when: not ansible_check_mode
`,
    "tasks/late.yml": "- name: Late\n  ping:\n",
    "tasks/later.yml": "- command: a\n",
    "tasks/unused.yml": "- command: a\n",
  };

  it("are listed with the entry that covers each", () => {
    const { unchecked } = review(role);
    expect(unchecked.map(({ name, kind, entry, isConditional }) => [name, kind, entry?.key, isConditional])).toEqual([
      ["Index", "skipped", "verify", false],
      ["Restart", "changed", "verify", true],
      ["Read", "changed", undefined, false],
      ["Later", "excluded", "verify", true],
      ["Late", "excluded", "verify", true],
    ]);
  });

  it("leave out those with a verify or a skip, unless verify cannot cover them", () => {
    const entries = { verify: { Index: "a", Read: "b", Late: "c", Later: "d" }, skip: ["Restart"] };
    expect(review(role, entries).unchecked.map(({ name }) => name)).toEqual(["Read"]);
  });
});

describe("a task that the result of a verified task decides about", () => {
  const ASK = "- name: Ask\n  command: app --version\n  register: asked\n";
  const WRITE = "- name: Write\n  copy: { dest: /a, content: a }\n";
  const open = (role, more) => review(role, { verify: { Ask: "a", ...more } }).unchecked.map(({ name }) => name);

  it.each([
    `${ASK}${WRITE}  when: asked.stdout == "2"\n`,
    `${ASK}${WRITE}  loop: "{{ asked.stdout_lines }}"\n`,
    `${ASK}- set_fact: { version: "{{ asked.stdout }}" }\n${WRITE}  when: version == "2"\n`,
    `${ASK}- name: Write\n  command: upgrade\n  when: asked.rc != 0\n`,
    `${ASK}- name: Write\n  meta: end_host\n  when: asked.rc == 0\n`,
    { "tasks/main.yml": `${ASK}- import_tasks: more.yml\n  when: asked is changed\n`, "tasks/more.yml": WRITE },
    {
      "tasks/main.yml": `${ASK}- name: Write\n  include_tasks: more.yml\n  when: asked.rc\n`,
      "tasks/more.yml": "- ping:\n",
    },
  ])("needs a verify of its own in %j", (role) => {
    expect(open(role)).toEqual(["Write"]);
    expect(open(role, { Write: "b" })).toEqual([]);
  });

  it.each([
    `${ASK}- fail:\n  when: asked.rc != 0\n`,
    `${ASK}- stat: path=/a\n  register: asked\n${WRITE}  when: asked.stat.exists\n`,
    `- name: Ask\n  service: name=a state=restarted\n  register: asked\n${WRITE}  when: asked is changed\n`,
  ])("needs none in %j", (role) => {
    expect(open(role)).toEqual([]);
  });
});
