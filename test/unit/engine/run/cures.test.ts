import { describe, expect, it, vi } from "vitest";
import { ControllerKilled } from "../../../../src/simulation/adapters/faults.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { DRAIN, installedSite, type ServedSite, WEB } from "../../../support/engine/served-site.ts";

const AFTER_DB = { rollout: { after: ["role:db"] } };
const AFTER_WEB = { rollout: { after: ["role:web"] } };
const DRAINED = { drain: DRAIN, rollout: { max_unavailable: 1 } };
const SITE = ["probe site"];
const NOTE = { settings: { note: "new" } };
const TOKEN = { settings: { token: "new" } };
const MIGRATION = { type: "command", run: "migrate", creates: "/var/migrated" };
const DB_MOVE = { db: { settings: { port: "6432" } }, web: { settings: { db: "6432" } } };

const move = (backend: string) => ({ web: { settings: { port: "8090" } }, lb: { settings: { backend } } });
const isWhole = (site: ServedSite): boolean => site.listPassing().length === site.listChecks().length;

async function expectRelease(site: ServedSite, changes: Parameters<ServedSite["release"]>[0], expected = 0) {
  const { exit, text } = await site.release(changes);
  expect([exit, isWhole(site), [...site.drained]], text).toEqual([expected, true, []]);
}

/** Lets the site's check reach each backend in turn. */
function roundRobin(site: ServedSite, refuses: (node: string) => boolean): void {
  const turns = new Map<string, number>();
  site.fails = (check, node) => {
    if (check !== "probe site") return false;
    const serving = site.roles.web.nodes.filter((name) => !site.drained.has(name));
    turns.set(node, (turns.get(node) ?? 0) + 1);
    return serving.length === 0 || refuses(serving[turns.get(node) % serving.length]);
  };
}

describe.each(["web", "sitecheck"])("the changing nodes request the site in the role %s", (owner) => {
  function start(count: number, keys: object): Promise<ServedSite> {
    const nodes = WEB.slice(0, count);
    const roles = { web: { nodes, hasService: true, keys }, sitecheck: { nodes }, lb: { keys: AFTER_WEB } };
    return installedSite({ ...roles, [owner]: { ...roles[owner], health: SITE } });
  }

  it.each([2, 3])("a port moves on %i nodes, and the balancer follows", async (count) => {
    await expectRelease(await start(count, DRAINED), move("8090"));
  });

  it("both roles are rolled back if the balancer's change is no cure", async () => {
    const site = await start(2, DRAINED);
    await expectRelease(site, move("9000"), 1);
    expect(site.values("web", "port")).toEqual(["8080", "8080"]);
  });

  it.each([{ count: 2, keys: DRAINED }, { count: 3, keys: {} }, ...(owner === "web" ? [] : [{ count: 1, keys: {} }])])(
    "a token changes on $count nodes, and the balancer follows",
    async ({ count, keys }) => {
      const site = await start(count, keys);
      roundRobin(site, (node) => site.settings("web", node).token !== site.settings("lb", "lb").token);
      await expectRelease(site, { web: TOKEN, lb: TOKEN });
    },
  );
});

describe("the database's port moves with its clients", () => {
  it("without after, although the site's check has no cure of its own", async () => {
    await expectRelease(await installedSite(), DB_MOVE);
  });

  it("and the database's node requests the site", async () => {
    const site = await installedSite({ web: { keys: AFTER_DB }, sitecheck: { nodes: ["db"], health: SITE } });
    await expectRelease(site, DB_MOVE);
  });

  it("which are drained, and request the site", async () => {
    const keys = { drain: DRAIN, rollout: { max_unavailable: 1, after: ["role:db"] } };
    const site = await installedSite({ web: { hasService: true, keys, health: SITE } });
    roundRobin(site, (node) => site.settings("web", node).db !== site.settings("db", "db").port);
    await expectRelease(site, DB_MOVE);
  });

  it("whose change needs a cure too", async () => {
    const sitecheck = { nodes: ["mon"], health: SITE };
    const site = await installedSite({ web: { keys: AFTER_DB }, lb: { keys: AFTER_WEB }, sitecheck });
    await expectRelease(site, { ...DB_MOVE, web: { settings: { db: "6432", port: "8090" } }, lb: move("8090").lb });
  });
});

