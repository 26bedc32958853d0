import { describe, expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { putDirectories, putFile, putLink, removeFile } from "../../../../src/simulation/files/file-operations.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const file = (path: string, more = {}) => ({ type: "file", path, content: "new", ...more });
const ABOVE = file("/etc/above");
const BELOW = file("/etc/below");
const SEED = { type: "command", id: "seed", run: "seed", creates: "/etc/seed" };
const MASKED = { type: "systemd_unit", name: "newshop.service", state: "started" };
const LEAVER = { type: "user", name: "leaver", state: "absent" };
const MASK = "/etc/systemd/system/newshop.service";
const UNIT = "[Service]\nExecStart=/bin/sleep infinity\n";

/** A node with an obstacle of each kind. */
function start() {
  const desk = new FleetDesk(["n1"], {});
  const node = desk.nodes.get("n1");
  putFile(node, "/etc/above", "old");
  putFile(node, "/etc/plain", "port 1\nport 2\n");
  putFile(node, "/srv/full/data", "");
  putFile(node, "/usr/lib/systemd/system/newshop.service", UNIT);
  putDirectories(node, "/etc/directory");
  putLink(node, "/etc/link", "/etc/plain");
  putLink(node, MASK, "/dev/null");
  node.users.set("leaver", "/home/leaver");

  let version = 0;
  const merge = (resources: object[], keys = {}) =>
    desk.merge(fleetFiles(["n1"], ++version, "", { resources, ...keys }));
  const read = (path: string) => (node.files.get(path) ? contentText(node.files.get(path).content) : null);
  return { desk, node, merge, read };
}

const ERRORS = [
  ["unit-masked", MASKED],
  ["directory-in-the-way", file("/etc/directory")],
  ["link-in-the-way", file("/etc/link")],
  ["file-in-the-way", { type: "link", path: "/etc/plain", target: "x" }],
  ["not-empty", { type: "directory", path: "/srv/full", state: "absent" }],
  ["ambiguous-match", { type: "line", path: "/etc/plain", match: "^port", line: "port 3" }],
];

describe("a role stops at an error", () => {
  it.each([
    ["file", ABOVE],
    ["command", { type: "command", run: "prepare", creates: "/etc/prepared" }],
  ])("of a cron job without a daemon, although a %s above it changes", async (_type, above) => {
    const { desk, node, merge, read } = start();
    removeFile(node, "/usr/sbin/cron");
    merge([above, { type: "cron", name: "job", schedule: "0 3 * * *", run: "job" }, SEED]);

    const { exit, text } = await desk.reconcile();
    expect([exit, read("/etc/cron.d/job"), read("/etc/seed")], text).toEqual([1, null, null]);
    expect(text).toContain("no-cron");
  });

  it.each([
    ...ERRORS,
    ["parent-missing", file("/etc/shop/shop.conf")],
    ["unit-not-found", { ...MASKED, name: "nosuch.service" }],
  ])("with no step above it: %s", async (reason, resource) => {
    const { desk, merge, read } = start();
    merge([resource, SEED, BELOW]);

    const { exit, text } = await desk.reconcile();
    expect([exit, read("/etc/seed"), read("/etc/below")], text).toEqual([1, null, null]);
    expect(text).toContain(reason);
    expect(text).toMatch(/not run because of it: command:.*, file:\/etc\/below/);
  });

  it.each(ERRORS)("that the steps above it leave, and undoes those: %s", async (reason, resource) => {
    const { desk, merge, read } = start();
    merge([ABOVE, resource, SEED]);

    const { exit, text } = await desk.reconcile();
    expect([exit, read("/etc/above"), read("/etc/seed")], text).toEqual([1, "old", null]);
    expect(text).toContain(reason);
  });

  it("inside a stack, whose containers do not start without the secret of its refused .env", async () => {
    const { desk, node, merge, read } = start();
    putFile(node, "/srv/shop/.env", "TOKEN=old\n");
    node.engine.state = "running";
    desk.secrets = { "env:TOKEN": "a-new-secret-value" };
    merge([{ type: "compose", name: "shop", source: "shop", env: { TOKEN: { secret_ref: "env:TOKEN" } } }]);
    desk.merge({
      "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "1", secrets: { env: ["TOKEN"] } }),
      "host-roles/web/files/shop/compose.yaml": "services: { app: { image: 'app:1', env_file: .env } }",
    });

    const { text } = await desk.reconcile();
    expect(text).toMatch(/readable-by-others.*not run because of it: .*compose:shop/);
    expect(
      desk.sent.flatMap(({ steps }) => steps).filter((step) => step.resource === "compose:shop" && !step.isPreparation),
    ).toEqual([]);
    expect([read("/srv/shop/.env"), read("/srv/shop/compose.yaml")]).toEqual(["TOKEN=old\n", null]);
  });

  it("and runs the rest once the advised cure is on the node", async () => {
    const { desk, node, merge, read } = start();
    merge([MASKED, SEED]);
    const { text } = await desk.reconcile();
    expect(text).toContain("fix unit-masked on n1, then rollcall rollout retry role:web");
    expect((await desk.board()).text).toContain("fix unit-masked on n1");

    removeFile(node, MASK);
    expect((await desk.apply()).exit).toBe(0);
    expect(read("/etc/seed")).not.toBeNull();
  });

  it("and does not call a change ineffective whose command has run", async () => {
    const { desk, merge, read } = start();
    merge([SEED, MASKED, BELOW]);

    const { text } = await desk.reconcile();
    expect([read("/etc/seed") !== null, read("/etc/below")]).toEqual([true, null]);
    expect(text).toContain("not rolled back, because `seed` ran");
    expect(text).not.toContain("take effect");
  });

  it("and undoes the steps above it, although the removal of an account below it could not be undone", async () => {
    const { desk, node, merge, read } = start();
    merge([ABOVE, MASKED, LEAVER]);

    await desk.reconcile();
    expect([read("/etc/above"), node.users.has("leaver")]).toEqual(["old", true]);
  });

  it("and claims no rollback if an irreversible step below it kept the originals from being saved", async () => {
    const { desk, node, merge, read } = start();
    const lists = { provides: [], depends: [], conflicts: [], files: [], groups: [], users: [], starts: [] };
    node.repository = [{ name: "legacy", version: "1", architecture: "all", ...lists }];
    merge([{ type: "package", name: "legacy" }]);
    await desk.reconcile();
    merge([ABOVE, MASKED, { type: "package", name: "legacy", state: "absent", purge: true }]);

    const { text } = await desk.reconcile();
    expect(read("/etc/above"), text).toBe("new");
    expect(text).toContain("not rolled back, because the change as planned has no rollback");
  });

  it("and keeps the resources that its change would have replaced", async () => {
    const { desk, merge, read } = start();
    merge([file("/etc/oldshop")], { on_release: "remove" });
    await desk.reconcile();

    merge([MASKED], { on_release: "remove" });
    expect((await desk.reconcile()).exit).toBe(1);
    expect(read("/etc/oldshop")).toBe("new");
  });

  it("and restarts no service of another role for a file that it has not written", async () => {
    const { desk, node, merge } = start();
    const resources = [
      file("/etc/systemd/system/proxy.service", { content: UNIT }),
      { ...MASKED, name: "proxy.service" },
    ];
    merge([]);
    desk.merge({
      "host-roles/host.yaml": JSON.stringify({ role: "host", version: "1", description: "T.", resources }),
    });
    expect((await desk.reconcile()).exit).toBe(0);
    const { starts } = node;

    merge([MASKED, file("/etc/proxy.conf", { restarts: ["proxy.service"] })]);
    const { text } = await desk.reconcile();
    expect(text).toContain("unit-masked");
    expect(node.starts).toBe(starts);
  });

  it("after a killed run, and undoes what that run did", async () => {
    const { desk, merge, read } = start();
    merge([ABOVE, MASKED, SEED]);
    const on = { kind: "change", nth: 0 } as const;
    desk.faults = [{ node: "n1", fault: "controller-killed", at: "end", orphan: "finishes", on }];
    await expect(desk.reconcile()).rejects.toThrow();
    expect(read("/etc/above")).toBe("new");
    desk.faults = [];
    desk.nowMs += 3_600_000;

    const { text } = await desk.reconcile();
    expect([read("/etc/above"), read("/etc/seed")], text).toEqual(["old", null]);
  });

  it("while the other new roles of its node are applied", async () => {
    const { desk, merge, read } = start();
    const role = (name: string) =>
      JSON.stringify({ role: name, version: "1", description: "T.", resources: [file(`/etc/${name}`)] });
    merge([ABOVE, MASKED, BELOW]);
    desk.merge({
      "roster/nodes/n1.yaml": JSON.stringify({
        name: "n1",
        class: "server",
        address: "n1.test",
        roles: ["a", "b", "web"],
      }),
      "host-roles/a.yaml": role("a"),
      "host-roles/b.yaml": role("b"),
    });

    const { text } = await desk.reconcile();
    expect(["/etc/a", "/etc/b", "/etc/above", "/etc/below"].map(read), text).toEqual(["new", "new", "old", null]);
  });
});

it.each([
  ["an error", MASKED],
  ["a failed step", file("/etc/failing", { owner: "nosuch" })],
])("a revocation below %s is named in the result", async (_what, resource) => {
  const { desk, node, merge } = start();
  merge([resource, file("/etc/a"), file("/etc/b"), file("/etc/c"), file("/etc/d"), LEAVER]);

  const { text } = await desk.reconcile();
  expect(node.users.has("leaver")).toBe(true);
  expect(text).toContain("not run, so no access was revoked by: user:leaver");
});

it("an error that a command cures stops nothing, and the triggers across it still fire", async () => {
  const { desk, node, merge, read } = start();
  const ran: string[] = [];
  node.program = (_node, run) => {
    ran.push(run);
    if (run.includes("unmask")) removeFile(node, MASK);
    return undefined;
  };
  const unmask = { type: "command", run: "systemctl unmask newshop", creates: "/etc/unmasked" };
  merge([ABOVE, unmask, MASKED, { type: "command", run: "reindex", run_on: ["file:/etc/above"] }, BELOW]);

  const { exit, text } = await desk.reconcile();
  expect([exit, read("/etc/below")], text).toEqual([0, "new"]);
  expect(ran.filter((run) => run.includes("reindex"))).toHaveLength(1);
});

describe("with a known error", () => {
  it("a dry run lists no step below it, unless a step above may cure it", async () => {
    const { desk, merge } = start();
    const listed = async () => JSON.stringify((await desk.apply({ dryRun: true })).document.reports);
    merge([MASKED, BELOW]);
    expect(await listed()).not.toContain("/etc/below");
    expect((await desk.apply({ dryRun: true })).text).toContain("not run because of it: file:/etc/below");

    merge([SEED, MASKED, BELOW]);
    expect(await listed()).toContain("/etc/below");
  });

  it("the plan says that the steps below it do not run", async () => {
    const { desk, node, merge } = start();
    merge([file("/etc/site")]);
    await desk.reconcile();
    removeFile(node, "/etc/site");
    putDirectories(node, "/etc/site");
    await desk.audit();

    merge([file("/etc/site"), BELOW]);
    expect((await desk.plan()).text).toMatch(/while that remains, the\s+steps below it do not run/);
  });
});
