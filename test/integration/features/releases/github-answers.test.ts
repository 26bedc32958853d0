import { expect, it } from "vitest";
import { classifyMergeRefusal } from "../../../../src/features/github/adapters/releases.ts";
import { MERGED_BY_RELEASE } from "../../../../src/features/releases/build-records.ts";
import { closeServers, trial } from "../../../support/github/forge-fixture.ts";
import { ApplicationCi, commitOf, MANIFEST, SHOP } from "../../../support/github/team/application-ci.ts";

closeServers();
const APPLIED = "0 applied applied";
const VIOLATION = "Repository rule violations found\n\n";
const LIMIT = {
  status: 403,
  message: "API rate limit exceeded",
  headers: { "x-ratelimit-remaining": "0", "x-ratelimit-reset": "2147483647" },
};

const lastComment = ({ team }: ApplicationCi) => [...team.world.comments.values()].at(-1).body;

it.each([
  ["502 for the merge", { on: "pulls/merge", status: 502, times: 24 }],
  ["a slow check", { on: "pulls/merge", status: 405, message: 'Required status check "e2e" is expected.', times: 6 }],
  ["a slow scan", { on: "pulls/merge", status: 405, message: "Waiting for Code Scanning results.", times: 12 }],
  ["429 without a reason", { on: "pulls/merge", status: 429, message: "Too Many Requests", times: 2 }],
  ["403 with a time to retry", { on: "pulls/get", status: 403, headers: { "retry-after": "30" }, times: 2 }],
  ["404 for the new pull request", { on: "pulls/get", status: 404, times: 8 }],
  ["a branch that is not visible yet", { on: "pulls/create", status: 422 }],
  ["a rate limit after the merge", { on: "actions/list-workflow-runs", ...LIMIT, times: 2 }],
])("the job waits for the end of %s", async (_fault, fault) => {
  const ci = await ApplicationCi.start();
  ci.api.github.fault({ kind: "answer", ...fault });
  expect([(await ci.release(1)).ending, ci.tags()]).toEqual([APPLIED, [1, 1]]);
});

it.each(["createCheck", "createComment"])(
  "a build is deployed although %s has failed for its plan",
  async (request) => {
    const ci = await ApplicationCi.start();
    ci.team.forge[request] = async () => ({ kind: "failed", code: "server", message: "502", hint: "" });
    expect([(await ci.release(1)).ending, ci.tags()]).toEqual([APPLIED, [1, 1]]);
  },
);

it("the message of a release's merge does not replace the plan of a pull request without a build", async () => {
  const ci = await ApplicationCi.start();
  const { team } = ci;
  team.forge.createCheck = async () => ({ kind: "failed", code: "server", message: "502", hint: "" });
  team.merge(await team.open({ [MANIFEST]: SHOP.replace('"0"', '"1"') }));
  team.git.bodies.set(team.git.main, MERGED_BY_RELEASE);
  expect([(await team.reconcile()).exitCode, ci.tags()]).toEqual([2, [0, 0]]);
});

it("a plan is stored after a 502", async () => {
  const { forge, github } = await trial();
  github.fault({ on: "checks/create", kind: "answer", status: 502 });
  await forge.createCheck({ commit: commitOf(1), name: "plan", title: "Plan", text: "its mark" });
  expect(await forge.findChecks(commitOf(1), "plan")).toMatchObject({ value: [{ text: "its mark" }] });
});

it("a commit status is set after a 502", async () => {
  const { forge, github, world } = await trial({ permissions: ["statuses:write"] });
  github.fault({ on: "repos/create-commit-status", kind: "answer", status: 502 });
  await forge.setCommitStatus(commitOf(1), { context: "plan", state: "pending", description: "", url: null });
  expect(world.statuses).toMatchObject([{ state: "pending" }]);
});

it("a rate limit that outlasts the job does not make a merged build a failure", async () => {
  const ci = await ApplicationCi.start();
  ci.api.github.fault({ on: "actions/list-workflow-runs", kind: "answer", ...LIMIT, times: 99 });
  expect([(await ci.release(1)).ending, ci.tags()]).toEqual(["1 timed-out rollout-timeout", [1, 1]]);
});

it.each([
  ["2 needs-person unsigned", "Commits must have verified signatures"],
  ["2 needs-person merge-refused", "At least 1 approving review is required"],
  ["1 timed-out merge-timeout", "2 of 3 required status checks are expected"],
])("the job ends with %s, and only the pull request says: %s", async (ending, reason) => {
  const ci = await ApplicationCi.start();
  ci.api.github.fault({ on: "pulls/merge", kind: "answer", status: 405, message: VIOLATION + reason, times: 99 });
  const result = await ci.release(1, { timeoutMs: 60_000 });
  expect(result).toMatchObject({ ending, text: expect.not.stringContaining(reason) });
  expect(lastComment(ci)).toContain(reason);
});

it("a plan that waits for an approval needs a person, and the repeated job continues", async () => {
  const ci = await ApplicationCi.start();
  const { runs } = ci.team.world;
  const block = () =>
    runs.push({ workflow: "pull-request.yml", commit: ci.team.pull(1).headSha, conclusion: "action_required" });
  expect((await ci.release(1, { pauses: [block] })).ending).toBe("2 needs-person plan-approval");
  expect(lastComment(ci)).toContain("approve the run");

  runs.pop();
  expect(await ci.release(1)).toMatchObject({ ending: APPLIED, number: 1 });
});

it.each(["cancelled", "skipped", "failure"])("a valid plan whose run ended as %s is not merged", async (conclusion) => {
  const ci = await ApplicationCi.start();
  const end = () =>
    ci.team.world.runs.push({ workflow: "pull-request.yml", commit: ci.team.pull(1).headSha, conclusion });
  expect(await ci.release(1, { pauses: [end] })).toMatchObject({
    ending: "1 failed plan-failed",
    text: expect.stringContaining("run the check again"),
  });
});

it.each([
  ['Required status check "approval" is in progress.', "check-running"],
  ["2 of 3 required status checks have not succeeded: 1 expected and 1 failing.", "rule"],
  [
    'New changes require approval from someone other than the last pusher. Required status check "a" is queued.',
    "rule",
  ],
  ["Base branch was modified. Review and try the merge again.", "not-ready"],
  ["Squash merges are not allowed on this repository.", "method"],
  ["Something new.", "rule"],
])("the refusal %j counts as %s", (message, kind) => {
  expect(classifyMergeRefusal(message).kind).toBe(kind);
});
