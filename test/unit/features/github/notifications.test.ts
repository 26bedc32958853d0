import { expect, it } from "vitest";
import { failsOn, nextCommands, PRODUCTION, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";
import { HOUR } from "../../../support/github/team/team.ts";
import { APPLY, recurringFiles } from "../../../support/units/recurring-desk.ts";

const DAY = 24 * HOUR;
const CHANGE = role("cart", { limit: "2" });
const headlines = (comments: readonly string[]) => comments.map((body) => /^(###|\*\*).*$/m.exec(body)?.[0]);

it("a routine merge notifies three times, and its promotion gets only a reaction", async () => {
  const team = await shop();
  const number = await team.land(CHANGE);
  const { id } = await team.command(number, "/rollcall promote");
  await team.reconcile({ isScheduled: true });
  expect(headlines(team.comments(number))).toEqual([
    "### Rollout: applied",
    "**This merge needs someone with write access: waiting for the next stage.**",
    expect.stringMatching(/^\*\*Done in production\.\*\*/),
  ]);
  expect(team.world.reactions.at(-1)).toMatchObject({ comment: id, content: "+1" });
  expect([team.issues(), valuesOn(team, "web-02", "limit")]).toEqual([[], ["1", "2", "1"]]);
});

it("a change that waits is brought up once more, after two days", async () => {
  const team = await shop();
  const number = await team.land(CHANGE);
  const counts = [];
  for (const hours of [47, 1, 72]) {
    team.world.now += hours * HOUR;
    await team.reconcile({ isScheduled: true });
    counts.push(team.notices(number).length);
  }
  expect(counts).toEqual([1, 2, 2]);
  expect(team.notices(number)[1]).toMatch(/has waited for two days.*`\/rollcall promote`/s);
});

it("a failed canary says in its headline how far the failure reached", async () => {
  const team = await shop();
  const number = await team.land(CHANGE, { faults: [failsOn(STAGING)] });
  expect(team.notices(number)[0]).toMatch(/failed on `stg-01` \(.*production untouched\)/);
  await team.command(number, "/rollcall retry");
  await team.command(number, "/rollcall promote", { faults: PRODUCTION.map(failsOn) });
  expect(team.notices(number).at(-1)).toMatch(/failed on `web-0\d`(?!.*untouched)/);
});

it("production is not called untouched if it has run the drain of the failed canary", async () => {
  const team = await shop();
  const [[path, text]] = Object.entries(CHANGE);
  const drain = `drain: { on: [${PRODUCTION[0]}], out: "true", in: "true" }`;
  const number = await team.land({ [path]: `${text}\n${drain}\n` }, { faults: [failsOn(STAGING)] });
  expect(team.notices(number)[0]).toMatch(/failed on `stg-01`(?!.*untouched)/);
});

it("a canceled run says where it stopped, and the pause that it offers keeps the next run from continuing", async () => {
  const team = await shop();
  const number = await team.land(CHANGE);
  const changed = () => PRODUCTION.filter((name) => valuesOn(team, name, "limit")[1] === "2");
  await team.command(number, "/rollcall promote", { isCanceled: () => changed().length > 0 });
  const [waiting] = PRODUCTION.filter((name) => !changed().includes(name));
  const notice = team.notices(number).at(-1) ?? "";
  expect(notice).toContain(`**The run was canceled before it changed \`${waiting}\`.**`);
  expect(notice).toMatch(/within 1 hour.*`role:cart` is applied on 2 of 3 nodes/s);
  expect(nextCommands(notice)).toEqual(["/rollcall pause", "/rollcall reconcile"]);
  await team.command(number, "/rollcall pause");
  await team.reconcile({ isScheduled: true });
  expect(changed()).toHaveLength(1);
});

it("a round comments on its issue when it fails in production, and again when the next one is overdue", async () => {
  const team = await shop({ fleet: { signatures: "off" } });
  await team.land(recurringFiles());
  team.world.now += DAY;
  await team.reconcile({ isScheduled: true });
  const number = team.issues()[0]?.number ?? 0;
  expect(team.comments(number)).toEqual([]);
  for (const name of PRODUCTION) team.nodes.get(name)?.commands.set(APPLY, { exitCode: 1, output: "disk full" });
  await team.command(number, "/rollcall promote");
  await team.reconcile({ isScheduled: true });
  expect(team.comments(number)).toEqual([expect.stringMatching(/Round 1 of .* failed on `web-0\d`.*disk full/s)]);
  for (const _ of [1, 2]) {
    team.world.now += 20 * HOUR;
    await team.reconcile({ isScheduled: true });
  }
  expect(team.comments(number).slice(1)).toEqual([expect.stringContaining("round 2 is overdue")]);
});
