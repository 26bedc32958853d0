import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { readPlanMark } from "../../../src/features/plans/comment/plan-mark.ts";
import { closeServers } from "../../support/github/forge-fixture.ts";
import { failsOn, fleetFile, MINUTE, noticesOf, PARCEL, roleFile, stagedTrial, statusOf } from "./staged-trial.ts";

closeServers();

const BOTH = { ...fleetFile(3), ...roleFile("web", 2, "two"), ...roleFile("app", 2, "two") };

describe("a merged pull request", () => {
  it("shows each stage, asks once for approval, and one promote during the soak moves both roles after it", async () => {
    const trial = await stagedTrial();
    const number = trial.mergeFiles(BOTH);
    const issues = trial.api.world.issues.size;
    await trial.reconcile();
    expect(statusOf(trial, number)).toContain("| `role:web` | 1 of 1 ✓ | 0 of 1 | waiting for the next stage |");
    expect(statusOf(trial, number)).toMatch(/soak to end at 2026-11-30 10:32:00 UTC, and then for approval/);
    expect(readPlanMark(trial.comments(number)[0] ?? "")).toBeDefined();
    expect(trial.comments(number)[0]).toMatch(/### the plan$/);
    await trial.reconcile({ isScheduled: true });
    expect(noticesOf(trial, number)).toEqual([expect.stringContaining("`/rollcall promote`")]);

    const promoted = await trial.comment(number, "/rollcall promote");
    expect(promoted.exitCode).toBe(0);
    expect(trial.events("promoted")).toMatchObject([{ overrides: false }, { overrides: false }]);
    expect(statusOf(trial, number)).toContain("approved by octocat");
    await trial.reconcile();
    expect(trial.site("web-01")).toBe("one\n");

    trial.nowMs += 30 * MINUTE;
    await trial.reconcile({ isScheduled: true });
    expect(trial.site("web-01")).toBe("two\n");
    expect(statusOf(trial, number)).toMatch(/status final.*Rollout: applied.*`role:app` \| 1 of 1 ✓ \| 1 of 1 ✓/s);
    expect([noticesOf(trial, number).length, trial.api.world.issues.size]).toEqual([1, issues]);
  });

  it("refuses to promote a version that a later merge replaced, and links that merge", async () => {
    const trial = await stagedTrial();
    const first = trial.mergeFiles(BOTH);
    await trial.reconcile();
    const second = trial.mergeFiles({ ...fleetFile(4), ...roleFile("web", 3, "three") });
    await trial.reconcile();
    expect(statusOf(trial, first)).toContain(`\`role:web\` was changed again by #${second}`);
    await trial.reconcile({ isScheduled: true });
    for (const text of [statusOf(trial, second), ...noticesOf(trial, second)])
      expect(text).toContain(`Promoting this also releases 1 of the 2 roles of #${first} (role \`web\`), which`);
    for (const body of ["/rollcall promote", "/rollcall promote role:web", "/rollcall promote role:app role:web"]) {
      const { exitCode, reply } = await trial.comment(first, body);
      expect([exitCode, reply]).toEqual([2, expect.stringContaining(`last changed by #${second}`)]);
    }
    expect((await trial.comment(second, "/rollcall promote role:web role:ap")).reply).toContain(
      "did you mean role:app?",
    );
    expect(trial.events("promoted")).toEqual([]);
    expect((await trial.comment(first, "/rollcall promote role:app")).exitCode).toBe(0);
    expect([trial.events("promoted", "role/app").length, trial.events("promoted", "role/web").length]).toEqual([1, 0]);
  });

  it.each([
    ["written", { ...fleetFile(3), ...roleFile("web", 2, "two") }, /version: 3.*"one/s],
    ["derived", roleFile("web", 1, "two"), /version: 1.*"one/s],
  ])(
    "says why its canary failed, and is green again after /rollcall revert, with %s counters",
    async (counters, files, reverted) => {
      const trial = await stagedTrial(counters === "derived" ? { counters } : {});
      const number = trial.mergeFiles(files);
      expect((await trial.reconcile({ faults: [failsOn("stg-01")] })).result.exitCode).toBe(1);
      expect(statusOf(trial, number)).toMatch(/failed on `stg-01`.*no room.*`\/rollcall revert`/s);
      expect(trial.comments(number).join("")).not.toContain("@octocat");
      await trial.reconcile({ isScheduled: true });
      expect([noticesOf(trial, number).length, trial.openIssues()]).toEqual([1, []]);
      expect((await trial.comment(number, "/rollcall promote")).exitCode).toBe(2);

      expect((await trial.comment(number, "/rollcall retry")).exitCode).toBe(0);
      await trial.reconcile({ faults: [failsOn("stg-01")] });
      expect(noticesOf(trial, number)).toHaveLength(2);

      const { branch } = await trial.comment(number, "/rollcall revert");
      expect(trial.remote.git("rev-parse", "main")).toBe(trial.head);
      expect(trial.remote.git("show", `${branch}:host-roles/web.yaml`)).toMatch(reverted);
      const revert = trial.mergeBranch(branch);
      expect((await trial.reconcile()).result.exitCode).toBe(0);
      expect([trial.site("stg-01"), trial.site("web-01")]).toEqual(["one\n", "one\n"]);
      expect(statusOf(trial, number)).toMatch(new RegExp(`status final.*reverted by #${revert}`, "s"));
      expect(statusOf(trial, revert)).toContain("Rollout: applied");
    },
  );

  it("is reverted whole after a rebase merge of several commits, with binary files intact", async () => {
    const trial = await stagedTrial();
    const [old, next] = [Uint8Array.of(0xff, 0, 1), Uint8Array.of(0xfe, 0, 2)];
    trial.commit({ ...fleetFile(3), "host-roles/web/files/logo": old }, "Add a logo");
    const commits = [
      trial.commit({ ...fleetFile(4), ...roleFile("web", 2, "two"), "host-roles/web/files/logo": next }, "Change web"),
      trial.commit(roleFile("app", 2, "two"), "Change app"),
    ];
    const { number } = trial.api.world.pull("octocat", { merged: true, commits }, { state: "closed" });
    const { branch } = await trial.comment(number, "/rollcall revert");
    expect(trial.remote.git("show", `${branch}:host-roles/web.yaml`, `${branch}:host-roles/app.yaml`)).not.toContain(
      "two",
    );
    expect([...execFileSync("git", ["-C", trial.remote.path, "show", `${branch}:host-roles/web/files/logo`])]).toEqual([
      ...old,
    ]);
  });

  it("is not promoted in part while one of its roles has failed in staging", async () => {
    const trial = await stagedTrial();
    const number = trial.mergeFiles(BOTH);
    await trial.reconcile({ faults: [{ ...failsOn("stg-01"), on: { kind: "change", nth: 0 } }] });
    expect(statusOf(trial, number)).toMatch(/1 of 1 ✓ \| 0 of 1 \| waiting for the next stage/);
    expect((await trial.comment(number, "/rollcall promote")).reply).toContain("nothing was recorded");
    expect(trial.events("promoted")).toEqual([]);
  });

  it("withdraws the parcel that it registered when it is reverted", async () => {
    const trial = await stagedTrial({ signatures: "off" });
    const number = trial.mergeFiles({
      ...fleetFile(3, { signatures: "off" }),
      ...PARCEL,
      ...roleFile("web", 2, "two"),
    });
    const { branch, reply } = await trial.comment(number, '/rollcall revert --reason "wrong path"');
    expect(reply).toContain("What it has already changed stays");
    expect(trial.remote.git("diff", "--name-only", `main...${branch}`)).toBe("host-roles/web.yaml\nroster/fleet.yaml");
    expect(trial.remote.git("show", `${branch}:roster/fleet.yaml`)).toMatch(/withdrawn:.*fix.*wrong path/s);
  });

  it("is reverted by the name of its commit, and the prepared change names the commit's ID", async () => {
    const trial = await stagedTrial();
    const number = trial.mergeFiles({ ...fleetFile(3), ...roleFile("web", 2, "two") });
    const { branch } = await trial.comment(number, "/rollcall revert HEAD");
    const id = trial.remote.git("rev-parse", "main").slice(0, 12);
    expect(trial.remote.git("log", "-1", "--format=%s", branch).trim()).toBe(`Revert ${id}`);
  });

  it("says that the run refused it, and why", async () => {
    const trial = await stagedTrial();
    const number = trial.mergeFiles({ ...fleetFile(3), "host-roles/web.yaml": "role: web\nnonsense: 1\n" });
    await trial.reconcile();
    await trial.reconcile({ isScheduled: true });
    expect(statusOf(trial, number)).toContain("Rollout: not applied");
    expect(noticesOf(trial, number)).toEqual([expect.stringContaining("`/rollcall revert`")]);
    trial.mergeBranch((await trial.comment(number, "/rollcall revert")).branch);
    expect((await trial.reconcile()).result.exitCode).toBe(0);
    expect([statusOf(trial, number), trial.openIssues()]).toEqual([
      expect.stringMatching(/status final.*files were not valid/s),
      [],
    ]);
  });
});

describe("a commit without a pull request", () => {
  it("gets an issue, on which promote needs no unit", async () => {
    const trial = await stagedTrial();
    trial.commit({ ...fleetFile(3), ...roleFile("web", 2, "two") }, "Push directly");
    await trial.reconcile();
    const [issue] = trial.openIssues();
    const forged = trial.api.world.issue("mallory", { body: issue?.body ?? "", labels: ["rollcall"] });
    expect((await trial.comment(forged.number, "/rollcall promote")).reply).toContain("promote needs a unit");
    expect((await trial.comment(issue?.number ?? 0, "/rollcall promote")).exitCode).toBe(0);
    expect(trial.events("promoted", "role/web")).toHaveLength(1);
  });
});

describe("/rollcall down and up", () => {
  it("say which permission is missing if the job may not push", async () => {
    const trial = await stagedTrial();
    trial.remote.hook("pre-receive", "echo 'Write access to repository not granted.' >&2; exit 1");
    const { exitCode, reply } = await trial.comment(
      trial.api.world.issue("octocat").number,
      '/rollcall down stg-01 --reason "psu"',
    );
    expect([exitCode, reply]).toEqual([
      1,
      expect.stringMatching(/could not be pushed.*contents: write.*workflows --write/s),
    ]);
    expect(reply).not.toContain("observed");
  });

  it("push a branch that changes only the node and the generation, and nothing for a wrong argument", async () => {
    const trial = await stagedTrial();
    const { number } = trial.api.world.issue("octocat");
    const refs = trial.remote.refs();
    for (const [body, text] of [
      ["/rollcall down stg-01", 'write /rollcall down NODE --reason "…"'],
      ['/rollcall down stg-1 --reason "psu"', "stg-01"],
      ["/rollcall up stg-01 web-01", "write /rollcall up NODE"],
      ["/rollcall up stg-01", "already says this"],
      ["/rollcall revert", "write /rollcall revert UNIT"],
    ] as const)
      expect((await trial.comment(number, body)).reply).toContain(text);
    expect(trial.remote.refs()).toEqual(refs);

    const down = await trial.comment(number, '/rollcall down stg-01 --reason "psu: {{ dead }} @team](x) $(id)"');
    expect(down.reply).not.toMatch(/@team|[^\\]\]\(x\)/);
    expect(trial.remote.git("show", `${down.branch}:roster/nodes/stg-01.yaml`)).toMatch(
      /psu: {{ dead }} @team.*octocat/s,
    );
    trial.mergeBranch(down.branch);
    expect((await trial.reconcile()).result.exitCode).toBe(0);
    trial.mergeBranch((await trial.comment(number, "/rollcall up stg-01")).branch);
    expect(trial.remote.git("show", "main:roster/nodes/stg-01.yaml")).not.toContain("down");
    expect((await trial.reconcile()).result.exitCode).toBe(0);
  });
});
