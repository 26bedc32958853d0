import { describe, expect, it } from "vitest";
import { file, Staged } from "./staged-fleet.ts";

const AUTOMATIC = [{ name: "staging", match: ["s"] }, { name: "production" }];

describe("a new value of a secret from the environment", () => {
  const LOGIN = { type: "env", path: "/etc/login", vars: { PW: { secret_ref: "env:PW" } } };
  const ALL = ["s", "p1", "p2"];
  const rotated = (staged) => ALL.filter((node) => staged.text(node, "/etc/login").includes("second-value"));

  async function driftedOn(nodes) {
    const staged = new Staged({ stages: AUTOMATIC, drift: {} });
    staged.desk.secrets = { "env:PW": "first-value" };
    await staged.stage(staged.role([LOGIN, file("/etc/a", "a")]));
    for (const node of nodes) staged.edit(node, "/etc/a");
    await staged.desk.audit();
    await staged.desk.reconcile();
    for (const node of nodes) expect(staged.text(node, "/etc/a")).toBe("by hand");
    staged.desk.secrets = { "env:PW": "second-value" };
    return staged;
  }

  it.each([[["p1"]], [["s"]], [ALL]])("reaches every node in one run, although %j have drifted", async (nodes) => {
    const staged = await driftedOn(nodes);
    const { exit, text } = await staged.desk.reconcile();
    expect([exit, rotated(staged)], text).toEqual([0, ALL]);
  });

  it("reaches a node whose role is only claimed, once", async () => {
    const staged = new Staged({ stages: undefined }, { roles: [] });
    const { desk } = staged;
    desk.secrets = { "env:PW": "first-value" };
    await staged.stage({
      ...staged.nodeFiles({ roles: ["web"] }, ["s"]),
      ...staged.role([LOGIN, { type: "ansible_role", source: "legacy" }]),
      "host-roles/web/files/legacy/tasks/main.yml": "- command: /bin/true\n",
    });
    expect((await desk.board()).text).toMatch(/claimed +1/);
    desk.secrets = { "env:PW": "second-value" };
    await desk.reconcile();
    expect(staged.text("s", "/etc/login")).toContain("second-value");
    await staged.reconcileAsPlanned();
    expect(desk.sent).toEqual([]);
  });

  it("waits for the end of a freeze", async () => {
    const staged = await driftedOn(ALL);
    await staged.desk.freeze("an incident");
    await staged.desk.reconcile();
    expect(rotated(staged)).toEqual([]);
    await staged.desk.unfreeze();
    await staged.desk.reconcile();
    expect(rotated(staged)).toEqual(ALL);
  });

  it("reaches a node that has drifted again since the last one", async () => {
    const staged = await driftedOn(["p1"]);
    await staged.desk.reconcile();
    expect(rotated(staged)).toEqual(ALL);

    staged.edit("p1", "/etc/a");
    await staged.desk.audit();
    staged.desk.secrets = { "env:PW": "third-value" };
    await staged.desk.reconcile();
    expect(staged.text("p1", "/etc/login")).toContain("third-value");
  });
});

it.each([true, false])("an ignored file's restart keeps no stage closed, with heal: %s", async (heal) => {
  const ignore = [{ host: "s", resource: "file:/etc/a", reason: "maintenance", until: "2999-01-01" }];
  const staged = new Staged({ drift: { heal, ignore }, stages: AUTOMATIC });
  const { desk } = staged;
  const resources = (text) => [
    file("/etc/a", "a"),
    file("/etc/b", text),
    file("/etc/systemd/system/app.service", "[Service]\nExecStart=/bin/app\n"),
    { type: "systemd_unit", name: "app.service", state: "started", restart_on: ["file:/etc/a"] },
  ];
  await staged.stage(staged.role(resources("one")));
  staged.fleet.stages = [{ ...AUTOMATIC[0], soak: "1h" }, AUTOMATIC[1]];
  await staged.stage(staged.role(resources("two")));
  staged.edit("s", "/etc/a");
  desk.nowMs += 7_200_000;

  expect(await desk.audit()).toMatchObject({ exit: 0 });
  await desk.reconcile();
  expect([staged.text("s", "/etc/a"), staged.text("p1", "/etc/b")]).toEqual(["by hand", "two"]);
});
