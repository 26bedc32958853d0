import { describe, expect, it } from "vitest";
import { runPromote } from "../../../src/features/rollouts/signals/run-promote.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import type { MergeTrial } from "../../integration/features/github/merge/merge-trial.ts";
import { closeServers } from "../../support/github/forge-fixture.ts";
import { MINUTE, roleFile, stagedTrial, statusOf } from "./staged-trial.ts";

closeServers();

const site = (engine: string, limit: number) => `engine = ${engine}\n#\n#\n#\nlimit = ${limit}\n`;
const web = (engine: string, limit: number) => ({
  "host-roles/web.yaml": `role: web
version: 1
description: Test.
resources:
  - type: file
    path: /etc/site
    content: |
${site(engine, limit).replace(/^(?=.)/gm, "      ")}`,
});

/** Returns a fleet whose production runs the stable engine, while the experimental one waits in staging. */
async function withWaitingChange(): Promise<{ trial: MergeTrial; waiting: number }> {
  const trial = await stagedTrial({ counters: "derived" });
  const first = trial.mergeFiles(web("stable", 10));
  await trial.reconcile();
  await trial.follow(first, '/rollcall promote --reason "setup"');
  const waiting = trial.mergeFiles(web("experimental", 10));
  await trial.reconcile();
  expect([trial.site("stg-01"), trial.site("web-01")]).toEqual([site("experimental", 10), site("stable", 10)]);
  return { trial, waiting };
}

const unfolded = (comment: string) => comment.split("<details>")[0];

describe("while a change waits in staging", () => {
  it("a pull request on another role shows it only as the other pull request's", async () => {
    const { trial, waiting } = await withWaitingChange();
    const comment = await trial.plan(trial.proposed(roleFile("app", 1, "two")));
    expect(unfolded(comment)).toContain("### Changes 1 file on 2 nodes");
    expect(unfolded(comment).replace(/^\*\*Not now:.*/m, "")).not.toMatch(/role `web`|Promoting this/);
    expect(comment).toContain(`**Not now:** role \`web\`, from #${waiting}, on \`web-01\`: production waits`);
    expect(comment).not.toContain("experimental");
  });

  it("a pull request on the same role warns first, and ships alone after the advised revert", async () => {
    const { trial, waiting } = await withWaitingChange();
    const fix = trial.proposed(web("experimental", 20));
    const comment = unfolded(await trial.plan(fix));
    expect(comment.split("\n").slice(3, 7)).toEqual([
      expect.stringMatching(new RegExp(`^### .*releases #${waiting} too`)),
      "",
      "> [!WARNING]",
      expect.stringContaining(`also releases #${waiting} (role \`web\`), which has not reached production`),
    ]);
    expect(comment).toContain(`comment \`/rollcall revert\` on #${waiting} and merge the revert`);
    expect(comment).not.toContain("older code");
    expect(comment).toContain("+limit = 20");
    expect(comment.split("#### This merge releases")[0]).not.toMatch(/^[-+].*experimental/m);
    expect(comment).toMatch(/#### This merge releases.*\+engine = experimental/s);

    trial.mergeBranch((await trial.comment(waiting, "/rollcall revert")).branch);
    await trial.reconcile();
    // The trial does not merge files, so this is the result of merging the fix after the revert.
    trial.pushedTo(fix, web("stable", 20));
    expect(await trial.plan(fix)).not.toContain("also releases");
    trial.merge(fix);
    await trial.reconcile();
    const { reply } = await trial.follow(fix, '/rollcall promote --reason "incident"');
    expect(reply).not.toContain("also releases");
    expect(trial.site("web-01")).toBe(site("stable", 20));
  });

  it("the reply to promote warns first, and its advice keeps the earlier change out of production", async () => {
    const { trial, waiting } = await withWaitingChange();
    const fix = trial.mergeFiles(web("experimental", 20));
    await trial.reconcile();
    expect(statusOf(trial, fix)).toContain(`**Promoting this also releases #${waiting} (role \`web\`)`);
    const { reply, exitCode } = await trial.comment(fix, '/rollcall promote --reason "incident"');
    expect(exitCode).toBe(0);
    expect(reply.split("\n")[1]).toBe(
      `**This promotion also releases #${waiting} (role \`web\`), which has not reached production.** ` +
        "To ship this change alone, stop the rollout now with `/rollcall pause`, " +
        `comment \`/rollcall revert\` on #${waiting} and merge the revert. Then \`/rollcall resume\` and promote there.`,
    );

    await trial.comment(fix, "/rollcall pause");
    await trial.reconcile();
    expect(trial.site("web-01")).toBe(site("stable", 10));
    const revert = trial.mergeBranch((await trial.comment(waiting, "/rollcall revert")).branch);
    await trial.reconcile();
    await trial.follow(revert, "/rollcall resume");
    trial.nowMs += 30 * MINUTE;
    const second = await trial.follow(revert, "/rollcall promote");
    expect(second.reply).toContain(`This promotion ships #${fix} without #${waiting}.`);
    expect(trial.site("web-01")).toBe(site("stable", 20));
  });
});

describe("rollout promote on the command line", () => {
  const promote = (trial: MergeTrial) =>
    runPromote(trial.terminal(), {
      say: "promote",
      unit: "role:web",
      nodes: [],
      reason: "incident",
      acceptAlreadyTrue: false,
      by: "octocat",
      runId: "promote-1",
    });

  it("first names the earlier commit that it releases too", async () => {
    const { trial } = await withWaitingChange();
    const earlier = trial.head;
    trial.mergeFiles(web("experimental", 20));
    await trial.reconcile();
    const { text, document } = await promote(trial);
    expect(text(PLAIN).split("\n").slice(0, 3)).toEqual([
      `warning: this promotion also releases commit ${earlier.slice(0, 12)} (role web), which has not reached production`,
      expect.stringContaining(`rollcall revert ${earlier.slice(0, 12)}`),
      "role:web is promoted to production as an override",
    ]);
    expect(document).toMatchObject({ recorded: true, also_releases: [earlier] });
  });

  it("warns, like the plan and the status, that the advised revert undoes a migration", async () => {
    const { trial } = await withWaitingChange();
    const migrating = (engine: string) => ({
      "host-roles/web.yaml": `${web(engine, 10)["host-roles/web.yaml"]}  - { type: command, id: migrate, run: migrate, creates: /etc/schema }\n`,
    });
    const migration = trial.mergeFiles(migrating("experimental"));
    await trial.reconcile();

    const warning = `The revert of #${migration} **may start older code on newer data**.`;
    const fix = trial.proposed(migrating("experimental # fixed"));
    expect(await trial.plan(fix)).toContain(warning);
    trial.merge(fix);
    await trial.reconcile();
    expect(statusOf(trial, fix)).toMatch(new RegExp(`The revert of #${migration}.* older code`));
    expect((await promote(trial)).text(PLAIN)).toMatch(/The revert of commit .* may start older code/);
  });

  it("does not warn when only the newest commit waits", async () => {
    const { text, document } = await promote((await withWaitingChange()).trial);
    expect(text(PLAIN)).toMatch(/^role:web is promoted/);
    expect(document).toMatchObject({ recorded: true, also_releases: [] });
  });
});
