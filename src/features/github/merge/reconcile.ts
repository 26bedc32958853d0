import { redactSecretsDeep } from "../../../engine/node/masked.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { adviceOf, RECONCILE } from "../../../model/next-step.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { isSettledStatus } from "../../../plan/fleet/unit-status.ts";
import type { Secrets } from "../../../ports/secrets.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { labelStatus } from "../../board/status-labels.ts";
import { runReconcile } from "../../rollouts/reconcile/reconcile.ts";
import type { ReconcileOptions, ReconcilePorts } from "../../rollouts/reconcile/reconcile-options.ts";
import { reportProblemJson, reviewJson } from "../ci-json.ts";
import { GitHubReporter, reportProblemLines } from "../github-reporter.ts";
import { ALL_ISSUES, IssueSync } from "../issue-sync.ts";
import type { ReplanPort } from "../plan/replan-overlaps.ts";
import { OUTPUTS_MISSING, WaveJobs, type WaveOptions } from "../shards/wave-jobs.ts";
import { MergeStatuses } from "../status/merge-statuses.ts";
import { refreshMergeStatuses } from "../status/refresh-statuses.ts";
import { parseAcceptance } from "./acceptance.ts";
import { runCiAfterCancel } from "./after-cancel.ts";
import { MergeNotifications } from "./merge-notifications.ts";
import { MergeReport } from "./merge-report.ts";
import type { ReportProblem } from "./merge-summary.ts";
import type { ReviewPorts } from "./reviews.ts";
import { reportStageDeployments } from "./stage-deployments.ts";

type CiReconcilePorts = Omit<ReconcilePorts, "companion"> & ReviewPorts & ReplanPort & Pick<Ports, "run">;

export interface CiReconcileOptions extends ReconcileOptions, WaveOptions {
  /** The operator's reason for allowing unreviewed changes, or null if they are not allowed. */
  readonly acceptEscalation: string | null;
  /** The person who allowed them, if a comment started the workflow. */
  readonly acceptedBy?: string;
}

/**
 * Runs `ci reconcile`, which checks the merge against the reviewed plans, applies it, and reports progress on GitHub.
 * Exit codes are those of `reconcile`, except that unreachable nodes only cause a warning.
 */
export async function runCiReconcile(ports: CiReconcilePorts, options: CiReconcileOptions): Promise<CommandResult> {
  const { run, forge, forgeProblem, clock } = ports;
  const reporter = new GitHubReporter(forge, forgeProblem);
  let secrets: Pick<Secrets, "redactAnswer"> = { redactAnswer: (text) => text };
  let runId = "";
  const redact = (text: string): string => secrets.redactAnswer(text);
  const issues = new IssueSync(reporter, clock, ALL_ISSUES);

  const statuses = new MergeStatuses({ ...ports, reporter, page: run.url, redact });
  const notificationPorts = { ...ports, reporter, issues, statuses, page: run.url, redact, runId: () => runId };
  const notifications = new MergeNotifications(notificationPorts);
  const accept = parseAcceptance(options.acceptEscalation, options.acceptedBy ?? options.actor);
  // An accepted plan covers nothing but that plan.
  const override = accept?.plan === null ? accept.reason : null;

  const report = new MergeReport({ run, reporter, notifications, statuses, reviews: ports, clock, redact, accept });
  const jobs = new WaveJobs(ports, options);
  const ended = await reportingErrors(report, () =>
    runReconcile(
      {
        repository: ports.repository,
        signatures: ports.signatures,
        interrupted: ports.interrupted,
        open: (parallel) => {
          const context = ports.open(parallel);
          secrets = context.secrets;
          runId = context.runId;
          return context;
        },
        store: (branch) => report.watched(ports.store(branch)),
        observer: report,
      },
      { ...options, ...jobs.options, stateLost: override !== null, reason: options.reason ?? override },
    ),
  );

  const claimed = onlyClaimed(report).length > 0 ? { ...ended, exitCode: EXIT.failed } : ended;
  const applied = withHold(claimed, report.holdRefusal);
  const result = options.outputsMissing && report.result !== null ? refused(OUTPUTS_MISSING, EXIT.refused) : applied;
  await saveArtifacts(run, report, result, redact);

  const refusal = refusalIn(result);
  const next = await jobs.next(report.result);
  const last = next === null ? summarizeOutcome(report, result, refusal, run) : { standing: next, todo: [] };
  const outcome = result.exitCode === EXIT.ok ? "success" : "failure";
  await report.finish(last, refusal, next === null ? outcome : "pending");

  const isStopped = refusal !== null && refusal.code !== "locked" && report.result === null;
  if (isStopped) await refreshMergeStatuses(ports, "blocked");
  if (options.cancelled) await runCiAfterCancel(ports, null);
  await followUp(ports, report);

  const problems = reporter.problems();
  for (const { what, code, message } of problems)
    run.annotate({ level: "warning", text: redact(`${what}: ${code}: ${message}`) });

  const isGreen = next !== null || result.exitCode === EXIT.ok || result.exitCode === EXIT.notObserved;
  if (next === null && result.exitCode !== EXIT.ok) {
    const level = isGreen ? "warning" : "error";
    run.annotate({ level, title: "rollcall reconcile", text: redact(last.standing) });
  }

  const unreported = redactSecretsDeep(problems, redact);
  return {
    exitCode: isGreen ? EXIT.ok : result.exitCode,
    document: {
      ...(result.document as object),
      review: report.check && reviewJson(report.check),
      not_told: unreported.map(reportProblemJson),
    },
    text: (paint) => textOf(result, unreported, paint),
  };
}

