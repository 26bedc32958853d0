import type { FleetOnMain } from "../../../engine/releases/merge-history.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { unitOfItem } from "../../../observed/recorded-items.ts";
import type { NodeFinding } from "../../../plan/status/excluded-findings.ts";
import { createAncestorReader } from "../../../workspace/earlier-commits.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { isUnhealthy, readUnhealthyUnits } from "../../audit/report/suspects.ts";
import { type MainCommitPorts, readMainCommits } from "../../revert/main-commits.ts";
import { AUDIT_ISSUE_MARKER } from "../audit/audit-issue.ts";
import { findSuspects } from "../audit/audit-suspects.ts";
import type { GitHubReporter } from "../github-reporter.ts";
import { AUDIT_ISSUE, IssueSync } from "../issue-sync.ts";
import { renderAlarm } from "./render-alarm.ts";

export interface AlarmPorts extends MainCommitPorts, Pick<Ports, "clock"> {
  readonly reporter: GitHubReporter;
  /** The URL of the workflow run. */
  readonly page: string | null;
  /** Masks every secret of the run in a text. */
  readonly redact: (text: string) => string;
}

/** Returns the health checks of a unit that failed when its nodes were last read. */
export function findUnhealthy(unit: string, { reports }: ObservedState): readonly NodeFinding[] {
  return [...reports].flatMap(([node, { items }]) =>
    items.flatMap((item) => (unitOfItem(item) === unit ? { node, unit, item } : [])).filter(isUnhealthy),
  );
}

/**
 * Reports health checks that a run has found failing in the audit's issue, so that one alarm has one issue whoever sees it
 * first. The next audit rewrites that issue, or closes it.
 */
export async function reportAlarm(
  ports: AlarmPorts,
  fleet: FleetOnMain,
  findings: readonly NodeFinding[],
): Promise<void> {
  const { repository, reporter, clock, page, redact } = ports;
  const issues = new IssueSync(reporter, clock, AUDIT_ISSUE);
  const open = await issues.find(AUDIT_ISSUE_MARKER);
  const known = readUnhealthyUnits(open?.body ?? "");
  const files = await repository.at(fleet.commit);
  if (files === undefined || findings.every(({ unit }) => known.includes(unit))) return;

  const commits = createAncestorReader(repository, { commit: fleet.commit, files }, null, clock.now());
  const main = readMainCommits(ports, fleet, fleet.observedState);
  const suspects = await findSuspects({ ...fleet, commits, main }, findings);
  const alarm = renderAlarm(findings, { suspects, run: page, at: clock.now() }, open?.body);
  const body = AUDIT_ISSUE_MARKER + redact(alarm.body.slice(AUDIT_ISSUE_MARKER.length));

  const what = "the audit's issue";
  await issues.keep({ mark: AUDIT_ISSUE_MARKER, title: redact(alarm.title), body, state: "open", what }, true);
  // An edit notifies nobody.
  if (open !== undefined) await reporter.report(what, (forge) => forge.createComment(open.number, redact(alarm.text)));
}
