import { describe, expect, it } from "vitest";
import { stopUnit } from "../../../../src/simulation/units/unit-operations.ts";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { file, Staged } from "./staged-fleet.ts";

const files = (a, more = []) => [file("/etc/a", a), file("/etc/b", "b"), ...more];
const listed = (findings) => findings.map(({ node, item }) => `${node} ${item.resource.id}`);
const ignoring = (host, path) =>
  new Staged({
    drift: { heal: true, ignore: [{ host, resource: `file:${path}`, reason: "maintenance", until: "2999-01-01" }] },
  });

const BOTH = ["file:/etc/a", "file:/etc/b"];
const READERS = [
  file("/etc/systemd/system/app.service", "[Service]\nExecStart=/bin/app\n"),
  { type: "systemd_unit", name: "app.service", state: "started", restart_on: BOTH },
  { type: "command", run: "make-index", run_on: BOTH },
];

describe.each([
  ["the newest version", false],
  ["a version whose successor waits", true],
])("with a difference under drift.ignore in %s", (_name, isWaiting) => {
  it.each(["before", "after"])("healing spares an edit from %s the audit, and repairs other nodes", async (when) => {
    const staged = ignoring("p1", "/etc/a");
    await staged.release(staged.role(files("one")));
    if (isWaiting) await staged.stage(staged.role(files("two")));
    for (const node of ["p1", "p2"]) staged.edit(node, "/etc/b");
    if (when === "before") staged.edit("p1", "/etc/a");
    await staged.desk.audit();
    staged.edit("p1", "/etc/a");
    await staged.reconcileAsPlanned();
    expect([staged.text("p1", "/etc/a"), staged.text("p2", "/etc/b")]).toEqual(["by hand", "b"]);
    const { document, text } = await staged.desk.audit();
    expect(listed(document.corrective)).toEqual(["p1 file:/etc/b"]);
    expect(flat(text)).toContain("p1: an apply also resets file:/etc/a, so role:web is not repaired");
    expect(flat((await staged.desk.board()).text)).toContain("rollcall apply p1");
    await staged.desk.apply({ nodes: ["p1"] });
    expect([staged.text("p1", "/etc/a"), staged.text("p1", "/etc/b")]).toEqual(["one", "b"]);
  });

  it("healing spares a file that the role declares absent", async () => {
    const staged = ignoring("p1", "/etc/nologin");
    const absent = [{ type: "file", path: "/etc/nologin", state: "absent" }];
    await staged.release(staged.role(files("one", absent)));
    if (isWaiting) await staged.stage(staged.role(files("two", absent)));
    for (const path of ["/etc/nologin", "/etc/b"]) staged.edit("p1", path);
    await staged.desk.audit();
    await staged.reconcileAsPlanned();
    expect(staged.text("p1", "/etc/nologin")).toBe("by hand");
  });

  async function withReaders() {
    const staged = ignoring("p1", "/etc/a");
    await staged.release(staged.role(files("one", READERS)));
    if (isWaiting) await staged.stage(staged.role(files("one", [...READERS, file("/etc/c", "c")])));
    staged.edit("p1", "/etc/a");
    return staged;
  }

  it("the restart and the command that its repair would cause are no drift", async () => {
    const staged = await withReaders();
    const { exit, document } = await staged.desk.audit();
    expect([exit, listed(document.corrective)]).toEqual([0, []]);
    expect(flat((await staged.desk.board()).text)).not.toContain("rollcall apply");
    await staged.reconcileAsPlanned();
    expect([staged.desk.sent, staged.text("p1", "/etc/a")]).toEqual([[], "by hand"]);
  });

  it.each([
    ["another file also causes them", "p1", "/etc/b"],
    ["the file differs on another node", "p2", "/etc/a"],
  ])("the restart and the command count if %s", async (_what, node, path) => {
    const staged = await withReaders();
    staged.edit(node, path);
    expect(listed((await staged.desk.audit()).document.corrective).sort()).toEqual(
      ["command:make-index", `file:${path}`, "systemd_unit:app.service"].map((id) => `${node} ${id}`),
    );
  });

  it("a service that reads the file and has stopped is drift", async () => {
    const staged = await withReaders();
    stopUnit(staged.desk.nodes.get("p1"), { name: "app.service", user: null });
    expect(listed((await staged.desk.audit()).document.corrective)).toEqual(["p1 systemd_unit:app.service"]);
  });

  it("the audit and the board say why only that node needs an apply, even while the file is intact", async () => {
    const staged = ignoring("p1", "/etc/a");
    await staged.release(staged.role(files("one")));
    if (isWaiting) await staged.stage(staged.role(files("one", [file("/etc/c", "c")])));
    for (const node of ["p1", "p2"]) staged.edit(node, "/etc/b");
    const text = flat((await staged.desk.audit()).text);
    expect(text).toMatch(/on p1;.*rollcall apply p1.*on p2;.*rollcall reconcile/);
    expect(text).toContain("p1: an apply also resets file:/etc/a");
    expect(flat((await staged.desk.board()).text)).toContain("a repair also resets the ignored file:/etc/a");
  });
});