describe("a cure that replaces the failing check repairs only the nodes that get it", () => {
  const ROLES = { web: { hasService: true, keys: AFTER_DB, health: ["probe db 5432"] }, lb: { health: [] } };
  const follow = (db: string) => ({ db: DB_MOVE.db, web: { settings: { db }, health: [`probe db ${db}`] } });

  async function expectUndone(site: ServedSite, port: string): Promise<void> {
    const { exit, text } = await site.release(follow(port));
    expect([exit, WEB.filter((node) => site.passes("probe db", node))], text).toEqual([1, WEB]);
  }

  it("it has a typo", async () => {
    await expectUndone(await installedSite(ROLES), "6423");
  });

  it("most clients wait for approval", async () => {
    const site = await installedSite(ROLES);
    site.nodeKeys = { db: { labels: { ring: "early" } }, w1: { labels: { ring: "early" } } };
    site.fleet = {
      stages: [
        { name: "first", match: ["label:ring=early"] },
        { name: "rest", approval: "manual" },
      ],
    };
    await site.release({});
    await expectUndone(site, "6432");
  });
});

it.each([["probe backends"], SITE])("a cure that may be unrelated spreads no migration past %s", async (check) => {
  const roles = { web: { hasService: true, keys: DRAINED }, lb: { health: [check], keys: AFTER_WEB } };
  const site = await installedSite(roles);
  const { exit, text } = await site.release({ web: { ...move("8080").web, resources: [MIGRATION] }, lb: NOTE });
  expect([exit, site.passes("probe site", "lb")], text).toEqual([1, true]);
});

describe("a guess at a cure makes no damage harder to undo", () => {
  const WRONG_PORT = move("8080").web;
  const BALANCED = {
    web: { hasService: true, hasPassword: true, health: [], keys: { drain: DRAIN, ...AFTER_DB } },
    db: { hasPassword: true },
    lb: { health: ["probe backends"], keys: AFTER_WEB },
    worker: { nodes: ["x1"], hasPassword: true, keys: AFTER_DB },
  };

  it.each([
    { story: "the cure has a migration", web: WRONG_PORT, lb: { resources: [MIGRATION] } },
    {
      story: "a later node has one",
      web: { ...WRONG_PORT, resources: [{ ...MIGRATION, when: "node.name == 'w3'" }] },
      lb: NOTE,
    },
  ])("$story, so the canary is rolled back", async ({ web, lb }) => {
    const site = await installedSite(BALANCED);
    await expectRelease(site, { web, lb }, 1);
    expect(site.changes).toEqual(["web w1"]);
  });

  it("a role that shares an unchanged password spreads no migration", async () => {
    const site = await installedSite(BALANCED);
    await site.release({ web: { ...WRONG_PORT, resources: [MIGRATION] }, worker: NOTE });
    expect(site.values("web", "port")).toEqual(["8090", "8080", "8080"]);
  });

  it("a rotation is no guess, and passes two databases with a command", async () => {
    const site = await installedSite({ ...BALANCED, db: { nodes: ["db", "db2"], hasPassword: true } });
    site.desk.secrets = { "env:PW": "second-password" };
    await site.desk.audit();
    await expectRelease(site, { db: { resources: [MIGRATION] } });
  });
});

it("a check that waits for its cure does not excuse the same command in another role", async () => {
  const health = ["probe local"];
  const site = await installedSite({ web: { hasService: true, health }, lb: { health, keys: AFTER_WEB } });
  const hasToken = (role: string, node: string): boolean => "token" in site.settings(role, node);
  site.fails = (_, node) =>
    node === "lb"
      ? WEB.some((other) => hasToken("web", other) !== hasToken("lb", "lb"))
      : node === "w2" && hasToken("web", node);

  await expectRelease(site, { web: TOKEN, lb: TOKEN }, 1);
  expect(site.changes).not.toContain("lb lb");
});

/** Kills the run once this many requests have changed a node. Returns false if it ends before that. */
async function releaseUntil(site: ServedSite, changes: Parameters<ServedSite["release"]>[0], requests: number) {
  const { change } = MemoryTransport.prototype;
  let left = requests;
  const spy = vi.spyOn(MemoryTransport.prototype, "change").mockImplementation(function (...request) {
    return left-- > 0 ? change.apply(this, request) : Promise.reject(new ControllerKilled());
  });

  await site.release(changes).catch(() => {});
  spy.mockRestore();
  return left < 0;
}

it("after a kill at any request of a useless cure or its rollback, the next run undoes the cause", async () => {
  let requests = 1;
  for (; ; requests++) {
    const site = await installedSite({ web: { nodes: ["w1", "w2"], health: [], keys: AFTER_DB } });
    if (!(await releaseUntil(site, { db: { settings: { bind: "loopback" } }, web: NOTE }, requests))) break;

    site.desk.nowMs += 3_600_000;
    const { exit, text } = await site.reconcile();
    expect([exit, ...site.values("db", "bind")], `${requests}: ${text}`).toEqual([1, "all"]);
  }
  expect(requests).toBeGreaterThan(5);
}, 120_000);
