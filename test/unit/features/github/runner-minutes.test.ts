import { expect, it } from "vitest";
import { MONTH_WORKFLOWS, simulateMonth } from "../../../support/github/team/month.ts";
import { role, shop } from "../../../support/github/team/shop.ts";

it("with unattended updates, only a merge starts the job that plans overlaps", async () => {
  const day = { days: 1, pullRequests: 1, updates: 1 };
  const [jobs] = await simulateMonth(day, MONTH_WORKFLOWS);
  expect(jobs).toEqual({ audit: 1, reconcile: 24 + 2 + 2, rollcall: 3, overlapping: 2, command: 2 });
});

it("a plan adds the interval of the scheduled runs to a soak", async () => {
  const stages = [{ name: "staging", match: ["label:env=staging"], soak: "30m" }, { name: "production" }];
  const team = await shop({ fleet: { stages } });
  expect(team.plan(await team.open(role("api", { limit: "2" })))).toContain("**After 30 min to 1.5 h:** production");
});