it("a promotion behind drift that is not healed names the repair", async () => {
  const staged = ignoring("s", "/etc/a");
  await staged.release(staged.role(files("one")));
  await staged.stage(staged.role(files("two")));
  staged.edit("s", "/etc/b");
  await staged.desk.audit();
  await staged.desk.reconcile();
  const { text } = await staged.desk.signal("promote", "role:web");
  expect(flat(text)).toMatch(/also resets the ignored file:\/etc\/a.*rollcall apply s/);
  await staged.desk.apply({ nodes: ["s"] });
  expect(await staged.desk.signal("promote", "role:web")).toMatchObject({ exit: 0 });
});

describe("an ignored file with its own id", () => {
  const CONF = file("/etc/a", "A=1\n", { id: "conf" });
  const service = (restart_on) => [
    file("/etc/systemd/system/app.service", "[Service]\nExecStart=/bin/app\nRestart=always\n"),
    { type: "systemd_unit", name: "app.service", state: "started", restart_on },
  ];
  const command = (more = {}) => [{ type: "command", id: "index", run: "make-index", run_on: ["conf"], ...more }];
  const STACK = [{ type: "compose", name: "shop", source: "shop", path: "/opt/shop" }];
  const PROJECT = "services:\n  app:\n    image: app:1\n    restart: always\n    volumes: ['/etc/a:/etc/a:ro']\n";

  async function edited(readers) {
    const ignore = [{ host: "p1", resource: "conf", reason: "maintenance", until: "2999-01-01" }];
    const staged = new Staged({ drift: { ignore } });
    const project = readers === STACK && { "host-roles/web/files/shop/compose.yaml": PROJECT };
    await staged.release({ ...staged.role([CONF, file("/etc/b", "b"), ...readers]), ...project });
    staged.edit("p1", "/etc/a");
    return staged;
  }

  const exitCodes = async ({ desk }) => [
    (await desk.audit()).exit,
    (await desk.check()).exit,
    (await desk.board()).exit,
  ];

  function crashService({ runtime }) {
    const loop = { activeState: "activating", subState: "auto-restart", result: "exit-code", restarts: 40 };
    runtime.set("app.service", { ...runtime.get("app.service"), ...loop });
  }

  function crashContainer(node) {
    node.engine.crashing.set(node.engine.containers[0].imageId, { afterMs: 1000, says: "boom" });
    node.nowMs += 600_000;
  }

  it.each([
    ["a service that crashes", service(["conf"]), crashService],
    ["a service behind a command that crashes", [...command(), ...service(["index"])], crashService],
    ["a container that crashes", STACK, crashContainer],
    [
      "a restart that a run left undone",
      service(["conf"]),
      ({ pending }) => pending.set("app.service", { how: "restart", because: ["conf"] }),
    ],
    ["a command whose result is gone", command({ creates: "/etc/index" }), (node) => node.files.remove("/etc/index")],
    ["a command whose check fails", command({ unless: "grep -q x /etc/index" }), ({ passing }) => passing.clear()],
  ])("does not hide %s", async (_what, readers, damage) => {
    const staged = await edited(readers);
    expect(await exitCodes(staged)).toEqual([0, 0, 0]);
    damage(staged.desk.nodes.get("p1"));
    expect(await exitCodes(staged)).toEqual([1, 1, 1]);
  });

  it("lets the audit name a crash instead of a due restart", async () => {
    const staged = await edited(service(["conf"]));
    crashService(staged.desk.nodes.get("p1"));
    expect(flat((await staged.desk.audit()).text)).toMatch(/keeps crashing.*rollcall check p1/);
  });

  it("is listed once by an apply that leaves it alone", async () => {
    const staged = await edited(service(["conf"]));
    expect((await staged.desk.apply({ nodes: ["p1"] })).text).toContain("set aside, not counted (2)");
    expect(staged.text("p1", "/etc/a")).toBe("by hand");
  });

  it("is listed with its restart by the apply that resets it, and by its dry run", async () => {
    const staged = await edited(service(["conf"]));
    staged.edit("p1", "/etc/b");
    for (const dryRun of [true, false]) {
      const { document, text } = await staged.desk.apply({ nodes: ["p1"], dryRun });
      const ids = document.reports[0].items.map(({ resource }) => resource.id);
      expect(ids).toEqual(["conf", "file:/etc/b", "systemd_unit:app.service"]);
      expect(text).not.toContain("set aside");
    }
    expect(staged.text("p1", "/etc/a")).toBe(CONF.content);
  });

  it("counts again, with its restart, once the entry is removed", async () => {
    const staged = await edited(service(["conf"]));
    await staged.desk.audit();
    staged.fleet.drift = {};
    staged.merge({});
    expect(flat((await staged.desk.board()).text)).toContain("app.service");
  });
});

