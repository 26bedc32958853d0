import { describe, expect, it } from "vitest";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { countGit } from "../../../adapters/git/count-git.ts";
import { fleet, MergeTrial, node, role, site } from "./merge-trial.ts";

closeServers();

const NAMES = ["web-01", "web-02"];

async function first(more: object = {}, machine: object = {}): Promise<MergeTrial> {
  const world = await MergeTrial.of(NAMES, {
    "roster/fleet.yaml": fleet(1, more),
    "roster/nodes/web-01.yaml": node("web-01"),
    "roster/nodes/web-02.yaml": node("web-02", machine),
    "host-roles/web.yaml": role(1, [site("one\n")]),
  });
  world.recordsInGit = true;
  return world;
}

const broken = {
  node: "web-01",
  fault: "effect-fails",
  step: 0,
  operation: 0,
  code: "command-failed",
  detail: "no room",
  done: false,
} as const;

describe("ci reconcile", () => {
  it("pushes for the lock, before each wave, and once at its end", async () => {
    const world = await first();
    const commands = await countGit(async () => void (await world.reconcile()));
    expect(commands.filter((command) => command === "push")).toHaveLength(4);
  });

  // upgrade-rollout/15.progress
  it("opens a tracking issue for each rollout, and closes it when the rollout finishes", async () => {
    const world = await first();
    const { result, run } = await world.reconcile();
    expect(result.exitCode).toBe(0);
    const issues = [...world.api.world.issues.values()];
    expect(issues).toMatchObject([
      { title: "Rollout of role:web, generation 1", state: "closed", labels: ["rollcall"] },
    ]);
    expect(issues[0]?.body).toMatch(/^<!-- rollcall:rollout id=role:web@[0-9a-f]{12} -->\n/);
    expect(run.summaries.length).toBeGreaterThan(2);
    expect(run.summaries.some((text) => text.includes("**running**"))).toBe(true);
    expect(run.summaries.at(-1)).toMatch(
      /\*\*all units applied\*\*[\s\S]*\| `role:web` \| \*\*applied\*\* \| .* \| 2 of 2 \| 0 \|/,
    );
    expect([...run.documents.keys()]).toEqual(["reconcile.json", "review.json", "plan.json"]);
  });

  it("reports that a unit is waiting for rollout.hours instead of claiming that all is applied", async () => {
    const world = await first({ rollout: { hours: "Sat,Sun 09:00-17:00 UTC" } });
    const { result, run } = await world.reconcile({ isScheduled: true });
    expect(result.exitCode).toBe(0);
    expect(run.summaries.at(-1)).toContain("**outside its time window: role:web");
    expect(world.site("web-01")).toBeUndefined();
  });

  it("lists observe-only units in the summary of a successful run", async () => {
    const world = await first();
    const observing = {
      role: "host",
      version: 1,
      description: "Base.",
      mode: "observe",
      resources: [{ type: "directory", path: "/srv/a" }],
    };
    world.commit({ "roster/fleet.yaml": fleet(2), "host-roles/host.yaml": JSON.stringify(observing) }, "observe");
    const { result, run } = await world.reconcile();
    expect(result.exitCode).toBe(0);
    expect(run.summaries.at(-1)).toContain("**only observed: role:host; the rest is applied**");
  });

  it("shows the next command for a failed rollout, and closes its issue after a later success", async () => {
    const world = await first();
    const { result, text, run } = await world.reconcile({ faults: [broken] });
    expect(result.exitCode).toBe(1);
    expect(text.trimEnd().split("\n").at(-1)).toBe(
      "next: rollcall rollout retry role:web (if the change is not at fault), or rollcall revert role:web (undoes the change in git)",
    );
    const [issue] = world.openIssues();
    expect(issue?.body).toMatch(
      /^\*\*next:\*\* `\/rollcall retry role:web` \(.*\), or `\/rollcall revert role:web` \(undoes .*\)$/m,
    );
    expect(issue?.body).toContain("no room");
    expect(run.summaries.at(-1)).toMatch(/`role:web` failed on:[\s\S]*`web-01` \*\*rolled-back\*\*/);
    world.commit({ "roster/fleet.yaml": fleet(2), "host-roles/web.yaml": role(2, [site("two\n")]) }, "mended");
    expect((await world.reconcile()).result.exitCode).toBe(0);
    expect(world.openIssues()).toEqual([]);
  });

  it("opens only one issue per rollout, even if a secret's value is part of the rollout's name", async () => {
    const world = await first();
    const secrets = { "env:DB_USER": "role" };
    await world.reconcile({ faults: [broken], secrets });
    await world.reconcile({ secrets });
    expect(world.openIssues()).toHaveLength(1);
  });

  it("reports an unreachable node as a warning and still exits 0", async () => {
    const world = await first();
    const { result, text, run } = await world.reconcile({ faults: [{ node: "web-02", fault: "unreachable" }] });
    expect([result.exitCode, text.trimEnd().split("\n").at(-1)]).toEqual([0, "next: rollcall audit web-02"]);
    expect(run.annotations).toMatchObject([
      { level: "warning", text: expect.stringContaining("no answer from web-02") },
    ]);
    expect(run.summaries.at(-1)).toContain("role:web is applied on 1 of 2 nodes; no answer from web-02");
    expect(world.openIssues()[0]?.body).toContain("**no answer**");
    expect((await world.reconcile()).run.annotations).toEqual([]);
    expect(world.openIssues()).toEqual([]);
  });

  it("opens an identity-mismatch issue for a replaced machine, and closes it after a successful visit", async () => {
    const world = await first({}, { machine_id: "0".repeat(64) });
    expect((await world.reconcile()).result.exitCode).toBe(1);
    expect(world.openIssues()).toContainEqual(expect.objectContaining({ title: "web-02: identity-mismatch" }));
    world.commit(
      {
        "roster/fleet.yaml": fleet(2),
        "roster/nodes/web-02.yaml": node("web-02"),
        "host-roles/web.yaml": role(2, [site("two\n")]),
      },
      "mended",
    );
    // The change trusts a different machine and was not reviewed.
    expect((await world.reconcile()).result.exitCode).toBe(2);
    expect((await world.reconcile({ accept: "reinstalled" })).result.exitCode).toBe(0);
    expect(world.openIssues()).toEqual([]);
  });
});

