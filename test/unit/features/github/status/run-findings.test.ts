import { expect, it } from "vitest";
import { all, node, ROLES, role, shop } from "../../../../support/github/team/shop.ts";
import type { Team } from "../../../../support/github/team/team.ts";

const DOWN = 'down: { reason: disk, by: ann, since: "2026-11-30T00:00:00Z", recheck: never }\n';
const DRAIN = 'drain: { on: ["role:lb"], out: take out, in: put back }\n';
const WEB = "roster/nodes/web-02.yaml";

/** Returns a team with a load balancer, whose check fails while `fails` holds. */
async function balancedShop(fails: (isOut: boolean) => boolean): Promise<Team> {
  const files = all(role("api", { more: DRAIN }), role("lb", { more: "health: [probe site]\n" }), node("lb", ["lb"]));
  const team = await shop({ fleet: { stages: [] }, files });

  let isOut = false;
  team.nodes.get("lb").program = (_, run) => {
    if (/take out|put back/.test(run)) isOut = run.includes("take out");
    return run.includes("probe site") && fails(isOut) ? { exitCode: 1, output: "" } : undefined;
  };
  return team;
}

it("the status names a check that fails before and after the merge", async () => {
  const team = await balancedShop(() => true);
  const status = team.status(await team.land(role("cart", { limit: "2" })));
  expect(status).toContain("### Rollout: applied\n");
  expect(status).toContain("- **Failing now:** `health:probe site` of `role:lb` on `lb`");
});

it.each([
  { isBroken: true, headline: "`web-02` did not return to service" },
  { isBroken: false, headline: "no node needs a change" },
])("the end of a node's mark has the headline $headline", async ({ isBroken, headline }) => {
  let hasReturned = false;
  const team = await balancedShop((isOut) => isBroken && hasReturned && !isOut);
  const up = node("web-02", ROLES);
  await team.land({ [WEB]: up[WEB] + DOWN });

  hasReturned = true;
  const status = team.status(await team.land(up));
  expect(status).toContain(`### Rollout: ${headline}\n`);
  expect(/Out of service.*its return to service broke.*next:/.test(status), status).toBe(isBroken);
});
