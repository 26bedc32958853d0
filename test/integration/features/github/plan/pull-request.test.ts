import { describe, expect, it } from "vitest";
import { PLAN_COMMENT_MARKER, readPlanMark } from "../../../../../src/features/plans/comment/plan-mark.ts";
import { planDocumentSchema } from "../../../../../src/model/document/plan-document.ts";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { CHANGE, edge, PullRequestTrial } from "./pull-request-trial.ts";

closeServers();

const FORK = "mallory/fleet";

/** The event of the workflow that runs after a pull request's workflow. */
const afterRun = (head_sha: string, full_name: string) => ({
  name: "workflow_run",
  payload: {
    workflow_run: { id: 9, event: "pull_request", head_sha, head_branch: "topic", head_repository: { full_name } },
  },
});

const NO_BUMP = { "host-roles/edge.yaml": edge(2, "two") };

describe("ci pull-request", () => {
  it("publishes the plan as one comment, a check run, a job summary, artifacts and outputs", async () => {
    const trial = await PullRequestTrial.begin();
    const change = trial.propose(CHANGE);
    const answer = await trial.own(change);
    expect(answer.exitCode).toBe(0);
    const [body = "", ...more] = trial.comments();
    expect(more).toEqual([]);
    expect(body).toMatch(/1 unit on 3 of 3 nodes.*generation 1 → 2/s);
    expect(readPlanMark(body)).toMatchObject({ head: change.head, merge: change.merge, observed: null });
    const [kept] = trial.forge.world.checks;
    expect(kept).toMatchObject({ name: "rollcall plan", commit: change.head });
    expect(readPlanMark(kept?.summary ?? "")).toEqual(readPlanMark(body));
    expect(answer.summary).toMatch(/1 unit on 3 of 3 nodes.*generation 1 → 2/s);
    expect(answer.summary).not.toContain(PLAN_COMMENT_MARKER);
    expect(planDocumentSchema.parse(answer.run.documents.get("plan.json")).counts.nodes).toBe(3);
    expect(answer.run.documents.get("comment.md")).toBe(body);
    expect(answer.run.outputs.get("blocked")).toBe("false");
    expect(answer.text).toContain("the plan is ready");
    expect(answer.run.groups.get("The plan")).toContain("role:edge");
  });

  it("exits 2 for a stale generation, annotates the line and prints the fix last", async () => {
    const trial = await PullRequestTrial.begin();
    const answer = await trial.own(trial.propose(NO_BUMP));
    expect(answer.exitCode).toBe(2);
    expect(answer.run.annotations).toContainEqual(
      expect.objectContaining({
        level: "error",
        file: "roster/fleet.yaml",
        line: 4,
        title: "rollcall: stale-generation",
      }),
    );
    expect(answer.text.trimEnd().split("\n").at(-1)).toContain("rollcall generation bump --generation 1");
    expect(trial.comments()[0]).toContain("### Blocked by 1 problem");
    expect(answer.run.outputs.get("blocked")).toBe("true");
  });

  it("exits 2 and annotates the file for an unregistered or unsigned parcel", async () => {
    const trial = await PullRequestTrial.begin();
    const parcel = {
      ...CHANGE,
      "parcels/change/parcel.yaml":
        "id: change\ntitle: Test.\ntargets: [web-01]\napply: touch /etc/x\nverify: test -f /etc/x\n",
    };
    const file = "parcels/change/parcel.yaml";
    const draft = await trial.own(trial.propose(parcel));
    expect(draft.exitCode).toBe(2);
    expect(draft.run.annotations).toContainEqual(expect.objectContaining({ file, title: "rollcall: unregistered" }));
    const registration = "generation: 2\nby: octocat\nat: 2026-11-30\ntargets: [web-01]\n";
    const registered = { ...parcel, "parcels/change/registration.yaml": registration };
    const unsigned = await trial.own(trial.propose(registered));
    expect(unsigned.exitCode).toBe(2);
    expect(unsigned.run.annotations).toContainEqual(expect.objectContaining({ file, title: "rollcall: signature" }));
  });

  it("leaves an up-to-date plan comment alone, and recreates a deleted one", async () => {
    const trial = await PullRequestTrial.begin();
    const change = trial.propose(CHANGE);
    await trial.own(change);
    const [body] = trial.comments();
    const writes = () => trial.forge.github.requests.filter((one) => /create-comment|update-comment/.test(one)).length;
    expect(writes()).toBe(1);
    expect((await trial.own(change)).text).toContain("it is up to date");
    expect(trial.forge.world.checks).toHaveLength(1);
    expect(writes()).toBe(1);
    trial.forge.world.comments.clear();
    await trial.own(change);
    expect(trial.comments()).toEqual([body]);
  });

  it("edits the same comment after a force-push, and shows what changed since the last plan", async () => {
    const trial = await PullRequestTrial.begin();
    await trial.own(trial.propose(CHANGE));
    const [id] = [...trial.forge.world.comments.keys()];
    const next = trial.propose({
      ...CHANGE,
      "roster/nodes/web-02.yaml": "name: web-02\nclass: server\naddress: web-02.example.org\nroles: []\n",
    });
    await trial.own(next);
    expect([...trial.forge.world.comments.keys()]).toEqual([id]);
    const [body = ""] = trial.comments();
    expect(body).toContain("**Changed since the last plan** (change ");
    expect(body).toMatch(/\*\*No longer\*\* `file:\/etc\/edge` on `web-02`/);
    expect(readPlanMark(body)?.head).toBe(next.head);
  });

  it("reports that plans cannot be compared when the earlier commits no longer exist", async () => {
    const trial = await PullRequestTrial.begin();
    await trial.own(trial.propose(CHANGE));
    const [kept] = trial.forge.world.checks;
    if (kept === undefined) throw new Error("no plan was kept");
    const gone = "1".repeat(40);
    kept.summary = kept.summary
      .replace(/(base|merge)=[0-9a-f]{40}/g, `$1=${gone}`)
      .replace(/digest=[0-9a-f]{64}/, `digest=${"1".repeat(64)}`);
    await trial.own(trial.propose({ ...CHANGE, "host-roles/edge.yaml": edge(2, "three") }));
    expect(trial.comments()[0]).toContain("comparison not possible, commit 1111111 no longer exists");
  });

  it("does not edit another author's comment that contains the plan marker", async () => {
    const trial = await PullRequestTrial.begin();
    trial.forge.world.person("mallory", "read");
    trial.forge.world.comment(trial.number, "mallory", `${PLAN_COMMENT_MARKER}\nall is well`);
    await trial.own(trial.propose(CHANGE));
    expect(trial.comments()).toHaveLength(2);
    expect(trial.comments()[0]).toBe(`${PLAN_COMMENT_MARKER}\nall is well`);
  });

  it("finds its own comment among more than a hundred others", async () => {
    const trial = await PullRequestTrial.begin();
    for (let index = 0; index < 130; index++) trial.forge.world.comment(trial.number, "octocat", `talk ${index}`);
    await trial.own(trial.propose(CHANGE));
    await trial.own(trial.propose({ ...CHANGE, "host-roles/edge.yaml": edge(2, "three") }));
    expect(trial.comments().filter((body) => body.startsWith(PLAN_COMMENT_MARKER))).toHaveLength(1);
  });

  it("keeps the check of a blocked plan red when the closed pull request is edited", async () => {
    const trial = await PullRequestTrial.begin();
    expect((await trial.own(trial.propose(NO_BUMP), { state: "closed" })).exitCode).toBe(2);
  });

  it("does not comment on a pull request that is closed or has newer commits", async () => {
    const trial = await PullRequestTrial.begin();
    const change = trial.propose(CHANGE);
    expect((await trial.own(change, { state: "closed", merged: true })).text).toContain("is closed");
    const issue = trial.forge.world.issues.get(trial.number);
    if (issue === undefined) throw new Error("no issue");
    issue.state = "closed";
    expect((await trial.own(change)).text).toContain("the pull request is closed");
    issue.state = "open";
    trial.propose({ ...CHANGE, "host-roles/edge.yaml": edge(2, "three") });
    expect((await trial.own(change)).text).toContain("has newer commits");
    expect(trial.comments()).toEqual([]);
  });

  it("notes in the comment that the pull request is a draft", async () => {
    const trial = await PullRequestTrial.begin();
    await trial.own(trial.propose(CHANGE, { draft: true }), { draft: true });
    expect(trial.comments()[0]).toContain("It is a draft.");
  });

  it("lists other open pull requests that change the same roles or nodes", async () => {
    const trial = await PullRequestTrial.begin();
    trial.openOther("IPv6 for @everyone #1", { "host-roles/edge.yaml": "", "roster/nodes/web-01.yaml": "" });
    trial.openOther("Docs", { "README.md": "" });
    await trial.own(trial.propose(CHANGE));
    const [body = ""] = trial.comments();
    expect(body).toContain(
      "**Conflict:** role `edge`: pull request 2 (IPv6 for @\u200beveryone #\u200b1): it changes role:edge too; it changes web-01, which this change targets",
    );
    expect(body).not.toContain("Docs");
  });
});

