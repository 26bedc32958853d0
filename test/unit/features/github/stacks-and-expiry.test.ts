import { expect, it } from "vitest";
import { all, role, shop } from "../../../support/github/team/shop.ts";
import { HOUR, type Team } from "../../../support/github/team/team.ts";

const COMMAND = "  - { type: command, id: migrate, run: touch /etc/migrated, creates: /etc/migrated }\n";
const stagelessShop = (): Promise<Team> => shop({ fleet: { stages: [] } });

it("the upper pull request of a stack is planned against main, and the merge of the whole stack counts as reviewed", async () => {
  const team = await stagelessShop();
  const [below, above] = [
    role("api", { limit: "2" }),
    all(role("api", { limit: "3" }), role("cart", { more: COMMAND })),
  ];
  const lower = await team.open(all(below, role("mail", { db: "db2" })));
  const { headSha, headBranch } = Object.assign(team.pull(lower), { stackBase: "main" });
  const top = team.git.commit([headSha], above);
  const upper = team.world.pull("octocat", {
    headSha: top,
    baseBranch: headBranch,
    baseSha: headSha,
    stackBase: "main",
  }).number;
  await team.check(upper);
  expect(team.plan(upper)).toMatch(/also merges the pull requests below it/);
  expect(team.plan(upper)).toContain("/etc/mail");
  expect(team.plan(upper)).not.toContain(`pull request ${lower}`);
  for (const [number, edits] of [
    [lower, all(below, role("mail", { db: "db2" }))],
    [upper, above],
  ] as const) {
    team.push(edits);
    const pull = { ...team.pull(number), merged: true, commits: [team.git.main] };
    Object.assign(team.world.issues.get(number), { state: "closed", pull });
  }
  expect(await team.reconcile()).toMatchObject({ exitCode: 0, document: { review: { kind: "reviewed" } } });
  expect(team.read("web-02", "/etc/api")).toContain("limit=3");
  expect(team.status(upper)).not.toBe("");
});

it.each([
  ["counts as not reviewed, and says why", false],
  ["is reviewed again after /rollcall plan", true],
])("a pull request whose plan has expired with its check run %s", async (_what, isPlannedAgain) => {
  const team = await stagelessShop();
  const number = await team.open(role("api", { limit: "2" }));
  team.world.now += 91 * 24 * HOUR;
  if (isPlannedAgain) await team.comment(number, "/rollcall plan");
  team.merge(number);
  const { review } = (await team.reconcile()).document as { review: { kind: string } };
  expect(review.kind === "reviewed").toBe(isPlannedAgain);
  expect(JSON.stringify(review).includes("its check run has expired")).toBe(!isPlannedAgain);
});
