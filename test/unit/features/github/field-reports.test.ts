import { expect, it } from "vitest";
import { all, failsOn, PRODUCTION, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";
import { HOUR } from "../../../support/github/team/team.ts";

const CHANGE = role("cart", { limit: "2" });
const UNCHANGED = ["1", "1", "1"];

it("a branch from before another merge does not undo that merge", async () => {
  const team = await shop();
  const old = await team.open(CHANGE);
  await team.command(await team.land(role("api", { db: "db2" })), "/rollcall promote");
  await team.comment(old, "/rollcall plan");
  expect(team.plan(old)).not.toContain("/etc/api");
  team.merge(old);
  await team.reconcile();
  await team.command(old, "/rollcall promote");
  expect(valuesOn(team, "web-01", "db")).toEqual(["db2", "db1", "db1"]);
});

it("a role that a later push takes out of a pull request is neither planned nor promoted", async () => {
  const team = await shop();
  const number = await team.open(all(CHANGE, role("api", { limit: "2" })));
  await team.edit(number, role("api"));
  team.merge(number);
  await team.reconcile();
  expect(team.status(number)).not.toContain("role:api");
  await team.command(number, "/rollcall promote");
  expect(valuesOn(team, "web-01", "limit")).toEqual(["1", "2", "1"]);
});

it("a promotion that waits in the queue does not approve what was merged after it was written", async () => {
  const team = await shop();
  await team.land(all(CHANGE, role("api", { limit: "2" })));
  const hotfix = await team.land(role("cart", { limit: "3" }));
  team.world.now += 1000;
  const writtenAt = team.world.now;
  const later = await team.land(role("api", { limit: "9" }));
  for (const body of ["/rollcall promote --all", "/rollcall promote role:api --partial"]) {
    const { reply } = await team.comment(hotfix, body, "octocat", writtenAt);
    await team.reconcile();
    expect(valuesOn(team, "web-01", "limit"), body).toEqual(UNCHANGED);
    expect(reply).toContain(`#${later} changed role:api after you commented`);
  }
  await team.command(hotfix, "/rollcall promote --all");
  expect(valuesOn(team, "web-01", "limit")).toEqual(["9", "3", "1"]);
});

it("an approval survives a merge that changes nothing of its role", async () => {
  const stages = [
    { name: "staging", match: [STAGING], soak: "30m" },
    { name: "production", approval: "manual" },
  ];
  const team = await shop({ fleet: { stages } });
  await team.command(await team.land(CHANGE), "/rollcall promote");
  await team.land(role("api", { limit: "5" }));
  team.world.now += HOUR;
  await team.reconcile({ isScheduled: true });
  expect(valuesOn(team, "web-01", "limit")).toEqual(["1", "2", "1"]);
});

it("a promotion on a pull request that is still open releases nothing", async () => {
  const team = await shop();
  await team.land(CHANGE);
  const { exitCode } = await team.command(await team.open(role("cart", { limit: "3" })), "/rollcall promote");
  expect([exitCode, valuesOn(team, "web-01", "limit")]).toEqual([2, UNCHANGED]);
});

it("a merge whose run is canceled before it starts says so, and the next run finishes it", async () => {
  const team = await shop();
  const number = await team.land(CHANGE, { isCanceled: () => true });
  expect(team.notices(number)).toEqual([expect.stringContaining("canceled")]);
  await team.reconcile({ isScheduled: true });
  expect(team.status(number)).toContain("waiting for the next stage");
});

it("a status does not stay open after its roles were promoted one by one on another pull request", async () => {
  const team = await shop();
  const number = await team.land(all(CHANGE, role("api", { limit: "2" })));
  const other = await team.open(role("mail", { limit: "2" }));
  for (const unit of ["role:api", "role:cart"]) await team.command(other, `/rollcall promote ${unit} --partial`);
  expect([team.status(number), valuesOn(team, "web-02", "limit")]).toEqual([
    expect.stringContaining("Rollout: applied"),
    ["2", "2", "1"],
  ]);
});

it("a failure during an outage of GitHub gets its comment from the next scheduled run, and only once", async () => {
  const team = await shop();
  const number = await team.land(CHANGE);
  await team.comment(number, "/rollcall promote");
  await team.reconcile({ forge: null, faults: PRODUCTION.map(failsOn) });
  for (const _ of [1, 2]) await team.reconcile({ isScheduled: true });
  expect(team.notices(number).slice(1)).toEqual([expect.stringMatching(/failed on `web-0\d`/)]);
});

it("a retry that fails in the same way notifies again", async () => {
  const team = await shop();
  const faults = [failsOn(STAGING)];
  const number = await team.land(CHANGE, { faults });
  await team.command(number, "/rollcall retry", { faults });
  expect(team.notices(number)).toEqual(Array(2).fill(expect.stringContaining("failed on `stg-01`")));
});

it("many pushes make one comment, and quoting rollcall's advice is no command", async () => {
  const team = await shop();
  const number = await team.open(CHANGE);
  for (const limit of ["3", "4"]) await team.edit(number, role("cart", { limit }));
  expect(team.comments(number)).toHaveLength(1);
  team.merge(number);
  await team.reconcile();
  await team.command(number, "> /rollcall promote\n\nShould we?");
  expect(valuesOn(team, "web-01", "limit")).toEqual(UNCHANGED);
});

it("a command whose job is run again does not repeat what it did", async () => {
  const team = await shop();
  const number = await team.land(CHANGE);
  const { id } = await team.command(number, "/rollcall pause");
  await team.command(number, "/rollcall resume");
  await team.answer(id);
  expect(team.status(number)).toContain("waiting for the next stage");
});