describe("ci reconcile when GitHub cannot be updated", () => {
  it("still completes the rollout, exits 0 and reports the failed update", async () => {
    const world = await first();
    world.api.github.fault({
      on: "issues/create",
      kind: "answer",
      status: 403,
      message: "Resource not accessible by integration",
      times: 99,
    });
    const { result, text, run } = await world.reconcile();
    expect(result).toMatchObject({ exitCode: 0, document: { not_told: [{ code: "forbidden" }] } });
    expect(world.site("web-02")).toBe("one\n");
    expect(text).toContain("not reported the tracking issue of role:web@");
    expect(run.summaries.at(-1)).toContain("Some updates to GitHub failed");
    expect(run.annotations).toMatchObject([{ level: "warning" }]);
  });

  it("survives an expired token, and retries once with a renewed one if there is one", async () => {
    const world = await first();
    world.api.world.tokens.clear();
    const expired = await world.reconcile();
    expect(expired.result.exitCode).toBe(0);
    expect(expired.text).toContain("GITHUB_TOKEN_FILE");
    expect(expired.run.documents.has("reconcile.json")).toBe(true);
    expect(world.site("web-01")).toBe("one\n");
    const renewed = await first();
    renewed.api.world.tokens.clear();
    renewed.api.tokens = ["first-token", renewed.api.world.token("second-token")];
    expect((await renewed.reconcile()).result).toMatchObject({ exitCode: 0, document: { not_told: [] } });
    expect([...renewed.api.world.issues.values()]).toMatchObject([{ state: "closed" }]);
  });
});
