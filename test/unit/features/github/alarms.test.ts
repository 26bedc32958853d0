import { expect, it } from "vitest";
import { all, PRODUCTION, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";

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

it.each([
  ["no issue is open", false],
  ["the audit's issue is open for the edit", true],
])(
  "a run that finds the alarm first while %s names the release there, and the audit adds no issue",
  async (_, isOpen) => {
    const { team, bad } = await afterBadRelease();
    const node = team.nodes.get("web-01");
    const failing = node.program;
    for (const name of PRODUCTION) team.nodes.get(name).program = () => ({ exitCode: 0, output: "" });
    team.write("web-01", "/etc/cart", "limit=2\n");
    const { number } = await team.audit();
    if (!isOpen) team.world.issues.get(number).state = "closed";
    node.program = failing;
    await team.reconcile({ isScheduled: true });
    expect(team.issues()).toEqual([
      expect.objectContaining({ number, title: expect.stringContaining(`after #${bad}`) }),
    ]);
    expect(team.comments(number).length).toBe(Number(isOpen));
    const [, advice, place] = /comment `(\/rollcall rollback[^`]*)` on #(\d+)/.exec(team.issues()[0].body);
    await team.audit();
    expect(team.issues().map((issue) => issue.number)).toEqual([number]);
    await team.command(Number(place), advice.replace("…", "unhealthy"));
    await team.audit();
    expect(team.issues()).toEqual([]);
  },
);

it("an audit that may not read pull requests takes their numbers from the log, and names the commit of a push", async () => {
  const { team, bad } = await afterBadRelease();
  team.push(checked("api", "2"));
  await team.reconcile({ accept: "a direct push" });
  team.nodes.get(STAGING).program = () => ({ exitCode: 1, output: "" });
  team.forge.pullRequestsOf = async () => ({ kind: "failed", code: "forbidden", message: "403", hint: "" });
  const { body } = await team.audit();
  expect(body).toContain(`Its last change there was #${bad}`);
  expect(body).toContain(`commit ${team.git.main.slice(0, 12)}`);
  expect(body).toContain("/rollcall rollback role:api --stage staging --reason");
});
