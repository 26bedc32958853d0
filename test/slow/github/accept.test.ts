import { expect, it } from "vitest";
import { fleet, MergeTrial, node, role, site } from "../../integration/features/github/merge/merge-trial.ts";
import { pushedCommits } from "../../support/git-remote/pushed-commits.ts";
import { closeServers } from "../../support/github/forge-fixture.ts";

closeServers();

const NO_FORCE = { require_code_owner_review: false, require_last_push_approval: false };
const APPROVAL = {
  type: "pull_request",
  parameters: {
    ...NO_FORCE,
    dismiss_stale_reviews_on_push: true,
    required_approving_review_count: 1,
    required_review_thread_resolution: false,
  },
};
const web = (content: string) => ({ "host-roles/web.yaml": role(1, [site(content)]) });

/** One pull request changes a role and another gives it to a second node, so no plan showed the result there. */
async function refusedMerges(needsApproval = true) {
  const trial = await MergeTrial.of(["web-01", "web-02"], {
    "roster/fleet.yaml": fleet(1, { counters: "derived" }),
    "roster/nodes/web-01.yaml": node("web-01"),
    "roster/nodes/web-02.yaml": node("web-02", { roles: [] }),
    ...web("one\n"),
  });
  const { world } = trial.api;
  world.roles.set("hubot", { permission: "write", role_name: "write" });
  if (needsApproval) world.rules.set("main", [APPROVAL]);
  await trial.reconcile();
  const [first, later] = [trial.proposed(web("two\n")), trial.proposed({ "roster/nodes/web-02.yaml": node("web-02") })];
  for (const number of [first, later]) trial.merge(number);
  expect((await trial.reconcile()).result).toMatchObject({ exitCode: 2, document: { error: { code: "escalation" } } });
  const accept = (login: string, more = {}) => trial.comment(later, "/rollcall accept", { login, ...more });
  /** Runs the workflow that the last comment started. */
  const runAccepted = (actor: string) =>
    trial.reconcile({ accept: world.dispatches.at(-1)?.inputs.accept_escalation ?? "", actor });
  const plans = () => trial.comments(later).filter((body) => body.startsWith("<!-- rollcall:escalation -->"));
  return { trial, world, later, accept, runAccepted, plans };
}

it("a refused run posts the combined plan, which runs after a colleague accepts it", async () => {
  const { trial, accept, runAccepted, plans } = await refusedMerges();
  expect(plans()).toEqual([expect.stringMatching(/\/rollcall accept[\s\S]*\+two/)]);
  expect(plans()[0]).not.toContain("web-01 has never answered");
  expect(plans()[0]).toMatch(/web-01.*last answered/);
  const atMs = trial.nowMs;
  // A scheduled run repeats the refusal before the comment is handled.
  trial.nowMs += 60_000;
  await trial.reconcile();
  expect((await accept("hubot", { atMs })).exitCode).toBe(0);
  expect([(await runAccepted("hubot")).result.exitCode, trial.site("web-02")]).toEqual([0, "two\n"]);
  expect(plans()).toEqual([expect.stringContaining('The run was accepted: "hubot accepted the plan"')]);
  expect(JSON.stringify(trial.events("escape"))).toContain("hubot accepted the plan");
  expect((await accept("hubot")).reply).toContain("nothing-to-accept");
});

it("the author of the later merge can use neither the comment nor the input if an approval is required", async () => {
  const { trial, world, accept } = await refusedMerges();
  expect([(await accept("octocat")).reply, world.dispatches]).toEqual([expect.stringContaining("self-approval"), []]);
  const own = await trial.reconcile({ accept: "mine", actor: "OctoCat" });
  expect([own.result.exitCode, own.text]).toEqual([2, expect.stringContaining("requires an approval by someone else")]);
  expect(trial.site("web-02")).toBeUndefined();
  expect((await trial.reconcile({ accept: "read it", actor: "hubot" })).result.exitCode).toBe(0);
});

it("someone who works alone can accept their own merge, also on the issue of the refusal", async () => {
  const { trial, runAccepted } = await refusedMerges(false);
  await trial.comment(trial.openIssues()[0]?.number ?? 0, '/rollcall accept --reason "read it"');
  expect((await runAccepted("octocat")).result.exitCode).toBe(0);
  expect(JSON.stringify(trial.events("escape"))).toContain("octocat accepted the plan: read it");
});

it("an acceptance covers no later commit, and no plan that was posted after the comment", async () => {
  const { trial, later, accept, runAccepted, plans } = await refusedMerges();
  await accept("hubot");
  const atMs = trial.nowMs;
  trial.commit({ "roster/nodes/web-01.yaml": node("web-01", { user: "root" }) }, "direct push");
  expect((await accept("hubot")).reply).toContain("but main is at");
  trial.nowMs += 60_000;
  expect((await runAccepted("hubot")).text).toContain("main has moved");
  expect((await accept("hubot", { atMs })).reply).toContain("had not been posted");
  expect([plans().length, trial.comments(later)]).toEqual([
    1,
    expect.arrayContaining(["A later comment has the current plan."]),
  ]);
  expect(trial.site("web-02")).toBeUndefined();
});

it("an acceptance covers no other plan of the same commit", async () => {
  const { trial, accept, runAccepted } = await refusedMerges();
  await accept("hubot");
  // Without its observed state, the plan can no longer say what web-01 has.
  const { files } = trial.record.observed;
  for (const path of [...files.keys()]) if (path.includes("web-01")) files.delete(path);
  expect((await runAccepted("hubot")).text).toContain("the plan has changed since hubot accepted it");
  expect(trial.site("web-02")).toBeUndefined();
});

it("an acceptance does not cover a rewritten history", async () => {
  const { trial, accept, runAccepted } = await refusedMerges();
  await accept("hubot");
  const files = { "roster/fleet.yaml": fleet(9, { counters: "derived" }) };
  pushedCommits(trial.remote.path, [{ ref: "refs/heads/other", message: "root", parents: [], files }]);
  trial.remote.git("update-ref", "refs/heads/main", "other");
  expect((await runAccepted("hubot")).result).toMatchObject({ document: { error: { code: "not-descending" } } });
});
