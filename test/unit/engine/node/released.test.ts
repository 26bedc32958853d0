import { describe, expect, it } from "vitest";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { nodeWork } from "../../../../src/engine/node/node-work.ts";
import type { DriftItem } from "../../../../src/model/node/drift-item.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";
import { applyWorks } from "../../../support/engine/run/apply-works.ts";
import { portrait, REPOSITORY } from "../../../support/simulation/fixture.ts";
import { type Ran, run, runContext } from "../run-in-memory.ts";
import { APP, NODE, smallFleet, UNIT_FILE } from "../small-fleet.ts";

const newNode = (): MemoryNode => debianNode({ name: NODE, repository: REPOSITORY });
const over = (verb: "check" | "apply", state: DesiredState, web: MemoryNode): Promise<Ran> =>
  run(verb, state, new Map([[NODE, web]]));
const lines = (items: readonly DriftItem[] = []): string[] =>
  items.map(({ severity, action_to_apply: { verb, params }, resource }) =>
    [severity, verb, resource.id, ...(params.reasons as string[])].join(" "),
  );
const itemsOf = (ran: Ran, stage = 0): string[] => lines(ran.result.reports[stage]?.items);

const host = { resources: [{ type: "file", path: "/etc/base", content: "base\n" }] };
const app = (on_release: "keep" | "remove", resources: readonly object[] = APP) => ({ on_release, resources });

async function appNode(on_release: "keep" | "remove"): Promise<MemoryNode> {
  const web = newNode();
  const applied = await over("apply", smallFleet({ host, app: app(on_release) }), web);
  expect(applied.outcomes).toEqual(["converged"]);
  return web;
}