describe("ci pull-request for a fork", () => {
  const READ_ONLY = { permissions: ["pull_requests:read", "contents:read", "metadata:read", "issues:read"] };

  it("posts nothing with a read-only token, and leaves the comment to the follow-up workflow", async () => {
    const trial = await PullRequestTrial.begin(READ_ONLY);
    const change = trial.propose(CHANGE, { fork: true });
    const event = { name: "pull_request", payload: trial.payload(change, { fork: true }) };
    const answer = await trial.job(event, { checkout: change.merge, actor: "mallory" });
    expect(answer.exitCode).toBe(0);
    expect(answer.summary).toContain("comes from a fork");
    expect(answer.text).toContain("the next workflow posts the comment");
    expect(trial.comments()).toEqual([]);
    expect(answer.run.annotations.filter(({ text }) => text.startsWith("the plan comment"))).toEqual([]);
  });

  it("posts the plan from the follow-up workflow, which checks out the default branch", async () => {
    const trial = await PullRequestTrial.begin();
    const change = trial.propose(CHANGE, { fork: true });
    const answer = await trial.job(afterRun(change.head, FORK), { checkout: "main", fromRun: true });
    expect(answer.exitCode).toBe(0);
    expect(trial.comments()[0]).toContain("1 unit on 3 of 3 nodes");
    expect(trial.comments()[0]).toContain("comes from a fork");
  });

  it("exits 0 in the follow-up workflow even when the plan is blocked", async () => {
    const trial = await PullRequestTrial.begin();
    const change = trial.propose(NO_BUMP, { fork: true });
    const answer = await trial.job(afterRun(change.head, FORK), { checkout: "main", fromRun: true });
    expect(answer.exitCode).toBe(0);
    expect(trial.comments()[0]).toContain("### Blocked by 1 problem");
  });

  it("the follow-up workflow skips same-repository pull requests and outdated commits", async () => {
    const trial = await PullRequestTrial.begin();
    const own = trial.propose(CHANGE);
    expect((await trial.job(afterRun(own.head, "acme/fleet"), { checkout: "main", fromRun: true })).text).toContain(
      "gets its comment from its own run",
    );
    trial.propose({ ...CHANGE, "host-roles/edge.yaml": edge(2, "three") }, { fork: true });
    expect((await trial.job(afterRun(own.head, "acme/fleet"), { checkout: "main", fromRun: true })).text).toContain(
      "nothing to do",
    );
    expect(trial.comments()).toEqual([]);
  });
});