/** Updates what depends on the run's changes. A canceled job has only seconds left. */
async function followUp(ports: CiReconcilePorts, { statesBefore, result }: MergeReport): Promise<void> {
  if (statesBefore !== null && result?.outcomes.length) await reportStageDeployments(ports, statesBefore);
  if (!ports.interrupted()) await ports.replan?.([]);
}

/** Adds the refusal of the held units to the result of the others. */
function withHold(result: CommandResult, refusal: Refusal | null): CommandResult {
  if (refusal === null) return result;
  const { exitCode, document, text, advice } = refused(refusal, EXIT.refused);
  return {
    exitCode,
    advice,
    document: { ...(result.document as object), ...(document as object) },
    text: (paint) => `${result.text(paint)}${text(paint)}`,
  };
}

/**
 * Returns the units that this run executed but no node verified. They fail only this run, because later runs skip them.
 */
function onlyClaimed({ result }: MergeReport): readonly string[] {
  const executed = new Set(result?.outcomes.map(({ unit }) => unit));
  return (result?.units ?? []).flatMap(({ unit, standing, applied }) =>
    standing === "claimed" && applied === 0 && executed.has(unit) ? [unit] : [],
  );
}

/** Runs `work`, and writes the job summary before rethrowing if it throws. */
async function reportingErrors(report: MergeReport, work: () => Promise<CommandResult>): Promise<CommandResult> {
  try {
    return await work();
  } catch (error) {
    await report.broke(error instanceof Error ? error.message : String(error));
    throw error;
  }
}

/** Saves the run's artifacts. This happens first, so that they survive a failure to report on GitHub. */
async function saveArtifacts(
  run: WorkflowRun,
  report: MergeReport,
  result: CommandResult,
  redact: (text: string) => string,
): Promise<void> {
  const { check } = report;
  await run.document("reconcile.json", redactSecretsDeep(result.document, redact));
  if (check === null) return;
  await run.document("review.json", redactSecretsDeep(reviewJson(check), redact));
  if (check.fresh !== null) await run.document("plan.json", redactSecretsDeep(check.fresh, redact));
}

function refusalIn({ exitCode, document, advice }: CommandResult): Refusal | null {
  if (exitCode === EXIT.ok || exitCode === EXIT.failed || exitCode === EXIT.notObserved) return null;
  const { error } = document as { readonly error?: Refusal };
  if (error !== undefined) return { ...error, hint: advice ?? error.hint };
  return {
    code: "invalid",
    message: "the main branch is not valid",
    hint: [
      ...adviceOf("the log of this run lists the errors; fix them in a pull request"),
      { do: "revert-commit", effect: "undoes that merge" },
    ],
  };
}

function summarizeOutcome(
  report: MergeReport,
  { exitCode }: CommandResult,
  refusal: Refusal | null,
  { url }: WorkflowRun,
) {
  if (refusal !== null) return { standing: `refused, ${refusal.code}: ${refusal.message}`, todo: [refusal.hint] };

  const { units = [], silent = [], stopped = null } = report.result ?? {};
  const todo = report.steps.map((step) => [step]);
  if (stopped !== null) {
    const again = url === null ? [RECONCILE] : "run this workflow again";
    return {
      standing: `the run ended early: ${stopped.reason}`,
      todo: [stopped.reason === "unrecorded" ? stopped.hint : again],
    };
  }

  const others = units.filter(({ standing }) => standing !== "applied" && standing !== "no-targets");
  const isAway = ({ standing }: (typeof units)[number]): boolean => standing === "silent" || standing === "down";

  const parts = [
    ...Map.groupBy(others, ({ standing, isUnknown }) =>
      standing === "staged" ? "waiting for the next stage" : labelStatus({ standing, isUnknown }),
    ),
  ].map(([words, those]) => `${words}: ${those.map(({ unit }) => unit).join(", ")}`);
  if (exitCode === EXIT.ok) {
    const rest =
      others.length < units.length && others.every(({ standing }) => standing !== "staged")
        ? ["the rest is applied"]
        : [];
    return { standing: others.length === 0 ? "all units applied" : [...parts, ...rest].join("; "), todo };
  }

  if (exitCode === EXIT.notObserved) {
    const progress = others.map(({ unit, applied, targets }) => `${unit} is applied on ${applied} of ${targets} nodes`);
    const done = others.every(isAway) && others.length > 0 ? [abbreviateList(progress)] : parts;
    return { standing: [...done, `no answer from ${silent.join(", ") || "nodes marked down"}`].join("; "), todo };
  }

  const open = units.filter((unit) => !isSettledStatus(unit)).map(({ unit }) => unit);
  const nowhere = units.filter(({ applied, targets }) => applied === 0 && targets > 0).map(({ unit }) => unit);
  if (open.length === 0 && nowhere.length > 0) return { standing: `applied on no node: ${nowhere.join(", ")}`, todo };
  return { standing: `not finished: ${open.join(", ")}`, todo };
}

/** Prints reporting problems before the result, so that the output ends with the next steps. */
function textOf(result: CommandResult, problems: readonly ReportProblem[], paint: Paint): string {
  return [...reportProblemLines(problems, paint), result.text(paint)].join("\n");
}
