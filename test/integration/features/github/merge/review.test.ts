import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { fixturePath, RELEASE_COMMITS } from "../../../../compatibility/releases/fixture.ts";
import { pushedCommits } from "../../../../support/git-remote/pushed-commits.ts";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { fleet, MergeTrial, node, role, site } from "./merge-trial.ts";

closeServers();

const NAMES = ["web-01", "web-02"];
const REMOVED = { type: "file", path: "/etc/site", state: "absent" };

const directory = mkdtempSync(join(tmpdir(), "rollcall-settled-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
let kept: ReturnType<typeof firstRun> | null = null;

/** Returns two nodes that have generation 1 applied. */
async function settled(): Promise<MergeTrial> {
  kept ??= firstRun();
  return MergeTrial.from(await kept);
}

async function firstRun() {
  const world = await MergeTrial.of(NAMES, {
    "roster/fleet.yaml": fleet(1),
    "roster/nodes/web-01.yaml": node("web-01"),
    "roster/nodes/web-02.yaml": node("web-02"),
    "host-roles/web.yaml": role(1, [site("one\n")]),
  });
  const first = await world.reconcile();
  expect([first.result.exitCode, first.text]).toEqual([0, expect.stringContaining("role:web")]);
  return world.keptIn(directory);
}

const second = (content: string, generation = 2, version = 2) => ({
  "roster/fleet.yaml": fleet(generation),
  "host-roles/web.yaml": role(version, [site(content)]),
});
const removal = { "roster/fleet.yaml": fleet(2), "host-roles/web.yaml": role(2, [REMOVED]) };

describe("the review check of ci reconcile", () => {
  it("allows a destructive change whose plan was shown on the pull request", async () => {
    const world = await settled();
    const change = world.proposed(removal);
    world.merge(change);
    const { result, run } = await world.reconcile();
    expect(result).toMatchObject({ exitCode: 0, document: { review: { kind: "reviewed", escalations: [] } } });
    expect(NAMES.map((name) => world.site(name))).toEqual([undefined, undefined]);
    expect(run.summaries.at(-1)).toContain(`[#${change}]`);
    expect(world.comments(change)).toHaveLength(1);
  });

  it.each(Object.entries(RELEASE_COMMITS))(
    "accepts the plan that release %s stored for a destructive change",
    async (_, release) => {
      const written = JSON.parse(readFileSync(fixturePath(release, "reviewed-plan.json"), "utf8"));
      const world = await settled();
      const change = world.proposed(removal);
      const [comment] = [...world.api.world.comments.values()];
      const [check] = world.api.world.checks;
      // The release planned the same change in another repository, so only the commit ids are replaced.
      const commits = /base=\w+ head=\w+ merge=\w+ observed=\w+/;
      const [own] = commits.exec(comment.body);
      comment.body = written.comment.replace(commits, own);
      Object.assign(check, { name: written.check.name, summary: written.check.summary.replace(commits, own) });
      world.merge(change);
      const { result } = await world.reconcile();
      expect(result).toMatchObject({ exitCode: 0, document: { review: { kind: "reviewed", escalations: [] } } });
      expect(NAMES.map((name) => world.site(name))).toEqual([undefined, undefined]);
      expect(world.comments(change)).toEqual([expect.stringMatching(/Rollout: applied.*### .*generation 1 → 2/s)]);
    },
  );

  it("logs the approving pull requests, even if the rollout starts in a later run after other merges", async () => {
    const world = await settled();
    const edge = { role: "edge", version: "1", description: "Test.", requires: ["web"] };
    const first = world.proposed({
      ...second("two\n"),
      "host-roles/edge.yaml": JSON.stringify({
        ...edge,
        resources: [{ type: "file", path: "/etc/edge", content: "x\n" }],
      }),
      "roster/nodes/web-02.yaml": node("web-02", { roles: ["web", "edge"] }),
    });
    world.merge(first);
    expect((await world.reconcile({ budgetMs: 0 })).result.exitCode).toBe(1);
    const next = world.proposed({ "roster/fleet.yaml": fleet(3, { rollout: { parallel: "9" } }) });
    const pull = world.api.world.issues.get(next)?.pull;
    // It was approved before its last push.
    Object.assign(pull ?? {}, { reviews: [{ by: "octocat", state: "APPROVED", commit: "e".repeat(40) }] });
    world.merge(next);
    expect((await world.reconcile()).result.exitCode).toBe(0);
    expect(world.events("reviewed", "edge")).toMatchObject([
      {
        pull_requests: [
          { number: next, approved_by: [], approved_earlier: ["octocat"] },
          { number: first, approved_by: ["octocat"], approved_earlier: [] },
        ],
      },
    ]);
    expect(world.record.observed.files.get("fleet.json")).not.toContain("pull_requests");
  });

  it("combines the plans of two pull requests that were merged before the same run", async () => {
    const world = await settled();
    const first = world.proposed(removal);
    const other = world.proposed({
      "roster/fleet.yaml": fleet(3),
      "host-roles/edge.yaml": JSON.stringify({
        role: "edge",
        version: "1",
        description: "Test.",
        resources: [{ type: "file", path: "/etc/edge", content: "x\n" }],
      }),
      "roster/nodes/web-02.yaml": node("web-02", { roles: ["web", "edge"] }),
    });
    world.merge(first);
    world.merge(other);
    const { result } = await world.reconcile();
    expect(result).toMatchObject({ exitCode: 0, document: { review: { kind: "reviewed", escalations: [] } } });
    expect(world.site("web-01")).toBeUndefined();
    expect(world.nodes.get("web-02")?.files.get("/etc/edge")).toBeDefined();
  });

  it("accepts a plan although an earlier merge in the same run changed a workflow", async () => {
    const world = await settled();
    world.merge(world.proposed({ ".github/workflows/other.yml": "name: other\n" }));
    world.merge(world.proposed(removal));
    expect((await world.reconcile()).result).toMatchObject({ exitCode: 0, document: { review: { kind: "reviewed" } } });
  });

  it("rejects the plan of an older commit when the pull request was pushed to afterwards", async () => {
    const world = await settled();
    const change = world.proposed(second("two\n"));
    world.pushedTo(change, removal);
    world.merge(change);
    const { result, text } = await world.reconcile();
    expect(result).toMatchObject({
      exitCode: 2,
      document: { error: { code: "escalation" }, review: { kind: "not-reviewed" } },
    });
    expect(text).toContain("file:/etc/site would be removed");
    expect(JSON.stringify(result.document)).toContain("no plan of the newest commit");
    expect(world.site("web-01")).toBe("one\n");
    expect(world.comments(change).at(-1)).toMatch(
      /^<!-- rollcall:escalation -->\n.*\n.*\n\*\*Not applied.*Held: `role:web`/,
    );
  });

  it.each([
    ["without a pull request", null],
    ["with a plan only in an editable comment", "none"],
    ["with a plan that another app stored", "mallory"],
    ["with a plan that its own workflow may have forged", "workflow"],
  ])("stops a destructive change made %s before contacting any node", async (_what, by) => {
    const world = await settled();
    if (by === null) world.commit(removal, "straight to main");
    else if (by === "workflow")
      world.merge(world.proposed({ ...removal, ".github/workflows/rollcall.yml": "on: push" }));
    else world.merge(world.proposed(removal, by === "none" ? null : by));
    const { result, text, run } = await world.reconcile();
    expect(result).toMatchObject({
      exitCode: 2,
      document: {
        error: { code: "escalation" },
        review: { kind: "not-reviewed", escalations: [{ code: "destructive", nodes: NAMES }] },
      },
    });
    expect(text.trimEnd().split("\n").at(-1)).toContain("accept_escalation");
    expect(run.summaries.at(-1)).toContain("was not reviewed");
    expect(NAMES.map((name) => world.site(name))).toEqual(["one\n", "one\n"]);
    expect(world.openIssues()).toMatchObject([{ title: "Merge not applied: escalation" }]);
    expect(world.record.observed.files.get("fleet.json")).toContain('"unreviewed"');
  });

  it("recomputes the reviewed plan from the pull request, ignoring a forged merge commit id", async () => {
    const world = await settled();
    const unseen = { ref: "refs/heads/forged", message: "what nobody saw", parents: [world.head], files: removal };
    const [forged] = pushedCommits(world.remote.path, [unseen]);
    const change = world.proposed({ "roster/nodes/web-02.yaml": node("web-02", { labels: { a: "b" } }) });
    const [check] = world.api.world.checks.slice(-1);
    Object.assign(check ?? {}, { summary: check?.summary.replace(/merge=\w+/, `merge=${forged}`) });
    world.merge(change);
    world.commit(removal, "straight to main");
    const { result } = await world.reconcile();
    expect(result).toMatchObject({ exitCode: 2, document: { review: { escalations: [{ code: "destructive" }] } } });
    expect(world.site("web-01")).toBe("one\n");
  });

  it("stops an unreviewed change of a node's login user", async () => {
    const world = await settled();
    const change = { "roster/fleet.yaml": fleet(2), "roster/nodes/web-02.yaml": node("web-02", { user: "root" }) };
    world.commit(change, "straight to main");
    const { result, run } = await world.reconcile();
    expect(result).toMatchObject({
      exitCode: 2,
      document: { review: { escalations: [{ code: "trust", nodes: ["web-02"], text: "login: deploy → root" }] } },
    });
    expect(run.summaries.at(-1)).toContain("- **trust**: login: deploy → root");
  });

  it("allows an unreviewed change that is not destructive, and notes that in the summary", async () => {
    const world = await settled();
    world.commit(second("two\n"), "straight to main");
    const { result, run } = await world.reconcile();
    expect(result).toMatchObject({ exitCode: 0, document: { review: { kind: "not-reviewed", escalations: [] } } });
    expect(run.summaries.at(-1)).toContain("it was pushed without a pull request");
    expect(world.site("web-02")).toBe("two\n");
  });

  it("allows adding the first fleet id without review, but not changing it", async () => {
    const world = await settled();
    world.commit({ "roster/fleet.yaml": fleet(2, { fleet: { id: "7c1f0a3b5d7e9f10" } }) }, "migrate");
    expect((await world.reconcile()).result.exitCode).toBe(0);
    world.commit({ "roster/fleet.yaml": fleet(3, { fleet: { id: "0123456789abcdef" } }) }, "rename");
    expect((await world.reconcile()).result.document).toMatchObject({ error: { code: "escalation" } });
  });

  it("can be overridden with a reason, which is stored in the rollout log", async () => {
    const world = await settled();
    const before = world.head;
    world.commit(removal, "straight to main");
    expect((await world.reconcile()).result.exitCode).toBe(2);
    // This reruns a workflow run that was started before this commit.
    const old = await world.reconcile({ accept: "another reason", startedOn: before });
    expect([old.result.exitCode, world.site("web-01")]).toEqual([2, "one\n"]);
    expect(old.text).toContain("the reason given was for");
    const { result, run } = await world.reconcile({ accept: "the disk is full", startedOn: world.head });
    expect(result.exitCode).toBe(0);
    expect(world.site("web-01")).toBeUndefined();
    expect(run.summaries.at(-1)).toMatch(/\*\*OVERRIDE\*\* `role:web` past escalation: "the disk is full" \(octocat\)/);
    expect(JSON.stringify(world.events("escape"))).toContain("the disk is full");
    expect(world.openIssues()).toEqual([]);
  });

  it("stops only destructive changes when GitHub cannot be reached", async () => {
    const world = await settled();
    const change = world.proposed(removal);
    world.merge(change);
    world.api.github.fault({
      on: "repos/list-pull-requests-associated-with-commit",
      kind: "answer",
      status: 503,
      times: 9,
    });
    const down = await world.reconcile();
    expect(down.result).toMatchObject({ exitCode: 2, document: { review: { kind: "not-known" } } });
    expect(down.run.summaries.at(-1)).toContain("the reviewed plan could not be read");
    const without = await world.reconcile({ forge: null });
    expect(without.result.exitCode).toBe(2);
    world.commit(second("three\n", 3, 3), "a plain change instead");
    const plain = await world.reconcile({ forge: null });
    expect(plain.result).toMatchObject({ exitCode: 0, document: { review: { kind: "not-known" } } });
    expect(plain.text).toContain("no GitHub token is set");
  });

  it("is skipped when there is no new commit to apply", async () => {
    const world = await settled();
    const asked = world.api.github.requests.length;
    const { result } = await world.reconcile();
    expect(result).toMatchObject({ exitCode: 0, document: { review: { kind: "nothing-new", escalations: [] } } });
    expect(world.api.github.requests.slice(asked)).not.toContain("repos/list-pull-requests-associated-with-commit");
  });

  it("still finds the reviewed plan when GitHub's test merge commit is gone", async () => {
    const world = await settled();
    const change = world.proposed(removal);
    world.merge(change);
    const merge = world.remote.refs()[`refs/pull/${change}/merge`] ?? "";
    world.remote.git("update-ref", "-d", `refs/pull/${change}/merge`);
    world.remote.git("repack", "-a", "-d", "--quiet");
    expect(() => world.remote.git("cat-file", "-e", merge)).toThrow();
    expect((await world.reconcile()).result).toMatchObject({ exitCode: 0, document: { review: { kind: "reviewed" } } });
  });
});

describe("the generation check of ci reconcile", () => {
  const labelled = { "roster/nodes/web-02.yaml": node("web-02", { labels: { a: "b" } }) };

  it.each(["merge", "squash"] as const)(
    "accepts the %s of a pull request whose generation another merge used meanwhile",
    async (method) => {
      const world = await settled();
      const pulls = [world.proposed({ "roster/fleet.yaml": fleet(2), ...labelled }), world.proposed(second("two\n"))];
      for (const pull of pulls) {
        world.merge(pull, method);
        // A merge commit keeps the branch, so git alone shows the increment.
        const { result, text } = await world.reconcile(method === "merge" ? { forge: null } : {});
        expect(result.exitCode, text).toBe(0);
      }
      expect(world.site("web-01")).toBe("two\n");
    },
  );

  it("stops two pull requests that change the same role until a plan has shown the combined result", async () => {
    const world = await settled();
    const shipped = (version: number) =>
      role(
        version,
        ["site", "other"].map((source) => ({ type: "file", path: `/etc/${source}`, source })),
      );
    const change = (number: number, file: string, text: string) => ({
      "roster/fleet.yaml": fleet(number),
      "host-roles/web.yaml": shipped(number),
      [`host-roles/web/files/${file}`]: text,
    });
    world.commit({ ...change(2, "site", "one\n"), ...change(2, "other", "one\n") }, "ship files");
    await world.reconcile();
    for (const pull of ["site", "other"].map((file) => world.proposed(change(3, file, "two\n")))) world.merge(pull);
    expect((await world.reconcile()).text).toMatch(/no plan showed the combined result.*\/rollcall accept/s);
    expect(world.site("web-01")).toBe("one\n");
    world.merge(world.proposed({ "roster/fleet.yaml": fleet(4) }));
    expect((await world.reconcile()).result.exitCode).toBe(0);
    expect(world.site("web-01")).toBe("two\n");
  });

  it.each([
    ["passes a new secret", "on: schedule\nenv: { TOKEN: x }\n", "reviewed"],
    ["gets a new trigger", "on: pull_request\n", "not-reviewed"],
  ])("trusts the plan only if harmless when the pull request's audit.yml %s", async (_what, text, kind) => {
    const world = await settled();
    world.commit({ ".github/workflows/audit.yml": "on: schedule\n" }, "workflows");
    world.merge(world.proposed({ ...removal, ".github/workflows/audit.yml": text }));
    expect((await world.reconcile()).result.document).toMatchObject({ review: { kind } });
  });

  it("stops a pull request that never incremented the generation, and prints the fix", async () => {
    const world = await settled();
    world.merge(world.proposed({ "roster/fleet.yaml": fleet(2), ...labelled }));
    await world.reconcile();
    world.merge(world.proposed(second("two\n")), "squash");
    const { result, text } = await world.reconcile();
    expect(result).toMatchObject({ exitCode: 2, document: { error: { code: "stale-generation" } } });
    expect(text.trimEnd().split("\n").at(-1)).toBe("  Run: rollcall generation bump --generation 2");
    expect(world.site("web-01")).toBe("one\n");
    expect(world.openIssues()).toMatchObject([{ title: "Merge not applied: stale-generation" }]);
    world.commit({ "roster/fleet.yaml": fleet(3) }, "raise");
    expect((await world.reconcile()).result.exitCode).toBe(0);
    expect(world.site("web-01")).toBe("two\n");
    expect(world.openIssues()).toEqual([]);
  });
});