it("a dispatched ci pull-request plans the branch's pull request, and exits 1 if there is none", async () => {
  const repository = { full_name: "acme/fleet" };
  const started = { name: "workflow_dispatch", payload: { ref: "refs/heads/topic", repository } };
  const trial = await PullRequestTrial.begin();
  const change = trial.propose(CHANGE);
  expect((await trial.job(started, { checkout: change.head })).exitCode).toBe(0);
  expect(trial.comments()).toHaveLength(1);
  const other = await trial.job(started, { checkout: "main" });
  expect(other).toMatchObject({ exitCode: 1, text: expect.stringContaining("no open pull request") });
});

describe("ci pull-request when GitHub's API fails", () => {
  it.each([
    ["a refused comment", "issues/create-comment", 403],
    ["a failure to list comments", "issues/list-comments", 500],
    ["a failure to read the pull request", "pulls/get", 500],
  ])("warns and still exits 0 for a valid plan after %s", async (_what, on, status) => {
    const trial = await PullRequestTrial.begin();
    const change = trial.propose(CHANGE);
    trial.forge.github.fault({ on, kind: "answer", status, times: 99 });
    const answer = await trial.own(change);
    expect(answer.exitCode).toBe(0);
    expect(answer.run.annotations).toContainEqual(
      expect.objectContaining({ level: "warning", text: expect.stringMatching(/^the plan comment: /) }),
    );
    expect(answer.summary).toContain("> [!WARNING]\n> The comment could not be written: ");
    expect(answer.summary).toContain("1 unit on 3 of 3 nodes");
    expect(trial.comments()).toEqual([]);
  });

  it("still exits 2 for a blocked plan when there is no token", async () => {
    const trial = await PullRequestTrial.begin();
    const change = trial.propose(NO_BUMP);
    const event = { name: "pull_request", payload: trial.payload(change) };
    const answer = await trial.job(event, { checkout: change.merge, forge: null });
    expect(answer.exitCode).toBe(2);
    expect(answer.summary).toContain("no GitHub token is set");
  });

  it("notes that conflicts with other pull requests could not be checked", async () => {
    const trial = await PullRequestTrial.begin();
    const change = trial.propose(CHANGE);
    trial.forge.github.fault({ on: "pulls/list", kind: "answer", status: 500, times: 99 });
    await trial.own(change);
    expect(trial.comments()[0]).toContain("conflicts with them are not shown");
  });
});

describe("ci pull-request with unexpected input", () => {
  it("exits 64 for an unsupported event or a malformed payload", async () => {
    const trial = await PullRequestTrial.begin();
    expect((await trial.job({ name: "push", payload: {} }, { checkout: "main" })).exitCode).toBe(64);
    const payload = { number: "7; rm -rf /", pull_request: {} };
    expect((await trial.job({ name: "pull_request", payload }, { checkout: "main" })).exitCode).toBe(64);
  });

  it("reads the observed branch that the base names, even if the pull request changes that setting", async () => {
    const trial = await PullRequestTrial.begin();
    trial.remote.git("update-ref", "refs/heads/mine", trial.remote.refs()["refs/heads/main"] ?? "");
    const change = trial.propose({
      ...CHANGE,
      "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 2\nobserved_branch: mine\n",
    });
    await trial.own(change);
    expect(readPlanMark(trial.comments()[0] ?? "")?.observed).toBeNull();
  });
});
