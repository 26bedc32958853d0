import * as fc from "fast-check";
import { expect, it } from "vitest";
import { DRAIN, installedSite, type ServedSite } from "../../support/engine/served-site.ts";
import { isDeep, SEARCH_SEED } from "../../tiers.ts";

const AFTER_DB = { rollout: { after: ["role:db"] } };
const MIGRATION = { type: "command", run: "migrate", creates: "/var/migrated" };
const LAYOUTS = {
  plain: {},
  ordered: { web: { keys: AFTER_DB } },
  drained: { web: { keys: { drain: DRAIN, rollout: { max_unavailable: 1, after: ["role:db"] } } } },
  "only the site is checked": { web: { health: [], keys: AFTER_DB } },
  "the backends request the site": {
    web: { hasService: true, health: ["probe site"], keys: { drain: DRAIN, rollout: { after: ["role:db"] } } },
    lb: { keys: { rollout: { after: ["role:web"] } } },
  },
  "the database's node requests the site": {
    web: { health: [], keys: AFTER_DB },
    lb: { health: [] },
    sitecheck: { nodes: ["db"], health: ["probe site"] },
  },
  "every backend is checked": { lb: { health: ["probe backends"], keys: { rollout: { after: ["role:web"] } } } },
};

const set = (role: string, key: string, ...values: string[]) =>
  fc.constantFrom(...values).map((value) => ({ [role]: { settings: { [key]: value } } }));

const edit = fc.oneof(
  set("db", "bind", "all", "loopback"),
  set("db", "port", "5432", "6432"),
  set("web", "db", "5432", "6432"),
  set("web", "port", "8080", "8090"),
  set("lb", "backend", "8080", "8090"),
  set("firewall", "blocks", "nobody", "w1", "w3"),
  set("web", "note", "a", "b"),
  fc.constant({ db: { settings: { port: "6432" } }, web: { settings: { db: "6432" } } }),
  fc.constant({ web: { settings: { port: "8090" } }, lb: { settings: { backend: "8090" } } }),
  fc.constantFrom("db", "web").map((role) => ({ [role]: { resources: [MIGRATION] } })),
);

const day = fc.record({
  edits: fc.array(edit, { minLength: 1, maxLength: 2 }),
  /** The run is killed at this health check, counted from its start. */
  killedAt: fc.option(fc.nat(40), { freq: 2 }),
  /** This node does not answer for the rest of one run, once that has made a change. */
  silent: fc.option(fc.constantFrom("lb", "w2"), { freq: 2 }),
  retries: fc.boolean(),
});

async function reconcileUntilKilled(site: ServedSite, killedAt: number): Promise<void> {
  const death = new Error("killed");
  let checks = 0;
  site.fails = () => {
    if (checks++ >= killedAt) throw death;
    return false;
  };

  await site.reconcile().catch((error) => expect(error).toBe(death));
  // Requests to other nodes may still be in progress, and must die too.
  await new Promise((resolve) => setTimeout(resolve));
  site.fails = () => false;
  site.desk.nowMs += 3_600_000;
}

async function reconcileWithout(site: ServedSite, node: string): Promise<void> {
  const faults = [];
  site.desk.faults = faults;
  site.desk.afterVisit = () => faults.push({ node, fault: "unreachable" });
  await site.reconcile();
  site.desk.faults = [];
}

it.each(Object.entries(LAYOUTS))(
  "%s: a reconcile that exits 0 leaves every check passing that passed before the merge",
  async (_, layout) => {
    const search = fc.asyncProperty(fc.array(day, { minLength: 1, maxLength: 3 }), async (days) => {
      const site = await installedSite({ ...layout, firewall: { nodes: ["db", "lb"] } });

      for (const { edits, killedAt, silent, retries } of days) {
        const passed = site.listPassing();
        const expectService = ({ exit, text }): void => {
          if (exit === 0) expect(site.listPassing(), text).toEqual(expect.arrayContaining(passed));
        };

        for (const changes of edits) site.change(changes);
        if (killedAt !== null) await reconcileUntilKilled(site, killedAt);
        if (silent !== null) await reconcileWithout(site, silent);
        expectService(await site.reconcile());
        if (!retries) continue;

        for (const role of Object.keys(site.roles)) await site.desk.signal("retry", `role:${role}`);
        expectService(await site.reconcile());
      }
    });
    await fc.assert(search, { seed: SEARCH_SEED, numRuns: isDeep ? 300 : 12 });
  },
  3_600_000,
);
