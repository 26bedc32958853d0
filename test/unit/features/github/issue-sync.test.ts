import { expect, it } from "vitest";
import { GitHubReporter } from "../../../../src/features/github/github-reporter.ts";
import { ALL_ISSUES, IssueSync } from "../../../../src/features/github/issue-sync.ts";
import { answerOf, closeServers, trial } from "../../../support/github/forge-fixture.ts";

closeServers();

const issue = (text: string, state: "open" | "closed" = "open") => ({
  mark: "<!-- rollcall:x -->",
  title: "X",
  body: `<!-- rollcall:x -->\n${text}`,
  state,
  what: "x",
});

it("IssueSync edits an issue at most every 30 seconds, except for the final update", async () => {
  const { forge, world, github } = await trial();
  const reporter = new GitHubReporter(forge, "");
  const issues = new IssueSync(reporter, { now: () => new Date(world.now) }, ALL_ISSUES);
  const edits = () => github.requests.filter((one) => one === "issues/update").length;
  await issues.keep(issue("one"), false);
  await issues.keep(issue("two"), false);
  expect([edits(), world.issues.size]).toEqual([0, 1]);
  world.now += 30_000;
  await issues.keep(issue("three"), false);
  await issues.keep(issue("four"), false);
  expect([edits(), world.issues.get(1)?.body]).toEqual([1, issue("three").body]);
  await issues.keep(issue("four", "closed"), true);
  expect(world.issues.get(1)).toMatchObject({ body: issue("four").body, state: "closed" });
  expect(reporter.problems()).toEqual([]);
});

it("IssueSync creates no issue while listing the existing issues fails", async () => {
  const { forge, world, github } = await trial();
  github.fault({ on: "issues/list-for-repo", kind: "answer", status: 500, times: 99 });
  const reporter = new GitHubReporter(forge, "");
  const issues = new IssueSync(reporter, { now: () => new Date(world.now) }, ALL_ISSUES);
  for (const text of ["one", "two", "three", "four", "five"]) await issues.keep(issue(text), false);
  expect(world.issues.size).toBe(0);
  // It gives up after three failures in a row, so that a rollout does not wait for GitHub at every wave.
  expect(github.requests.length).toBeLessThanOrEqual(13);
  expect(reporter.problems().map(({ code }) => code)).toEqual(["server", "not-tried"]);
  reporter.lastWords();
  expect(answerOf(await forge.permission("octocat"))).toBe("admin");
});