describe.each([
  ["a service", [READERS[0], { ...READERS[1], restart_on: ["login"] }]],
  ["nothing", []],
])("a rotated secret in an ignored file that %s reads", (_name, readers) => {
  const LOGIN = { type: "env", id: "login", path: "/etc/login", vars: { PW: { secret_ref: "env:PW" } } };

  it.each(["apply", "removal of the entry"])("waits for its stage, and then for the %s", async (way) => {
    const ignore = [{ host: "p1", resource: "login", reason: "maintenance", until: "2999-01-01" }];
    const staged = new Staged({ drift: { heal: true, ignore } });
    const { desk } = staged;
    const rotated = () => ["s", "p1", "p2"].filter((node) => staged.text(node, "/etc/login").includes("second-value"));
    desk.secrets = { "env:PW": "first-value" };
    await staged.release(staged.role([LOGIN, ...readers]));
    desk.secrets = { "env:PW": "second-value" };
    await desk.audit();
    await desk.reconcile();
    await desk.apply({ nodes: ["p1"] });
    expect(rotated()).toEqual(["s"]);

    await desk.signal("promote", "role:web");
    const run = await desk.reconcile();
    expect(rotated()).toEqual(["s", "p2"]);
    const [board, audit] = [await desk.board(), await desk.audit()];
    for (const { text } of [run, board, audit])
      expect(flat(text)).toContain("removal of login on p1 from drift.ignore");
    expect(board.exit).toBe(1);

    if (way === "apply") await desk.apply({ nodes: ["p1"] });
    else {
      staged.fleet.drift = {};
      await staged.stage({});
    }
    expect([rotated(), (await desk.board()).exit]).toEqual([["s", "p1", "p2"], 0]);
  });
});

describe("a secret that an ignored file shares with another role", () => {
  const env = (id) => ({ type: "env", id, path: `/etc/${id}`, vars: { PW: { secret_ref: "env:PW" } } });

  async function rotatedWithEntryFor(host) {
    const ignore = [{ host, resource: "login", reason: "maintenance", until: "2999-01-01" }];
    const staged = new Staged({ drift: { ignore } }, { roles: ["db", "web"] });
    const db = JSON.stringify({ role: "db", version: "1", description: "Database.", resources: [env("users")] });
    staged.desk.secrets = { "env:PW": "first-value" };
    const web = staged.role([env("login")], { health: ["ask-web"], rollout: { after: ["role:db"] } });
    await staged.release({ ...web, "host-roles/db.yaml": db }, "role:db", "role:web");
    staged.desk.secrets = { "env:PW": "second-value" };
    await staged.desk.audit();
    await staged.desk.reconcile();
    return staged;
  }

  it("reaches both roles of the node, or neither", async () => {
    const staged = await rotatedWithEntryFor("p1");
    const rotated = (node) => ["users", "login"].filter((id) => staged.text(node, `/etc/${id}`).includes("second"));
    for (const unit of ["role:db", "role:web"]) await staged.desk.signal("promote", unit);
    await staged.desk.reconcile();
    expect([rotated("p1"), rotated("p2")]).toEqual([[], []]);
    await staged.desk.apply();
    expect([rotated("p1"), rotated("p2")]).toEqual(Array(2).fill(["users", "login"]));
  });

  it("keeps the next stage closed, and the refused promotion names the entry", async () => {
    const { exit, text } = await (await rotatedWithEntryFor("s")).desk.signal("promote", "role:web");
    expect([exit, flat(text)]).toEqual([2, expect.stringContaining("removal of login on s from drift.ignore")]);
  });
});
