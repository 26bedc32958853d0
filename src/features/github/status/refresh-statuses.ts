import { ExpectedError } from "../../../kit/expected-error.ts";
import { isSettledStatus, unitStatus } from "../../../plan/fleet/unit-status.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { type RolloutPorts, readRollouts } from "../../rollouts/status/rollout-view.ts";
import { GitHubReporter } from "../github-reporter.ts";
import { ALL_ISSUES } from "../issue-sync.ts";
import { REFUSAL_ISSUE_MARKER, stopsWholeRun } from "../merge/merge-issues.ts";
import { MergeStatuses, type MergeStatusPorts } from "./merge-statuses.ts";

export type RefreshPorts = RolloutPorts & Pick<MergeStatusPorts, "history"> & Pick<Ports, "forge" | "run">;

/**
 * Updates the pull requests that show these units, or all unfinished ones, outside a run. With `blocked`, that happens only
 * if runs are refused. Returns the number of the issue that says why they are, or null if they are not.
 */
export async function refreshMergeStatuses(
  ports: RefreshPorts,
  units: readonly string[] | "unsettled" | "blocked",
): Promise<{ readonly blockedBy: number | null }> {
  const reporter = new GitHubReporter(ports.forge, "");
  let blockedBy: number | null = null;
  try {
    const newest = await readRollouts(ports);
    if (newest.main === null || newest.reconciled === null || ports.forge === null) return { blockedBy };

    // Merges that no run has admitted are left out, because only a run can lift the refusal that their status may show.
    const main = { branch: newest.main.branch, commit: newest.reconciled.commit };
    const isAhead = main.commit !== newest.main.commit;
    blockedBy = isAhead ? await findRefusalIssue(reporter) : null;
    if (units === "blocked" && blockedBy === null) return { blockedBy };

    const { state, observedState, plans } = isAhead
      ? await readRollouts({ ...ports, repository: { ...ports.repository, main: async () => main } })
      : newest;
    if (state === null || plans === null) return { blockedBy };

    const shown = plans.filter((plan) =>
      typeof units === "string"
        ? !isSettledStatus(unitStatus(plan))
        : units.some((unit) => unit.replace(/@.*/, "") === plan.unit.id),
    );

    // Observed state is stored without secrets, so there is nothing to mask.
    const statuses = new MergeStatuses({ ...ports, reporter, page: ports.run.url, redact: (text) => text });
    const fleet = { ...main, state, observedState, blockedBy };
    await statuses.followUnits(fleet, shown);
    await statuses.update(fleet, plans, "command");
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    ports.run.annotate({
      level: "warning",
      text: `the status of merged pull requests: ${error.code}: ${error.message}`,
    });
  }

  for (const { what, code, message } of reporter.problems())
    ports.run.annotate({ level: "warning", text: `${what}: ${code}: ${message}` });
  return { blockedBy };
}

async function findRefusalIssue(reporter: GitHubReporter): Promise<number | null> {
  const search = { label: ALL_ISSUES.label.name, mark: REFUSAL_ISSUE_MARKER, state: "open" } as const;
  const issues = await reporter.report("the issue of the refusal", (forge) => forge.findIssues(search));
  return issues?.find(({ body }) => stopsWholeRun(body))?.number ?? null;
}
