import { redactSecretsDeep } from "../../../engine/node/masked.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { FORGE_BODY_LIMIT } from "../../../model/github/forge.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import { SUMMARY_LIMIT } from "../../../ports/workflow-run.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { WHOLE_FLEET } from "../../../workspace/selectors.ts";
import { type AuditPorts, type FinishedAudit, runAudit } from "../../audit/audit.ts";
import { isUnhealthy } from "../../audit/report/suspects.ts";
import { renderBoardPage } from "../../board/page/page.ts";
import { pageView } from "../../board/page/page-view.ts";
import { type RecordedFleet, readBoard } from "../../board/read-board.ts";
import { readMainCommits } from "../../revert/main-commits.ts";
import { reportProblemJson } from "../ci-json.ts";
import { GitHubReporter, reportProblemLines } from "../github-reporter.ts";
import { AUDIT_ISSUE, IssueSync } from "../issue-sync.ts";
import { AUDIT_ISSUE_MARKER, auditIssue, auditTitle, closedAuditIssueBody, needsAuditIssue } from "./audit-issue.ts";
import { findSuspects } from "./audit-suspects.ts";

type CiAuditPorts = AuditPorts & Pick<Ports, "run" | "forge" | "forgeProblem" | "clock" | "history">;

/**
 * Runs `ci audit`, which keeps one GitHub issue open while the audit has findings. Exit codes are those of `audit`, and
 * 3 means that neither the observed state nor the issue could be written.
 */
export async function runCiAudit(ports: CiAuditPorts): Promise<CommandResult> {
  const { run } = ports;
  const reporter = new GitHubReporter(ports.forge, ports.forgeProblem);
  const answer = await runAudit(ports, WHOLE_FLEET, (audited) => reportAudit(ports, reporter, audited));
  if (answer.exitCode !== EXIT.ok) {
    const text =
      answer.exitCode === EXIT.failed
        ? "nodes have drifted, grant revoked access, are out of service, or have a failed job"
        : "the audit is incomplete: some nodes were not checked";
    run.annotate({ level: "error", title: "rollcall audit", text });
  }
  return answer;
}

async function reportAudit(
  ports: CiAuditPorts,
  reporter: GitHubReporter,
  audited: FinishedAudit,
): Promise<CommandResult> {
  const { run, clock } = ports;
  const { view, answer, ofMain, keepOffers, run: context } = audited;
  const redact = context.secrets.redactAnswer;
  // Artifacts are written first, so that the findings survive a failure to report them on GitHub.
  await run.document("audit.json", redactSecretsDeep(answer.document, redact));
  const read = await readBoard(ports);
  const fleet = "exitCode" in read ? null : read;
  if (fleet !== null) await saveBoardPage(ports, fleet, context);
  const main = view.corrective.some(isUnhealthy) ? await ports.repository.main() : null;
  const suspects =
    main && fleet
      ? await findSuspects({ ...fleet, main: readMainCommits(ports, main, fleet.observedState) }, view.corrective)
      : [];
  const frame = { run: run.url, at: clock.now(), keepOffers, suspects };
  await run.summary(redact(auditIssue(view, frame, SUMMARY_LIMIT / 4)));
  const alert = needsAuditIssue(view);
  const reported = ofMain && (await syncAuditIssue());
  const problems = redactSecretsDeep(reporter.problems(), redact);
  for (const { what, code, message } of problems)
    run.annotate({ level: "warning", text: `${what}: ${code}: ${message}` });
  const exitCode = exitOf(answer.exitCode, view.recorded.ok, reported);
  return {
    exitCode,
    document: { ...(answer.document as object), issue_told: reported, not_told: problems.map(reportProblemJson) },
    text: (paint) =>
      [
        ...(ofMain ? [] : ["not on the tip of the main branch: nothing is reported on GitHub"]),
        ...reportProblemLines(problems, paint),
        answer.text(paint),
      ].join("\n"),
  };

  async function syncAuditIssue(): Promise<boolean> {
    const issue = alert
      ? // Redaction can make the text longer, so leave room below GitHub's limits.
        {
          title: redact(auditTitle(view, suspects)).slice(0, 250),
          body: auditIssue(view, frame, FORGE_BODY_LIMIT - 4096),
        }
      : { title: null, body: closedAuditIssueBody(view, frame) };

    const body =
      AUDIT_ISSUE_MARKER +
      redact(issue.body.slice(AUDIT_ISSUE_MARKER.length)).slice(0, FORGE_BODY_LIMIT - AUDIT_ISSUE_MARKER.length);
    const state = alert ? "open" : "closed";
    const kept = { ...issue, mark: AUDIT_ISSUE_MARKER, body, state, what: "the audit's issue" } as const;
    await new IssueSync(reporter, clock, AUDIT_ISSUE).keep(kept, true);
    return reporter.problems().length === 0;
  }
}

/** Saves the board as an HTML artifact of the workflow run. */
async function saveBoardPage(ports: CiAuditPorts, fleet: RecordedFleet, { secrets }: RunContext): Promise<void> {
  const view = pageView(
    fleet.state,
    fleet.observedState,
    fleet.readFullBoard(),
    ports.clock.now(),
    fleet.readUpdates(),
  );
  await ports.run.document("board.html", renderBoardPage(redactSecretsDeep(view, secrets.redactAnswer)));
}

/** Lowers the exit code if the observed state could not be written but the GitHub issue did report the findings. */
function exitOf(exitCode: number, recorded: boolean | null, reported: boolean): number {
  return exitCode === EXIT.unreported && recorded === false && reported ? EXIT.notObserved : exitCode;
}
