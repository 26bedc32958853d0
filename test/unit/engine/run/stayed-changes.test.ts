import { describe, expect, it } from "vitest";
import { DRAIN, installedSite, type ServedSite, WEB } from "../../../support/engine/served-site.ts";

const MIGRATION = [{ type: "command", run: "migrate", creates: "/var/migrated" }];
const NOTE = { settings: { note: "new" } };
const LOOPBACK = { settings: { bind: "loopback" } };

const isWhole = (site: ServedSite): boolean => site.listPassing().length === site.listChecks().length;

describe("after a release with a migration has broken its canary", () => {
  async function start(lb: object = {}): Promise<ServedSite> {
    const site = await installedSite({
      web: { hasService: true, health: [], keys: { drain: DRAIN } },
      lb: { health: ["probe backends"], keys: { rollout: { after: ["role:web"] } } },
    });
    await site.release({ web: { settings: { port: "8090" }, resources: MIGRATION }, lb });
    expect(site.values("web", "port")).toEqual(["8090", "8080", "8080"]);
    return site;
  }

  it.each([
    { story: "a useless fix", web: NOTE },
    { story: "a useless fix beside a change of the balancer", web: NOTE, lb: NOTE },
    { story: "a version without steps", web: { keys: { drain: DRAIN, rollout: { health_timeout: "5m" } } } },
  ])("$story reaches no further node, and the right fix passes", async ({ web, lb }) => {
    const site = await start(lb);
    const useless = await site.release({ web });
    expect([useless.exit, site.values("web", "port")], useless.text).toEqual([1, ["8090", "8080", "8080"]]);

    const right = await site.release({ web: { settings: { port: "8080" } } });
    expect([right.exit, isWhole(site)], right.text).toEqual([0, true]);
  });

  it("a retry does not spread it for a change of the balancer", async () => {
    const site = await start(NOTE);
    await site.desk.signal("retry", "role:web");
    expect([(await site.reconcile()).exit, site.values("web", "port")]).toEqual([1, ["8090", "8080", "8080"]]);
  });
});

describe("after a change with a migration has cut the database off", () => {
  async function start(settings: Record<string, string>): Promise<ServedSite> {
    const site = await installedSite({ web: { keys: { rollout: { after: ["role:db"] } } } });
    expect((await site.release({ db: { settings, resources: MIGRATION } })).exit).toBe(1);
    return site;
  }

  it("no run is green before the checks pass, and no audit is needed afterwards", async () => {
    const site = await start(LOOPBACK.settings);
    const exits = [];
    for (const db of [NOTE, { resources: [] }, { settings: { bind: "all" } }])
      exits.push((await site.release({ db })).exit, (await site.reconcile()).exit);
    expect(exits).toEqual([1, 1, 1, 1, 0, 0]);
  });

  it("the right fix stays although one client still fails", async () => {
    const site = await start(LOOPBACK.settings);
    site.fails = (_, node) => node === "w3";
    const { exit } = await site.release({ db: { settings: { bind: "all" } } });
    expect([exit, site.passes("probe site", "lb")]).toEqual([1, true]);
  });

  it("a retry lets the forgotten clients follow", async () => {
    const site = await start({ port: "6432" });
    await site.release({ web: { settings: { db: "6432" } } });
    await site.desk.signal("retry", "role:db");
    const { exit, text } = await site.reconcile();
    expect([exit, isWhole(site)], text).toEqual([0, true]);
  });
});

it("a change that the only witness has missed fails the first run that reaches it", async () => {
  const site = await installedSite({ web: { health: [] } });
  site.desk.faults = [{ node: "lb", fault: "unreachable" }];
  expect((await site.release({ db: LOOPBACK })).exit).toBe(4);

  site.desk.faults = [];
  site.desk.nowMs += 3_600_000;
  expect((await site.reconcile()).exit).toBe(1);
});

it("a reboot whose witness was silent is judged when it is repeated", async () => {
  const site = await installedSite({ web: { health: [] } });
  const { boots } = site.desk.nodes.get("w1");
  site.fails = () => site.desk.nodes.get("w1").boots > boots;
  const faults = [];
  site.desk.faults = faults;
  site.desk.afterVisit = () => faults.push({ node: "lb", fault: "unreachable" });
  await site.desk.restart(null, WEB, { reason: "kernel" });

  site.desk.faults = [];
  const { exit } = await site.desk.restart(null, WEB, { reason: "kernel" });
  expect([exit, site.desk.nodes.get("w3").boots]).toEqual([1, boots]);
});
