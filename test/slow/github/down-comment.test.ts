import { expect, it } from "vitest";
import { closeServers } from "../../support/github/forge-fixture.ts";
import { MINUTE, roleFile, stagedTrial, statusOf } from "./staged-trial.ts";

closeServers();

const DEAD = { faults: [{ node: "stg-01", fault: "unreachable" } as const] };

it("with derived counters, down and up change only the node's file, and production waits until the node is up", async () => {
  const trial = await stagedTrial({ counters: "derived", fleet: { id: "1".repeat(32) } });
  const number = trial.mergeFiles(roleFile("web", 1, "two"));
  await trial.reconcile();
  await trial.comment(number, "/rollcall promote");
  trial.nowMs += 31 * MINUTE;
  await trial.reconcile(DEAD);

  /** Merges the change that a comment prepares, and returns the files that it touched. */
  async function mergePrepared(comment: string): Promise<string> {
    const { branch } = await trial.comment(number, comment);
    const changed = trial.remote.git("diff", "--name-only", `main...${branch}`).trim();
    trial.mergeBranch(branch);
    return changed;
  }
  expect(await mergePrepared('/rollcall down stg-01 --reason "psu"')).toBe("roster/nodes/stg-01.yaml");
  expect((await trial.reconcile(DEAD)).text).not.toContain("no answer");
  expect(statusOf(trial, number)).toMatch(/stg-01 \(down\).*`\/rollcall up stg-01`/s);
  expect(trial.site("web-01")).toBe("one\n");

  expect(await mergePrepared("/rollcall up stg-01")).toBe("roster/nodes/stg-01.yaml");
  expect((await trial.reconcile()).result.exitCode).toBe(0);
  expect(trial.site("web-01")).toBe("two\n");
  expect(statusOf(trial, number)).toContain("Rollout: applied");
});
