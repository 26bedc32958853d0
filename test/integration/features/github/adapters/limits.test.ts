import { expect, it } from "vitest";
import { answerOf, closeServers, trial } from "../../../../support/github/forge-fixture.ts";
import { role, shop } from "../../../../support/github/team/shop.ts";
import { MINUTE } from "../../../../support/github/team/team.ts";

closeServers();

it("finds the pull request of a merge that GitHub has not indexed yet", async () => {
  const { world, forge } = await trial();
  const [first, last, direct] = ["a".repeat(40), "b".repeat(40), "c".repeat(40)];
  const merged = Object.assign(world.pull("octocat", { merged: true, commits: [first, last] }), { state: "closed" });
  const numbersOf = async (commit: string, unindexedLookups: number) => {
    Object.assign(world, { unindexedLookups });
    return answerOf(await forge.pullRequestsOf(commit)).map(({ number }) => number);
  };
  expect(await numbersOf(last, 1000)).toEqual([merged.number]);
  expect(await numbersOf(first, 4)).toEqual([merged.number]);
  expect(await numbersOf(first, 1000)).toEqual([]);
  expect(await numbersOf(direct, 0)).toEqual([]);
});

it("leaves requests for /rollcall pause after 50 pushes to 30 open pull requests, and after any more", async () => {
  const { github, world, forge } = await trial();
  world.person("octocat", "write");
  const team = await shop({ world, forge });
  const waiting = await team.land(role("api", { limit: "2" }));
  const open = Array.from({ length: 30 }, (_, index) => {
    const headSha = team.git.commit([team.git.main], role("cart", { db: `db-${index}` }));
    return world.pull("octocat", { headSha, headBranch: `update-${index}` }).number;
  });
  const push = (count: number) => {
    world.now += MINUTE / 2;
    return team.edit(open[count % 30] ?? 0, role("cart", { limit: `${count + 2}` }));
  };
  const before = github.requests.length;
  for (let count = 0; count < 50; count++) await push(count);
  expect(open.filter((number) => team.plan(number) === "")).toEqual([]);
  expect(github.requests.length - before).toBeLessThan(450);

  world.hourLimit -= forge.requestsLeft() - 200;
  for (let count = 50; count < 55; count++) await push(count);
  expect(forge.requestsLeft()).toBe(195);
  expect(await team.comment(waiting, "/rollcall pause")).toMatchObject({ exitCode: 0 });
});

it("believes a commit's author only if that account or GitHub has signed it", async () => {
  const { world, forge } = await trial();
  const author = "renovate[bot]";
  const pushed = [author, "web-flow", "octocat", null].map((signer, index) => ({
    sha: String(index).repeat(40),
    author,
    signer,
  }));
  const commits = answerOf(await forge.pullRequestCommits(world.pull(author, { pushed }).number));
  expect(commits.map(({ verifiedAuthor }) => verifiedAuthor)).toEqual([author, author, null, null]);
});