describe("a role that is no longer assigned to a node", () => {
  it("is left in place with on_release: keep, and reported as released until the next apply", async () => {
    const web = await appNode("keep");
    const state = smallFleet({ host, app: app("keep") }, ["host"]);
    const before = portrait(web);
    const shown = APP.map((resource) => idOf(resource)).toReversed();
    const kept = shown.map((id) => `warn noop ${id} released`);
    for (let again = 0; again < 2; again++) {
      const checked = await over("check", state, web);
      expect(checked.outcomes).toEqual(["converged"]);
      expect(itemsOf(checked)).toEqual(kept);
    }
    expect(portrait(web)).toEqual(before);
    const applied = await over("apply", state, web);
    expect(applied.outcomes).toEqual(["converged"]);
    expect([itemsOf(applied, 0), itemsOf(applied, 1)]).toEqual([kept, []]);
    expect({ ...portrait(web), owned: null }).toEqual({ ...before, owned: null });
    expect(web.owned.map(({ id }) => id)).toEqual(["file:/etc/base"]);
    const after = await over("check", state, web);
    expect(itemsOf(after)).toEqual([]);
    expect(after.calls(NODE)).toEqual({ observe: 1, change: 0, confirm: 0 });
  });

  it("is removed in reverse order with on_release: remove, directories last", async () => {
    const web = await appNode("remove");
    const state = smallFleet({ host, app: app("remove") }, ["host"]);
    expect(itemsOf(await over("check", state, web))).toEqual([
      "drift stop systemd_unit:app.service released active enabled",
      "warn noop command:/var/lib/app-index released",
      `drift remove file:${UNIT_FILE} released exists`,
      "drift remove env:/etc/app/env released exists",
      "drift remove file:/etc/app/conf.d/a.conf released exists",
      "drift remove directory:/etc/app/conf.d released exists",
      "drift remove directory:/etc/app released exists",
      "drift remove package:tool released installed",
    ]);
    web.journal = [];
    const applied = await over("apply", state, web);
    expect(applied.result.outcomes).toEqual([{ node: NODE, outcome: "converged", message: "" }]);
    expect(web.journal.map(({ operation }) => operation.do)).toEqual([
      "stop-unit",
      "disable-unit",
      "remove-file",
      "remove-file",
      "remove-file",
      "remove-package",
      "reload-daemon",
      "remove-directory",
      "remove-directory",
    ]);
    expect(web.owned.map(({ id }) => id)).toEqual(["file:/etc/base"]);
    const again = await over("apply", state, web);
    expect(again.calls(NODE)).toEqual({ observe: 1, change: 0, confirm: 0 });
  });

  it("keeps a directory with unmanaged files and warns, then removes it once it is empty", async () => {
    const web = await appNode("remove");
    putFile(web, "/etc/app/theirs", "x");
    const state = smallFleet({ host, app: app("remove") }, ["host"]);
    for (let again = 0; again < 2; again++) {
      const applied = await over("apply", state, web);
      expect(applied.outcomes).toEqual(["converged"]);
      expect(itemsOf(applied, 1)).toEqual(["warn noop directory:/etc/app released not-empty"]);
    }
    web.files.remove("/etc/app/theirs");
    await over("apply", state, web);
    expect(web.files.get("/etc/app")).toBeUndefined();
  });

  it.each([
    ["remove", "gone", true],
    ["keep", "gone", true],
    ["remove", "keep", true],
    ["keep", "remove", false],
  ] as const)(
    "follows the on_release in git, not the applied one (applied: %s, now: %s)",
    async (recorded, now, stays) => {
      const web = await appNode(recorded);
      const state = smallFleet({ host, ...(now === "gone" ? {} : { app: app(now) }) }, ["host"]);
      expect((await over("apply", state, web)).outcomes).toEqual(["converged"]);
      expect(web.files.get("/etc/app") !== undefined).toBe(stays);
      expect(web.packages.get("tool:all")?.status === "installed").toBe(stays);
    },
  );

  it("is only reported while its manifest has mode: observe", async () => {
    const web = await appNode("remove");
    const state = smallFleet({ host, app: { ...app("remove"), mode: "observe" } }, ["host"]);
    const before = portrait(web);
    const applied = await over("apply", state, web);
    expect(applied.outcomes).toEqual(["converged"]);
    expect(itemsOf(applied)).toContain(`warn noop file:${UNIT_FILE} released observed-only`);
    expect(portrait(web)).toEqual(before);
  });

  it("keeps its directories while another service fails, and starts that only once", async () => {
    const web = await appNode("remove");
    web.journal = [];
    web.crashing.set("bad.service", { afterMs: 0, says: "" });
    const bad = [
      { type: "file", path: "/etc/systemd/system/bad.service", content: "[Service]\nExecStart=/bin/bad\n" },
      { type: "systemd_unit", name: "bad.service", state: "started", unit_file: "/etc/systemd/system/bad.service" },
    ];
    const state = smallFleet({ host, app: app("remove"), bad: { resources: bad } }, ["host", "bad"]);
    expect((await over("apply", state, web)).outcomes).toEqual(["not-converged"]);
    const done = web.journal.map(({ operation }) => operation.do);
    expect(done.filter((what) => /start/.test(what))).toHaveLength(1);
    expect(done.filter((what) => what === "remove-directory")).toHaveLength(0);
  });

  it("is not touched by an apply that is limited to another role", async () => {
    const web = await appNode("remove");
    const before = portrait(web);
    const state = smallFleet({ host, app: app("remove"), next: { resources: [] } }, ["host", "next"]);
    const only = new Set(["next"]);
    const works = state.nodes.map((node) => nodeWork(state, node, only, givenSecrets()));
    const transport = new MemoryTransport(new Map([[NODE, web]]));
    const { reports } = await applyWorks(works, runContext(transport));
    expect([reports.flatMap(({ items }) => items), portrait(web)]).toEqual([[], before]);
    expect(transport.calls(NODE).change).toBe(0);
  });

  it("is removed even when it was the node's only role", async () => {
    const web = await appNode("remove");
    const state = smallFleet({ app: app("remove") }, []);
    putFile(web, "/etc/theirs", "x");
    expect((await over("apply", state, web)).outcomes).toEqual(["converged"]);
    expect(web.files.get("/etc/app")).toBeUndefined();
    expect(web.files.get("/etc/theirs")).toBeDefined();
  });
});

