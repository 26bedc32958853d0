import { describe, expect, it } from "vitest";
import { mayWrite } from "../../../../../src/model/github/forge.ts";
import { answerOf, closeServers, trial } from "../../../../support/github/forge-fixture.ts";

closeServers();
const MARK = "<!-- rollcall:audit -->";
const BOT = "github-actions[bot]";

describe("rollcall's GitHub issues", () => {
  it("can be opened, edited, closed, reopened and found by label and marker", async () => {
    const { forge, world } = await trial();
    answerOf(await forge.ensureLabel({ name: "rollcall", color: "0e8a16", description: "by rollcall" }));
    answerOf(await forge.ensureLabel({ name: "rollcall", color: "0e8a16", description: "by rollcall" }));
    const made = answerOf(await forge.createIssue({ title: "Drift", body: `${MARK}\nweb-01`, labels: ["rollcall"] }));
    const open = { label: "rollcall", mark: MARK, state: "open" } as const;
    expect(answerOf(await forge.findIssues(open))).toEqual([made]);
    answerOf(await forge.updateIssue(made.number, { body: `${MARK}\nweb-02` }));
    answerOf(await forge.updateIssue(made.number, { state: "closed" }));
    expect(answerOf(await forge.findIssues(open))).toEqual([]);
    expect(answerOf(await forge.findIssues({ ...open, state: "all" }))).toMatchObject([
      { state: "closed", number: made.number },
    ]);
    expect(answerOf(await forge.updateIssue(made.number, { state: "open" })).state).toBe("open");
    expect(world.issues.get(made.number)?.body).toBe(`${MARK}\nweb-02`);
  });

  it("are not confused with pull requests or with issues of another author or marker", async () => {
    const { forge, world } = await trial();
    world.person("mallory", "read");
    const labels = ["rollcall"];
    world.issue("mallory", { body: MARK, labels });
    world.issue(BOT, { body: "<!-- rollcall:rollout -->", labels });
    world.issue(BOT, { body: null, labels });
    world.pull(BOT, {}, { body: MARK, labels });
    for (let index = 0; index < 120; index++) world.issue("mallory", { body: MARK, labels });
    const ours = world.issue(BOT, { body: MARK, labels });
    const found = answerOf(await forge.findIssues({ label: "rollcall", mark: MARK, state: "open" }));
    expect(found.map((one) => one.number)).toEqual([ours.number]);
  });

  it("are not created twice when the response is lost", async () => {
    const { forge, world, github } = await trial();
    github.fault({ on: "issues/create", kind: "lost" });
    const made = answerOf(await forge.createIssue({ title: "Drift", body: MARK, labels: [] }));
    expect([...world.issues.keys()]).toEqual([made.number]);
  });

  it("are refused without a request when the body is too long", async () => {
    const { forge, github } = await trial();
    expect(await forge.createIssue({ title: "x", body: "x".repeat(65_537), labels: [] })).toMatchObject({
      code: "too-large",
    });
    expect(github.requests).toEqual([]);
  });
});

describe("a GitHub user's repository permission", () => {
  it.each([
    ["octocat", "admin", true],
    ["keeper", "maintain", true],
    ["writer", "write", true],
    ["helper", "triage", false],
    ["reader", "read", false],
    ["nobody", "none", false],
  ] as const)("is read for %s as %s", async (login, permission, may) => {
    const { forge, world } = await trial();
    for (const role of ["maintain", "write", "triage", "read"])
      world.person({ maintain: "keeper", write: "writer", triage: "helper", read: "reader" }[role] as string, role);
    const found = answerOf(await forge.permission(login));
    expect([found, mayWrite(found)]).toEqual([permission, may]);
  });

  it("is the base permission of a custom organization role", async () => {
    const { forge, world } = await trial();
    world.person("dev", "write");
    world.roles.set("dev", { permission: "write", role_name: "fleet-operator" });
    expect(answerOf(await forge.permission("dev"))).toBe("write");
  });
});

