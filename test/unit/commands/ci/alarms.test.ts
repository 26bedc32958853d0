import { expect, it } from "vitest";
import { all, PRODUCTION, role, shop, valuesOn } from "../../../support/github/team/shop.ts";

const checked = (name: string, limit: string) => role(name, { limit, more: "health: [check-cart]\n" });

/** The checks of two roles start to fail on a release of one of them, which an unrelated merge has followed. */
async function afterBadRelease() {
  const fleet = { drift: { heal: true }, github: { allow_comments: ["rollback"] } };
  const team = await shop({ fleet, files: all(checked("api", "1"), checked("cart", "1")) });
  const bad = await team.land(checked("cart", "2"));
  await team.land(role("mail", { limit: "2" }));
  await team.command(bad, "/rollcall promote");
  for (const name of PRODUCTION)
    team.nodes.get(name).program = () => ({ exitCode: valuesOn(team, name, "limit")[1] === "2" ? 1 : 0, output: "" });
  return { team, bad };
}

it("the audit names the release that the unhealthy nodes run, and its advice ends the incident", async () => {
  const { team, bad } = await afterBadRelease();
  await team.land(checked("cart", "3"));
  const { body } = await team.audit();
  expect(team.issues().map(({ title }) => title)).toEqual([`Audit: 2 nodes unhealthy after #${bad} (role:cart)`]);
  const [, advice, place] = /comment `(\/rollcall rollback[^`]*)` on #(\d+)/.exec(body);
  await team.command(Number(place), advice.replace("…", "unhealthy"));
  await team.audit();
  expect([valuesOn(team, "web-02", "limit")[1], team.issues()]).toEqual(["1", []]);
});

it("repairs that fail on the unhealthy nodes open no further issue", async () => {
  const { team, bad } = await afterBadRelease();
  for (const path of ["/etc/api", "/etc/cart"]) team.write("web-01", path, "limit=2\n");
  await team.audit();
  expect((await team.reconcile({ isScheduled: true })).exitCode).toBe(1);
  await team.audit();
  expect(team.issues().map(({ title }) => title)).toEqual([expect.stringContaining(`after #${bad}`)]);
});

it("an audit that may not read pull requests names the commit", async () => {
  const { team, bad } = await afterBadRelease();
  team.forge.pullRequestsOf = async () => ({ kind: "failed", code: "forbidden", message: "403", hint: "" });
  const { body } = await team.audit();
  expect(body).toContain(`commit ${team.pull(bad).commits[0].slice(0, 12)}`);
  expect(body).toContain("/rollcall rollback role:cart --reason");
});
