import { expect, it } from "vitest";
import { installedSite } from "../../../support/engine/served-site.ts";

const NOTE = { settings: { note: "new" } };
const WEB = { keys: { rollout: { after: ["role:db"] } } };
const databaseLast = (approval?: string) => ({
  stages: [
    { name: "shops", match: ["class:w"] },
    { name: "shared", approval },
  ],
});

it("a role goes after the earlier role in a later stage, if its own stage has no node of that", async () => {
  const site = await installedSite({ web: WEB }, databaseLast());
  expect((await site.release({ db: NOTE, web: NOTE })).exit).toBe(0);
  expect(site.changes).toEqual(["db db", "web w1", "web w2", "web w3"]);
});

it("it waits for that role's promotion, which the plan and the run name", async () => {
  const site = await installedSite({ web: WEB }, databaseLast("manual"));
  site.change({ db: NOTE, web: NOTE });
  expect((await site.desk.plan()).text.replace(/\s+/g, " ")).toContain("role:db on db (after its promotion to shared)");

  const { text } = await site.reconcile();
  expect([site.changes, text]).toEqual([[], expect.stringContaining("rollcall rollout promote role:db")]);

  await site.desk.signal("promote", "role:db");
  expect((await site.reconcile()).exit).toBe(0);
  expect(site.changes).toEqual(["db db", "web w1", "web w2", "web w3"]);
});

it("it waits while that role is paused in an earlier stage", async () => {
  const site = await installedSite(
    { web: WEB },
    { stages: [{ name: "shared", match: ["class:d"] }, { name: "shops" }] },
  );
  await site.desk.signal("pause", "role:db");
  await site.release({ db: NOTE, web: NOTE });
  expect(site.changes).toEqual([]);
});

it("a stage with its own node of the earlier role does not wait for later stages", async () => {
  const site = await installedSite({ web: WEB, db: { nodes: ["db", "w1"] } }, databaseLast("manual"));
  await site.release({ db: NOTE, web: NOTE });
  expect(site.changes).toEqual(["db w1", "web w1", "web w2", "web w3"]);
});