describe("reading GitHub pull requests", () => {
  it("distinguishes own branches, forks, deleted forks, bots, drafts and merged ones", async () => {
    const { forge, world } = await trial();
    world.person("dependabot[bot]", "none", "Bot");
    const own = world.pull("octocat", { draft: true });
    const fork = world.pull("octocat", { headRepo: "mallory/fleet" });
    const gone = world.pull("octocat", { headRepo: null });
    const bot = world.pull("dependabot[bot]");
    const merged = world.pull("octocat", { merged: true }, { state: "closed" });
    const all = await Promise.all(
      [own, fork, gone, bot, merged].map(async ({ number }) => answerOf(await forge.pullRequest(number))),
    );
    expect(all.map((one) => [one.fromFork, one.authorType, one.draft, one.state])).toEqual([
      [false, "person", true, "open"],
      [true, "person", false, "open"],
      [true, "person", false, "open"],
      [false, "bot", false, "open"],
      [false, "person", false, "merged"],
    ]);
    expect(all[0]).toMatchObject({
      headSha: "a".repeat(40),
      headBranch: "topic",
      baseBranch: "main",
    });
  });

  it("lists the newest open ones of a base branch with one request", async () => {
    const { forge, world, github } = await trial();
    world.pull("octocat");
    world.pull("octocat", { baseBranch: "other" });
    world.pull("octocat", {}, { state: "closed" });
    world.pull("octocat");
    expect(answerOf(await forge.openPullRequests("main", 10)).map(({ number }) => number)).toEqual([4, 1]);
    expect(github.requests).toEqual(["pulls/list"]);
    expect(answerOf(await forge.openPullRequests("main", 1))).toHaveLength(1);
  });

  it("finds a pull request by its merge commit", async () => {
    const { forge, world } = await trial();
    const merged = world.pull("octocat", { merged: true, commits: ["c".repeat(40)] }, { state: "closed" });
    expect(answerOf(await forge.pullRequestsOf("c".repeat(40)))).toMatchObject([
      { number: merged.number, state: "merged" },
    ]);
    expect(answerOf(await forge.pullRequestsOf("d".repeat(40)))).toEqual([]);
  });

  it("counts an approval only if it is the reviewer's latest verdict and they have write access", async () => {
    const { forge, world } = await trial();
    const by = (login: string, ...states: string[]) => states.map((state) => ({ by: login, state }));
    for (const login of ["ann", "ben", "cleo", "dora", "finn"]) world.person(login, "write");
    world.person("eve", "read");
    const reviews = [
      ...by("ann", "CHANGES_REQUESTED", "APPROVED", "COMMENTED"),
      ...by("ben", "APPROVED", "CHANGES_REQUESTED"),
      ...by("cleo", "APPROVED", "DISMISSED"),
      ...by("dora", "COMMENTED"),
      ...by("mallory", "APPROVED"),
      ...by("eve", "APPROVED"),
      { by: "finn", state: "APPROVED", commit: "f".repeat(40) },
    ];
    const { number } = world.pull("octocat", { reviews });
    expect(answerOf(await forge.approvals(number))).toEqual([
      { by: "ann", commit: "a".repeat(40) },
      { by: "finn", commit: "f".repeat(40) },
    ]);
  });

  it("finds a pull request by its head branch, including in a fork", async () => {
    const { forge, world } = await trial();
    const theirs = world.pull("mallory", { headRepo: "mallory/fleet", headBranch: "fix" });
    world.pull("octocat", { headBranch: "fix" });
    expect(answerOf(await forge.pullRequestsFrom("mallory/fleet", "fix"))).toMatchObject([{ number: theirs.number }]);
  });
});

describe("a GitHub workflow dispatch", () => {
  it("is not retried when its response is lost", async () => {
    const { forge, world, github } = await trial({ permissions: ["actions:write"] });
    const first = answerOf(await forge.dispatch("reconcile.yml", "main", { shard: "1/4" }));
    expect(first.run).toBeGreaterThan(0);
    github.fault({ on: "actions/create-workflow-dispatch", kind: "lost" });
    expect(await forge.dispatch("reconcile.yml", "main", {})).toMatchObject({ code: "network" });
    expect(world.dispatches).toHaveLength(2);
  });
});