describe("a resource that is deleted from its role", () => {
  const without = (id: string) => APP.filter((resource) => idOf(resource) !== id);

  it("is removed, and the service that read it restarts in the same run", async () => {
    const dropIn = "/etc/systemd/system/app.service.d/more.conf";
    const more = [
      ...APP.slice(0, -1),
      { type: "directory", path: "/etc/systemd/system/app.service.d" },
      { type: "file", path: dropIn, content: "[Service]\nNice=1\n" },
      ...APP.slice(-1),
    ];
    const web = newNode();
    await over("apply", smallFleet({ app: app("remove", more) }), web);
    const started = web.runtime.get("app.service")?.sinceMs ?? 0;
    const fewer = more.filter((resource) => idOf(resource) !== `file:${dropIn}`);
    const applied = await over("apply", smallFleet({ app: app("remove", fewer) }), web);
    expect(applied.outcomes).toEqual(["converged"]);
    expect(itemsOf(applied)).toEqual([
      `drift remove file:${dropIn} released exists`,
      "drift start systemd_unit:app.service restart-due enablement-due",
    ]);
    expect(web.files.get(dropIn)).toBeUndefined();
    expect(web.runtime.get("app.service")?.sinceMs).toBeGreaterThan(started);
  });

  it("is not released when another role now declares it, under any id or type", async () => {
    const web = await appNode("remove");
    const moved = {
      resources: [{ type: "file", id: "moved", path: "/etc/app/env", content: "LOG=info\n", mode: "0640" }],
    };
    const state = smallFleet({ host, app: app("remove", without("env:/etc/app/env")), moved });
    const checked = await over("check", state, web);
    expect(itemsOf(checked)).toEqual([]);
    const base = { host: { resources: [] }, base: { resources: host.resources } };
    expect(itemsOf(await over("check", smallFleet({ ...base, app: app("remove") }), web))).toEqual([]);
  });

  it("is not released while it contains a declared resource or defines a declared service", async () => {
    const web = await appNode("remove");
    const fewer = without("directory:/etc/app").filter((resource) => idOf(resource) !== `file:${UNIT_FILE}`);
    expect(itemsOf(await over("check", smallFleet({ host, app: app("remove", fewer) }), web))).toEqual([]);
  });

  it("is not stopped while the same service is declared under an alias", async () => {
    const web = newNode();
    const text = "[Service]\nExecStart=/bin/app\n[Install]\nAlias=other.service\nWantedBy=multi-user.target\n";
    const file = { type: "file", path: UNIT_FILE, content: text };
    const unit = (name: string) => ({ type: "systemd_unit", name, state: "started", enabled: "true" });
    await over("apply", smallFleet({ app: app("remove", [file, unit("app.service")]) }), web);
    const state = smallFleet({
      app: app("remove", [file, { type: "systemd_unit", name: "other.service", state: "started" }]),
    });
    const applied = await over("apply", state, web);
    expect([applied.outcomes, itemsOf(applied)]).toEqual([["converged"], []]);
    expect(web.runtime.get("app.service")?.activeState).toBe("active");
  });

  it("was never tracked as managed if it was declared absent or stopped", async () => {
    const web = newNode();
    const none = [
      { type: "file", path: "/etc/none", state: "absent" },
      { type: "systemd_unit", name: "none.service", state: "stopped", enabled: "false" },
    ];
    await over("apply", smallFleet({ host, app: app("remove", none) }), web);
    expect(web.owned.map(({ id }) => id)).toEqual(["file:/etc/base"]);
  });
});

describe("the node's list of managed resources", () => {
  it("lists what a node already has as found, and changes nothing else", async () => {
    const web = await appNode("remove");
    web.owned = [];
    const before = portrait(web);
    await over("apply", smallFleet({ host, app: app("remove") }), web);
    expect([...new Set(web.owned.map(({ origin }) => origin))]).toEqual(["found"]);
    expect({ ...portrait(web), owned: null }).toEqual({ ...before, owned: null });
  });

  it("omits a new resource whose step failed, and keeps earlier entries", async () => {
    const web = newNode();
    const one = { type: "file", path: "/etc/one", content: "1\n" };
    const two = { type: "file", path: "/etc/two", content: "2\n" };
    web.readOnly.add("/etc");
    expect((await over("apply", smallFleet({ app: app("keep", [one]) }), web)).outcomes).toEqual(["failed"]);
    expect(web.owned).toEqual([]);
    web.readOnly.clear();
    await over("apply", smallFleet({ app: app("keep", [one]) }), web);
    web.readOnly.add("/etc");
    const changed = { ...one, content: "other\n" };
    expect((await over("apply", smallFleet({ app: app("keep", [changed, two]) }), web)).outcomes).toEqual(["failed"]);
    expect(web.owned.map(({ id }) => id)).toEqual(["file:/etc/one"]);
  });

  it.each([
    ["a file to write", "file", { path: "/etc/evil", content: "x" }],
    ["a file that is not ours to remove", "file", { path: "/var/lib/rollcall/fence", state: "absent" }],
    ["a path in disguise", "file", { path: "/etc/../etc/passwd", state: "absent" }],
    ["the kernel's", "directory", { path: "/proc", state: "absent" }],
    ["a command", "command", { run: "reboot" }],
    ["a unit to start", "systemd_unit", { name: "evil.service", state: "started" }],
    ["a package to install", "package", { name: "evil" }],
    ["a word too many", "file", { path: "/etc/evil", state: "absent", run: "reboot" }],
  ] as const)("has a tampered removal entry ignored: %s", async (_what, type, removal) => {
    const web = await appNode("remove");
    const before = { ...portrait(web), owned: null };
    web.owned = [...web.owned, { role: "app", type, id: "x", removal, on_release: "remove" }];
    const checked = await over("check", smallFleet({ host, app: app("remove") }), web);
    expect(checked.result.outcomes[0]?.message).toContain("1 entry is ignored");
    await over("apply", smallFleet({ host, app: app("remove") }, ["host", "app"]), web);
    expect({ ...portrait(web), owned: null }).toEqual(before);
  });
});

function idOf(resource: object): string {
  const { type, name, path, creates } = resource as Record<string, string>;
  return `${type}:${name ?? path ?? creates}`;
}
