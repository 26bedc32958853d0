// Each seed plays builds that overtake each other, are killed and are repeated, while people work on the fleet.
// The judge reads only the nodes.
import { expect, it } from "vitest";
import { closeServers } from "../../support/github/forge-fixture.ts";
import { ApplicationCi, KILLED, kill } from "../../support/github/team/application-ci.ts";
import { failsOn, node, role } from "../../support/github/team/shop.ts";
import { isDeep } from "../../tiers.ts";
import { randomNumbers } from "../laws/days.ts";

closeServers();
const SEEDS = Array.from({ length: Number(process.env.BUILD_DAYS ?? (isDeep ? 100 : 5)) }, (_, index) => index + 1);
const FAULTS = [[], [], [], [failsOn("stg-01")], [{ node: "web-01", fault: "unreachable" }]];

it.each(SEEDS)(
  "on build day %i, results are true, no older build wins, and none passes a rollback alone",
  async (seed) => {
    const random = randomNumbers(seed * 7919);
    const pick = (items) => items[Math.floor(random() * items.length)];
    const ci = await ApplicationCi.start();
    const { team } = ci;
    const { number: issue } = team.world.issue("octocat");
    const story: string[] = [];
    let newest = 0;
    let seen = ci.tags();
    let isRolledBack = false;

    function judge(): void {
      for (const [index, tag] of ci.tags().entries())
        expect(
          isRolledBack ? tag <= seen[index] : tag >= seen[index],
          `${story.join("\n")}\n${seen} → ${ci.tags()}`,
        ).toBe(true);
      seen = ci.tags();
    }

    async function build(number: number, pauses = []): Promise<void> {
      const { ending } = await ci
        .release(number, { pauses, faults: pick(FAULTS) })
        .catch((error) => (error === KILLED ? { ending: "killed" } : Promise.reject(error)));
      story.push(`build ${number}: ${ending}`);
      if (ending.includes("applied")) expect(ci.tags(), story.join("\n")).toEqual([number, number]);
      expect(ending, story.join("\n")).not.toMatch(/timed-out|validation|plan-failed/);
    }

    const events = {
      build: () => build(++newest),
      late: () => build(Math.max(1, newest - pick([0, 1, 2]))),
      other: () => team.land(role("api", { limit: String(story.length) })),
      join: () => team.land(node(`web-0${story.length + 2}`, ["shop"])),
      freeze: () =>
        team.command(issue, pick(['/rollcall freeze --reason "sale"', "/rollcall unfreeze", "/rollcall unfreeze"])),
      async rollback() {
        const { exitCode } = await team.command(
          issue,
          '/rollcall rollback role:shop --allow-irreversible --reason "broken"',
        );
        isRolledBack ||= exitCode !== 2;
      },
      async revert() {
        const { branch } = isRolledBack ? await team.comment(issue, "/rollcall revert role:shop") : {};
        if (branch) await ci.mergeAsPerson(await team.openBranch(team.git.branches.get(branch)));
      },
    };

    async function happen(names = Object.keys(events)): Promise<void> {
      judge();
      const name = pick(names);
      story.push(name);
      await events[name]();
      judge();
    }

    // A rollback needs a release to undo.
    await ci.release(++newest);

    const { mergePullRequest } = ci.api.forge;
    ci.api.forge.mergePullRequest = async (...request) => {
      if (random() < 0.3) await happen(["rollback", "rollback", "freeze", "build"]);
      return mergePullRequest(...request);
    };
    for (let round = 0; round < 5; round++) {
      await build(++newest, [pick([null, null, happen, kill]), pick([null, null, happen, kill])]);
      await happen();
    }

    ci.api.forge.mergePullRequest = mergePullRequest;
    await team.command(issue, "/rollcall unfreeze");
    await team.reconcile();
    judge();
    const { ending, number } = await ci.release(98);
    expect(ending, story.join("\n")).toBe(isRolledBack ? "2 needs-person after-rollback" : "0 applied applied");
    if (isRolledBack) await ci.mergeAsPerson(number);
    expect([(await ci.release(99)).ending, ci.tags(), ci.openPulls()], story.join("\n")).toEqual([
      "0 applied applied",
      [99, 99],
      [],
    ]);
  },
  600_000,
);
