import { expect, it } from "vitest";
import { closeServers, trial } from "../../../../support/github/forge-fixture.ts";
import { dataImage, dataStacks } from "../../../../support/github/team/pending-updates.ts";
import { node, role, STAGING, settings, shop } from "../../../../support/github/team/shop.ts";

closeServers();
const BOT = "renovate[bot]";
const FLEET = { stages: [], github: { unattended: [BOT] } };

it("both jobs of a merge make at most 40 requests while 15 unrelated updates are open", async () => {
  const { world, forge, github } = await trial({
    permissions: [
      "issues:write",
      "pull_requests:write",
      "checks:write",
      "statuses:write",
      "contents:read",
      "metadata:read",
    ],
  });
  world.person(BOT, "write", "Bot");
  const team = await shop({ fleet: FLEET, files: dataStacks(16), world });
  const numbers = [];
  for (let index = 0; index < 16; index++) numbers.push(await team.open(dataImage(index, 1), BOT));

  team.forge = forge;
  team.merge(numbers[0]);
  await team.replan();
  expect((await team.reconcile()).document).toMatchObject({ not_told: [], review: { kind: "reviewed" } });
  expect(team.read(STAGING, "/srv/data0/compose.yaml")).toContain("app:1.1");
  expect(github.requests.length).toBeLessThanOrEqual(40);
});

it("an update is planned again only after a change that can concern its role", async () => {
  const files = dataStacks(1);
  files["host-roles/data0.yaml"] += "requires: [mail]\n";
  const team = await shop({ fleet: FLEET, files });
  const number = await team.open(dataImage(0, 1), BOT);
  const editByHand = async (path: string) => {
    team.write(STAGING, path, "edited\n");
    await team.audit();
    await team.reconcile({ isScheduled: true });
  };

  for (const [event, isPlanned, happen] of [
    ["a merge of another role", false, () => team.land(role("api", { limit: "2" }))],
    ["a hand edit of another role", false, () => editByHand("/etc/cart")],
    ["a merge of a role that it follows", true, () => team.land(role("mail", { limit: "2" }))],
    ["a new node", true, () => team.land(node("web-03", ["api"]))],
    ["a setting", true, () => team.land(settings({ ...FLEET, rollout: { on_failure: "print" } }))],
    ["a hand edit of its own role", true, () => editByHand("/etc/data0")],
  ]) {
    const before = team.plan(number);
    await happen();
    expect(team.plan(number) !== before, event).toBe(isPlanned);
  }
});
