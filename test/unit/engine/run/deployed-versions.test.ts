import { describe, expect, it } from "vitest";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { installed, runs, upgradeFiles } from "../../../support/units/upgrade-files.ts";
import { upgradeFromEarlierRelease } from "../../../support/workspace/earlier-release.ts";
import { file, Staged } from "./staged-fleet.ts";

const key = (letter) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${letter.repeat(43)} ${letter}`;
const files = (a, more = []) => [file("/etc/a", a), file("/etc/b", "b"), ...more];
const listed = (findings) => findings.map(({ node, item }) => `${node} ${item.resource.id}`);

async function waiting(fleet = {}) {
  const staged = new Staged(fleet);
  await staged.release(staged.role(files("one")));
  await staged.stage(staged.role(files("two")));
  return staged;
}

describe("while a change of a role waits for approval", () => {
  it("an audit of unchanged nodes lists only the waiting change", async () => {
    const { exit, document } = await (await waiting()).desk.audit();
    expect([exit, document.corrective, listed(document.intentional)]).toEqual([
      0,
      [],
      ["p1 file:/etc/a", "p2 file:/etc/a"],
    ]);
  });

  it("healing leaves an edit that the waiting version keeps, and repairs the rest", async () => {
    const staged = await waiting();
    staged.edit("p1", "/etc/a", "two");
    staged.edit("p1", "/etc/b");
    await staged.desk.audit();
    await staged.reconcileAsPlanned();
    expect([staged.text("p1", "/etc/a"), staged.text("p1", "/etc/b")]).toEqual(["two", "b"]);
    await staged.desk.apply({ nodes: ["p1"] });
    expect(staged.text("p1", "/etc/a")).toBe("one");
  });

  it("a dry run lists the repair of a file that the waiting version drops, and not the waiting writes", async () => {
    const staged = new Staged();
    await staged.release(staged.role(files("one")));
    await staged.stage(staged.role([file("/etc/a", "two")]));
    staged.edit("p1", "/etc/b");
    const { exit, document } = await staged.desk.apply({ nodes: ["p1"], dryRun: true, diff: true });
    expect([exit, document.reports[0].items.map(({ resource }) => resource.id)]).toEqual([1, ["file:/etc/b"]]);
    expect(document).toMatchObject({
      held: [{ unit: "role:web" }],
      diffs: [{ diff: expect.stringContaining("by hand") }],
    });
    expect(staged.text("p1", "/etc/b")).toBe("by hand");
  });

  it("apply renews the stored board and metrics", async () => {
    const staged = await waiting();
    staged.edit("p1", "/etc/b");
    await staged.desk.audit();
    const stored = () => staged.desk.refs.observed.files.get("board.md");
    expect(stored()).toContain("differs from");
    await staged.desk.apply({ nodes: ["p1"] });
    expect(stored()).not.toContain("differs from");
  });

  it("apply names the copy of an edit once when it repairs the node", async () => {
    const staged = await waiting();
    staged.edit("p1", "/etc/b");
    const { text } = await staged.desk.apply({ nodes: ["p1"] });
    expect(flat(text).match(/before overwriting/g)).toHaveLength(1);
  });

  it("the board suggests the approval before the repair of a node", async () => {
    const staged = await waiting({ drift: {} });
    staged.edit("p1", "/etc/b");
    await staged.desk.audit();
    expect(flat((await staged.desk.board()).text)).toContain("rollcall rollout promote role:web, or rollcall apply p1");
  });

  it.each(["true", "false"])("an edit that the change adopts is left alone with heal: %s", async (heal) => {
    const staged = new Staged({ drift: { heal } });
    await staged.release(staged.role(files("one")));
    staged.edit("p1", "/etc/a", "kept");
    await staged.desk.audit();
    const { text } = await staged.stage(staged.role(files("kept")));
    expect([staged.text("p1", "/etc/a"), staged.text("p2", "/etc/a")]).toEqual(["kept", "one"]);
    expect(text).not.toContain("rollcall apply");
  });

  it("drift is found, planned and repaired with the released content, and the approval is still needed", async () => {
    const staged = await waiting();
    for (const path of ["/etc/a", "/etc/b"]) staged.edit("p1", path);
    const { exit, document } = await staged.desk.audit();
    expect([exit, listed(document.corrective), listed(document.intentional)]).toEqual([
      1,
      ["p1 file:/etc/a", "p1 file:/etc/b"],
      ["p1 file:/etc/a", "p2 file:/etc/a"],
    ]);
    expect(flat((await staged.desk.board()).text)).toContain("p1 differs from version 1 of role:web");
    const { plan, run } = await staged.reconcileAsPlanned();
    expect(flat(plan.text)).toMatch(
      /version 1 of role:web \(commit \w+\) is applied on p1: file:\/etc\/a, file:\/etc\/b/,
    );
    expect([run.exit, staged.text("p1", "/etc/a"), staged.text("p1", "/etc/b")]).toEqual([0, "one", "b"]);
    expect([(await staged.desk.audit()).exit, run.next]).toEqual([0, ["rollcall rollout promote role:web"]]);
    await staged.desk.signal("promote", "role:web");
    await staged.desk.reconcile();
    expect(staged.text("p1", "/etc/a")).toBe("two");
  });

  it("without drift.heal only apply repairs a node, and it needs no audit first", async () => {
    const staged = await waiting({ drift: {} });
    for (const node of ["p1", "p2"]) staged.edit(node, "/etc/b");
    expect((await staged.desk.apply({ nodes: ["p2"] })).text).toContain("restored version 1 of role:web");
    expect((await staged.desk.audit()).next[0]).toBe("rollcall apply p1 (overwrites the edit)");
    await staged.desk.reconcile();
    expect([staged.text("p1", "/etc/b"), staged.text("p2", "/etc/b")]).toEqual(["by hand", "b"]);
  });

  it("after an upgrade of rollcall alone, drift is healed as usual", async () => {
    const staged = await waiting();
    await upgradeFromEarlierRelease(staged.desk, { sideFiles: {} });
    staged.edit("p1", "/etc/b");
    staged.install("p2");
    expect(await staged.desk.audit()).toMatchObject({ exit: 1 });
    await staged.desk.reconcile();
    expect([staged.text("p1", "/etc/b"), staged.text("p2", "/etc/b")]).toEqual(["b", "b"]);
  });

  it("a failed repair fails the run, and only apply tries it again", async () => {
    const staged = await waiting();
    staged.edit("p1", "/etc/b");
    await staged.desk.audit();
    staged.desk.nodes.get("p1").readOnly.add("/etc");
    expect(await staged.desk.reconcile()).toMatchObject({ exit: 1, next: ["rollcall apply p1"] });
    staged.desk.nodes.get("p1").readOnly.clear();
    await staged.desk.reconcile();
    expect(staged.text("p1", "/etc/b")).toBe("by hand");
    await staged.desk.apply({ nodes: ["p1"] });
    expect([staged.text("p1", "/etc/a"), staged.text("p1", "/etc/b")]).toEqual(["one", "b"]);
  });

  it("a rebuilt node and a new node get the version that their stage runs", async () => {
    const staged = await waiting();
    staged.install("p2");
    expect(await staged.desk.audit()).toMatchObject({ exit: 1 });
    staged.install("p3");
    staged.merge(staged.nodeFiles({ roles: ["web"] }, ["p3"]));
    const { run } = await staged.reconcileAsPlanned();
    expect([run.exit, staged.text("p2", "/etc/a"), staged.text("p3", "/etc/a")]).toEqual([0, "one", "one"]);
    expect(await staged.desk.audit()).toMatchObject({ exit: 0 });
  });

  it("a commit that is no ancestor of main is never applied, and the audit says so", async () => {
    const staged = await waiting();
    staged.edit("p1", "/etc/b");
    staged.desk.foreign.add(staged.desk.commitBefore(1));
    expect((await staged.desk.audit()).text).toContain("cannot be read from main's history");
    expect((await staged.desk.apply({ nodes: ["p1"] })).text).toMatch(/not repaired: .* was rewritten/s);
    expect(staged.text("p1", "/etc/b")).toBe("by hand");
  });
});

it.each([
  ["Jinja", {}, "{{ text }} {{ node.name }}"],
  ["simple", {}, "{{ node.labels.text }} {{ node.name }}"],
])("a repair renders a %s template with the values that were released", async (_syntax, more, content) => {
  const staged = new Staged();
  const values = (text) => staged.nodeFiles({ roles: ["web"], vars: { text }, labels: { text } });
  await staged.release({ ...values("one"), ...staged.role([file("/etc/a", content, { template: "true" })], more) });
  await staged.stage(values("two"));
  staged.edit("p1", "/etc/a");
  staged.install("p2");
  await staged.desk.apply({ nodes: ["p1", "p2"] });
  expect(["s", "p1", "p2"].map((node) => staged.text(node, "/etc/a"))).toEqual(["two s", "one p1", "one p2"]);
});

it("drift is repaired behind a failed canary, also on that canary, and during a pause only by apply", async () => {
  const staged = new Staged({ stages: undefined });
  await staged.stage(staged.role(files("one")));
  expect(await staged.stage(staged.role(files("two", [file("/etc/c", "", { owner: "nosuch" })])))).toMatchObject({
    exit: 1,
  });
  for (const isPaused of [false, true]) {
    if (isPaused) await staged.desk.signal("pause", "role:web", { reason: "night" });
    for (const node of staged.desk.nodes.keys()) staged.edit(node, "/etc/b");
    expect((await staged.desk.audit()).document.corrective).toHaveLength(3);
    expect((await staged.reconcileAsPlanned()).run.exit).toBe(1);
    if (isPaused) {
      for (const node of staged.desk.nodes.keys()) expect(staged.text(node, "/etc/b")).toBe("by hand");
      await staged.desk.apply({});
    }
    for (const node of staged.desk.nodes.keys())
      expect([staged.text(node, "/etc/a"), staged.text(node, "/etc/b")]).toEqual(["one", "b"]);
  }
});

it("a version that only a canary got is not installed on the other nodes of its stage", async () => {
  const staged = new Staged({ stages: undefined });
  staged.desk.afterVisit = () => staged.desk.signal("pause", "role:web", { reason: "wait" });
  await staged.stage(staged.role(files("one")));
  await staged.stage(staged.role(files("two")));
  expect([...staged.desk.nodes.keys()].flatMap((node) => staged.text(node, "/etc/a") ?? [])).toEqual(["one"]);
});

describe("access that main has revoked", () => {
  const KEYS = "/home/deploy/.ssh/authorized_keys";
  const access = (keys, rule, users) => [
    { type: "user", name: "deploy", authorized_keys: keys.map(key) },
    ...users.map((name) => ({ type: "user", name })),
    { type: "directory", path: "/etc/sudoers.d" },
    file("/etc/sudoers.d/ops", rule, { mode: "0440" }),
    file("/etc/b", "b"),
  ];
  async function revoked() {
    const staged = new Staged();
    await staged.release(staged.role(access(["A", "B"], "alice ALL=(ALL) ALL\n", ["alice"])));
    await staged.stage(staged.role(access(["A", "C"], "bob ALL=(ALL) ALL\n", [])));
    return staged;
  }

  it("is not restored by a repair, although its drift is reported", async () => {
    const staged = await revoked();
    for (const path of ["/etc/sudoers.d/ops", "/etc/b"]) staged.edit("p1", path);
    expect(listed((await staged.desk.audit()).document.corrective)).toContain("p1 file:/etc/sudoers.d/ops");
    const { text } = await staged.desk.reconcile();
    expect(flat(text)).toContain("not restored, because the waiting change replaces it: file:/etc/sudoers.d/ops");
    expect([staged.text("p1", "/etc/sudoers.d/ops"), staged.text("p1", "/etc/b")]).toEqual(["by hand", "b"]);
  });

  it.each(["/etc/pam.d", "/etc/polkit-1", "/etc/ssh"])("is not restored by a repair of a file in %s", async (path) => {
    const staged = new Staged();
    const declared = (text) => staged.role([{ type: "directory", path }, file(`${path}/a`, text), file("/etc/b", "b")]);
    await staged.release(declared("old\n"));
    await staged.stage(declared("new\n"));
    for (const edited of [`${path}/a`, "/etc/b"]) staged.edit("p1", edited);
    await staged.desk.audit();
    await staged.desk.reconcile();
    expect([staged.text("p1", `${path}/a`), staged.text("p1", "/etc/b")]).toEqual(["by hand", "b"]);
  });

  it("is not given to a rebuilt node, which gets only the keys that both versions have", async () => {
    const staged = await revoked();
    const node = staged.install("p1");
    await staged.desk.apply({ nodes: ["p1"] });
    expect([node.users.has("alice"), staged.text("p1", "/etc/sudoers.d/ops")]).toEqual([false, null]);
    expect([staged.text("p1", KEYS), staged.text("p1", "/etc/b")]).toEqual([`${key("A")}\n`, "b"]);
  });
});

describe("a secret whose new value waits", () => {
  const secret = (reference) => ({ type: "env", path: "/etc/pw", vars: { PW: { secret_ref: reference } } });

  it.each([
    ["alone", null],
    ["together with a change of the role", "two"],
  ])("is not delivered by a repair if it is rotated %s", async (_how, text) => {
    const staged = new Staged();
    staged.desk.secrets = { "env:PW": "first-value" };
    await staged.release(staged.role(files("one", [secret("env:PW")])));
    staged.desk.secrets = { "env:PW": "second-value" };
    await staged.stage(text === null ? {} : staged.role(files(text, [secret("env:PW")])));
    staged.edit("p1", "/etc/b");
    const audit = await staged.desk.audit();
    if (text !== null) expect(audit.text).toContain("this run lacks the released value of env:PW");
    await staged.desk.reconcile();
    expect([staged.text("p1", "/etc/b"), staged.text("p1", "/etc/pw")]).toEqual([
      "b",
      expect.stringContaining("first-value"),
    ]);
    expect((await staged.desk.board()).document.units[0].applied).toEqual(["s"]);
  });

  it("is not restored from the age revision that main has replaced", async () => {
    const staged = new Staged();
    staged.desk.secrets = new Proxy({}, { get: (_values, reference) => `value of ${String(reference)}` });
    await staged.release({ ...staged.role([secret("age:pw")]), "roster/secrets/pw.age": AGE("first") });
    await staged.stage({ "roster/secrets/pw.age": AGE("second") });
    staged.install("p1");
    expect(flat((await staged.desk.apply({ nodes: ["p1"] })).text)).toContain("not restored");
    expect(staged.text("p1", "/etc/pw")).toBeNull();
  });

  it("keeps a rebuilt node from starting its service without the file, until the change is promoted", async () => {
    const staged = new Staged();
    staged.desk.secrets = new Proxy({}, { get: (_values, reference) => `value of ${String(reference)}` });
    const service = [
      file("/etc/systemd/system/app.service", "[Service]\nExecStart=/bin/app\n"),
      { type: "systemd_unit", name: "app.service", state: "started" },
    ];
    const role = staged.role([secret("age:pw"), ...service], { drain: { out: "take out", in: "put back" } });
    await staged.release({ ...role, "roster/secrets/pw.age": AGE("first") });
    await staged.stage({ "roster/secrets/pw.age": AGE("second") });
    const rebuilt = staged.install("p1");
    await staged.desk.audit();
    for (const _run of [1, 2]) {
      const { plan, run } = await staged.reconcileAsPlanned();
      expect(flat(plan.text)).toContain("p1 gets nothing of role:web, because its services need the earlier /etc/pw");
      expect([run.exit, staged.desk.sent]).toEqual([1, []]);
      expect(flat(run.text)).toContain("main has replaced what /etc/pw held");
    }
    await staged.desk.signal("promote", "role:web");
    expect(await staged.desk.reconcile()).toMatchObject({ exit: 0 });
    expect(rebuilt.runtime.get("app.service").activeState).toBe("active");
  });

  it("does not turn a warning about its resource into drift", async () => {
    const staged = new Staged();
    staged.desk.secrets = new Proxy({}, { get: (_values, reference) => `value of ${String(reference)}` });
    const line = { type: "line", path: "/etc/pw", match: "^pw=", line: "pw={{ pw }}", create: true };
    const role = staged.role([line], { vars: { pw: { secret_ref: "age:pw" } } });
    await staged.release({ ...role, "roster/secrets/pw.age": AGE("first") });
    await staged.stage({ "roster/secrets/pw.age": AGE("second") });
    // The edit keeps the content and makes the file readable by others, which is only a warning.
    staged.edit("p1", "/etc/pw", staged.text("p1", "/etc/pw"));
    const { exit, document } = await staged.desk.audit();
    expect([exit, listed(document.corrective)]).toEqual([0, []]);
  });
});

const AGE = (text) => `age-encryption.org/v1\n-> X25519 ${text}\n`;

it("a waiting agent is repaired, and installed on a new node, with the declaration that was released", async () => {
  const PATH = "/etc/rollcall/agents/bot.env.generated";
  const agent = (SAYS) => ({ agents: [{ name: "bot", launch: { command: "sleep 9" }, env: { SAYS } }] });
  const staged = new Staged({}, {});
  await staged.release(staged.nodeFiles(agent("one")), "agent:rollcall-holder", "agent:bot");
  await staged.stage(staged.nodeFiles(agent("two")));
  staged.edit("p1", PATH, staged.text("p1", PATH).replace("one", "hand"));
  expect(await staged.desk.audit()).toMatchObject({ exit: 1 });
  staged.install("p3");
  staged.merge(staged.nodeFiles(agent("two"), ["p3"]));
  await staged.reconcileAsPlanned();
  for (const node of ["p1", "p3"]) expect(staged.text(node, PATH)).toMatch(/SAYS="?one/);
});

describe("while an upgrade waits for approval", () => {
  const version = (staged, name) => installed(staged.desk.nodes.get(name), ["v1.4.2", "v1.5.0", "v1.5.1"]);
  async function upgraded(resources = []) {
    const staged = new Staged({}, { roles: ["web"], profiles: ["api"] });
    for (const node of staged.desk.nodes.values()) runs(node);
    const role = staged.role(files("one", resources), { drain: { out: "take out", in: "put back" } });
    await staged.release({ ...role, ...upgradeFiles({ generation: 1 }) }, "role:web", "parcel:v1.5.0");
    return staged;
  }
  const NEWER = upgradeFiles({ version: "v1.5.1", generation: 2 });

  it("a swapped program is drift, which apply --unit of the released upgrade repairs", async () => {
    const staged = await upgraded();
    await staged.stage(NEWER);
    runs(staged.desk.nodes.get("p1"));
    const audit = await staged.desk.audit();
    expect([audit.exit, audit.next[0]]).toEqual([1, "rollcall apply --unit parcel:v1.5.0 p1"]);
    await staged.desk.reconcile();
    expect(version(staged, "p1")).toBe("v1.4.2");
    expect(await staged.desk.apply({ nodes: ["p1"], unit: "parcel:v1.5.0" })).toMatchObject({ exit: 0 });
    expect([version(staged, "p1"), (await staged.desk.audit()).exit]).toEqual(["v1.5.0", 0]);
  });

  it.each([
    ["nothing of it", []],
    ["its service", [{ type: "systemd_unit", name: "api.service", state: "started" }]],
    ["its first program", [file("/usr/local/bin/api", "api v1.4.2", { mode: "0755", create_only: "true" })]],
  ])("a rebuilt node gets the released upgrade before it serves again, if a role declares %s", async (_what, own) => {
    const staged = await upgraded(own);
    await staged.stage(NEWER);
    runs(staged.install("p1"));
    staged.desk.sent.length = 0;
    await staged.desk.apply({ nodes: ["p1"] });
    const steps = staged.desk.sent.flatMap(({ steps }) => steps.map(({ role }) => role));
    expect([version(staged, "p1"), steps.indexOf("drain in p1")]).toEqual(["v1.5.0", steps.length - 1]);
  });

  it("a rebuilt node gets the newest upgrade without another approval once its stage has it", async () => {
    const staged = await upgraded();
    runs(staged.install("p1"));
    await staged.desk.audit();
    await staged.desk.reconcile();
    expect(version(staged, "p1")).toBe("v1.5.0");
  });
});

it("a parcel is still verified, and repeated on a rebuilt node, while the parcel that supersedes it waits", async () => {
  const parcel = (id, generation, more = {}) => ({
    [`parcels/${id}/parcel.yaml`]: JSON.stringify({
      id,
      title: id,
      targets: ["all"],
      apply: `timedatectl set-timezone ${id}`,
      verify: `grep -q . /etc/${id}`,
      ...more,
    }),
    [`parcels/${id}/registration.yaml`]: JSON.stringify({
      generation,
      by: "octocat",
      at: "2026-11-30",
      targets: ["p1", "p2", "s"],
    }),
  });
  const staged = new Staged({}, {});
  await staged.release(parcel("old", "1"), "parcel:old");
  await staged.stage(parcel("new", "2", { supersedes: ["old"] }));
  staged.desk.nodes.get("p1").passing.clear();
  const rebuilt = staged.install("p2");
  expect(listed((await staged.desk.audit()).document.corrective)).toEqual(["p1 procedure:old", "p2 procedure:old"]);
  await staged.reconcileAsPlanned();
  expect([...rebuilt.passing]).toEqual(["procedure:old"]);
});
