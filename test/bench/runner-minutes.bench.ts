// Counts the jobs of a simulated month on GitHub. test/bench/README.md has the method.
import { test } from "vitest";
import { findExample } from "../support/docs/code-blocks.ts";
import { MONTH_WORKFLOWS, simulateMonth, unattendedWorkflows } from "../support/github/team/month.ts";
import { BENCH_TIMEOUT_MS } from "./measured-fleet.ts";

test("a month with 40 pull requests, a soak and Renovate", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const month = { days: 30, pullRequests: 40, updates: 20 };
  const [current] = await simulateMonth(month, MONTH_WORKFLOWS);
  printJobs({ current });
});

test("a month with 90 merged updates and ten pending ones", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const guide = JSON.parse(findExample("docs/guides/image-updates.md", "enabledManagers"));
  const rebaseWhen = [guide.packageRules[0].rebaseWhen ?? guide.rebaseWhen, "behind-base-branch"];
  const month = { days: 30, pullRequests: 0, updates: 90, pending: 10, isStaged: false, rebaseWhen };

  const workflows = rebaseWhen.map(() => unattendedWorkflows({ schedule: "6h" }));
  const [current, rebased] = await simulateMonth(month, ...workflows);
  printJobs({ current, "rebased after each merge": rebased });
});

function printJobs(results: Record<string, Record<string, number>>): void {
  for (const [name, jobs] of Object.entries(results)) {
    const total = Object.values(jobs).reduce((sum, count) => sum + count, 0);
    process.stdout.write(`${name}: ${total} jobs ${JSON.stringify(jobs)}\n`);
  }
}
