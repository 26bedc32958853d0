import { expect, it } from "vitest";
import { encrypted } from "../../../invariants/bad-days/site.ts";
import { all, node, settings } from "../../../support/github/team/shop.ts";
import { Team } from "../../../support/github/team/team.ts";

const LOST = { faults: [{ node: "web-02", fault: "unreachable" }] } as const;

const AFTER_DB = { max_unavailable: 1, after: ["role:db"] };

const role = (name: string, tag: number, rollout = {}, page = "first") => ({
  [`host-roles/${name}.yaml`]: JSON.stringify({
    role: name,
    rollout,
    resources: [
      { type: "env", path: `/etc/${name}`, vars: { PW: { secret_ref: "age:password" }, TAG: `${tag}` } },
      { type: "file", path: `/etc/${name}-page`, content: page },
    ],
  }),
});

/** Returns a team that has merged a new password and a change of both roles. No run has seen the merge. */
async function mergeRotation(beforehand = async (_team: Team) => {}) {
  const nodes = all(node("db-01", ["db"]), node("web-01", ["app"]), node("web-02", ["app"]));
  const team = new Team(settings({ stages: [], github: { allow_comments: ["rollback"] } }));
  team.push(all(nodes, role("db", 1), role("app", 1, AFTER_DB), encrypted(team, "old-value")));
  await team.reconcile({ accept: "the first run" });
  await beforehand(team);

  const pull = await team.open(all(role("db", 3), role("app", 3, AFTER_DB, "second"), encrypted(team, "new-value")));
  team.merge(pull);
  return { team, pull };
}

it("one comment with a reason replaces a leaked password beside an unreachable client", async () => {
  const { team, pull } = await mergeRotation();
  await team.command(pull, '/rollcall start --reason "leaked"', LOST);
  expect(team.read("db-01", "/etc/db")).toContain("new-value");
});

it("a comment that ends the hold of a rollback releases no rotation of another role", async () => {
  const { team, pull } = await mergeRotation(async (team) => {
    const release = await team.land(role("app", 1, AFTER_DB, "second"));
    expect(await team.command(release, '/rollcall rollback --reason "wrong"')).toMatchObject({ exitCode: 0 });
  });

  expect((await team.command(pull, '/rollcall start --reason "corrected"', LOST)).reply).toContain("has ended");
  expect(team.read("db-01", "/etc/db")).toContain("old-value");
});
