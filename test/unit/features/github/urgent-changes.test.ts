import { expect, it } from "vitest";
import { runCiAudit } from "../../../../src/features/github/audit/audit.ts";
import { all, nextCommands, role, shop, valuesOn } from "../../../support/github/team/shop.ts";
import { HOUR, type Team } from "../../../support/github/team/team.ts";

const cart = (limit: string) => role("cart", { limit, more: "rollout: { after: [role:api] }\n" });
const people = (keys: string) => role("mail", { more: `  - { type: user, name: dev2, ${keys} }\n` });
const auditExit = async (team: Team) => (await runCiAudit(team.job("schedule", {}))).exitCode;

it("the plan, the replies and the status name the pull request that holds a hotfix, and its promotion frees both", async () => {
  const team = await shop({ files: cart("1") });
  const waiting = await team.land(role("api", { db: "db2" }));
  const hotfix = await team.open(cart("2"));
  const held = new RegExp(`role \`cart\` cannot reach .*web.* before role \`api\`, from #${waiting}`);
  expect(team.plan(hotfix).split("<details")[0]).toMatch(held);
  team.merge(hotfix);
  await team.reconcile();
  expect((await team.command(hotfix, '/rollcall promote --reason "outage"')).reply).toMatch(held);
  for (const what of ["role:cart", "web-01"])
    expect((await team.command(hotfix, `/rollcall apply ${what}`)).reply).toMatch(held);
  expect(team.status(hotfix)).toMatch(held);
  team.world.now += 49 * HOUR;
  await team.reconcile({ isScheduled: true });
  expect(team.notices(hotfix).at(-1)).toContain("has waited for two days");
  expect(team.notices(hotfix).at(-1)).toMatch(held);
  await team.command(waiting, "/rollcall promote");
  expect(valuesOn(team, "web-02", "limit")).toEqual(["1", "2", "1"]);
  expect(team.status(hotfix)).not.toContain("Held");
});

it("roles of one pull request do not count as holding each other", async () => {
  const team = await shop({ files: cart("1") });
  const number = await team.land(all(cart("2"), role("api", { db: "db2" })));
  expect(team.comments(number).join()).not.toContain("cannot reach");
  expect((await team.command(number, "/rollcall promote")).reply).toBe("");
});

it("the reply to a promotion names a freeze that holds it", async () => {
  const team = await shop();
  const number = await team.land(role("cart", { limit: "2" }));
  await team.comment(number, '/rollcall freeze --reason "holidays"');
  const { reply } = await team.command(number, "/rollcall promote");
  expect(reply).toMatch(/frozen by octocat: holidays.*--except role:cart/s);
});

it("an offboarding during a freeze fails the audit, whose advice lets only that role pass", async () => {
  const team = await shop({ fleet: { stages: [] }, files: people("shell: /bin/bash") });
  const other = await team.open(role("api", { limit: "2" }));
  await team.comment(other, '/rollcall freeze --reason "holidays" --until 2w --except role:cart');
  team.merge(other);
  await team.reconcile();
  expect(await auditExit(team)).toBe(0);
  const number = await team.land(people("state: absent"));
  expect(team.plan(number)).toContain("After the freeze");
  expect(team.plan(number)).not.toContain("On merge");
  expect(await auditExit(team)).toBe(1);
  const [issue] = team.issues();
  expect(issue.title).toBe("Audit: revoked access still works on 3 nodes");
  expect(issue.body).toContain("user:dev2");
  const [advice] = nextCommands(issue.body);
  await team.command(issue.number, advice.replace("…", "holidays"));
  expect(advice).toContain("--except role:cart role:mail");
  expect([team.nodes.get("web-02").users.has("dev2"), await auditExit(team)]).toEqual([false, 0]);
  expect(valuesOn(team, "web-02", "limit")[0]).toBe("1");
  team.world.now += 14 * 24 * HOUR;
  await team.reconcile({ isScheduled: true });
  expect(valuesOn(team, "web-02", "limit")[0]).toBe("2");
});

const sudoers = (keys: string) =>
  role("mail", {
    more: `  - { type: directory, path: /etc/sudoers.d }\n  - { type: file, path: /etc/sudoers.d/dev, ${keys} }\n`,
  });
const RULE = 'mode: "0440", content: "dev ALL=(ALL) ALL\\n"';
const rules = (...lines: string[]) => sudoers(`mode: "0440", content: ${JSON.stringify(`${lines.join("\n")}\n`)}`);

it.each([
  ["a removed rule", rules("dev ALL=(ALL) ALL", "ops ALL=(ALL) ALL"), rules("ops ALL=(ALL) ALL"), 1],
  ["a wider rule", rules("dev ALL=/bin/ls"), rules("# On call", "dev ALL=(ALL) ALL"), 0],
  ["a removed group", people("groups: [root]"), people("groups: []"), 1],
  ["a locked shell", people("shell: /bin/bash"), people("shell: /usr/sbin/nologin"), 1],
  ["a removed sudoers file", sudoers(RULE), sudoers("state: absent"), 1],
  ["a new group", people("groups: []"), people("groups: [root]"), 0],
  ["another login shell", people("shell: /bin/bash"), people("shell: /bin/sh"), 0],
  ["a new sudoers file", role("mail"), sudoers(RULE), 0],
])(
  "while %s waits for its promotion, the audit fails only if access is revoked",
  async (_name, files, change, exit) => {
    const team = await shop({ files });
    await team.land(change);
    expect(await auditExit(team)).toBe(exit);
  },
);

it("a pause on an open pull request keeps its merge from every node until the resume", async () => {
  const team = await shop();
  const number = await team.open(role("cart", { limit: "2" }));
  await team.command(number, "/rollcall pause role:cart");
  team.merge(number);
  await team.reconcile();
  expect(valuesOn(team, "stg-01", "limit")).toEqual(["1", "1", "1"]);
  await team.command(number, "/rollcall resume role:cart");
  expect(valuesOn(team, "stg-01", "limit")).toEqual(["1", "2", "1"]);
});
