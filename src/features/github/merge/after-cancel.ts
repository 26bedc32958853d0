import { addToGroup } from "../../../kit/add-to-group.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { isRecurring } from "../../../units/unit-predicates.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import { GitHubReporter, reportProblemLines } from "../github-reporter.ts";
import { ALL_ISSUES, IssueSync } from "../issue-sync.ts";
import { MergeStatuses } from "../status/merge-statuses.ts";
import type { RefreshPorts } from "../status/refresh-statuses.ts";
import { type CanceledUnit, renderCancelComment } from "./cancel-comment.ts";
import { rolloutIssue } from "./merge-issues.ts";
import { mergeSummaryRow, rolloutView } from "./merge-rows.ts";

/**
 * Runs `ci reconcile --after-cancel`, which tells each unfinished rollout's pull request or issue that the next run
 * continues it. It is a step of its own and reads only observed state, because the canceled step may have been killed.
 */
export async function runCiAfterCancel(
  ports: RefreshPorts & Pick<Ports, "forgeProblem">,
  scheduleMs: number | null,
): Promise<CommandResult> {
  const { main, state, observedState, plans, rollouts } = await readRollouts(ports);
  const reporter = new GitHubReporter(ports.forge, ports.forgeProblem);
  const page = ports.run.url;

  const told = new Map<number, CanceledUnit[]>();
  if (main !== null && state !== null && plans !== null) {
    const fleet = { ...main, state, observedState };
    const due = plans.filter(({ next }) => next.kind === "start");

    // Observed state is stored without secrets, so there is nothing to mask.
    const statuses = new MergeStatuses({ ...ports, reporter, page, redact: (text) => text });
    await statuses.followUnits(
      fleet,
      due.filter(({ unit }) => !isRecurring(unit)),
      true,
    );
    await statuses.update(fleet, plans, "command");

    const issues = new IssueSync(reporter, ports.clock, ALL_ISSUES);
    for (const plan of due) {
      const number = statuses.pullRequestOf(plan.unit.id) ?? (await issueOf(plan, issues, page));
      const canPause = rollouts.some(({ unit }) => unit === plan.unit.id);
      const next = plan.next.kind === "start" ? (plan.next.waves[0] ?? []) : [];
      if (number !== undefined)
        addToGroup(told, number, { ...mergeSummaryRow(plan), changing: [...plan.open.keys()], next, canPause });
    }
  }

  for (const [number, units] of told)
    await reporter.report(`the comment on #${number}`, (forge) =>
      forge.createComment(number, renderCancelComment(units, scheduleMs, page)),
    );

  const numbers = [...told.keys()];
  const summary = numbers.length === 0 ? "no rollout is unfinished" : `commented on #${numbers.join(", #")}`;
  return {
    exitCode: reporter.problems().length === 0 ? EXIT.ok : EXIT.failed,
    document: { ok: reporter.problems().length === 0, told: numbers },
    text: (paint) => [...reportProblemLines(reporter.problems(), paint), summary, ""].join("\n"),
  };
}

/** Returns the number of a rollout's issue. A round has none until something happens, so it is created here. */
async function issueOf(plan: UnitPlan, issues: IssueSync, page: string | null): Promise<number | undefined> {
  const view = rolloutView(plan, page);
  if (view === null) return undefined;
  const text = rolloutIssue(view);
  if ((await issues.find(text.mark)) === undefined)
    await issues.keep({ ...text, state: "open", what: `the tracking issue of ${view.id}` }, true);
  return (await issues.find(text.mark))?.number;
}
