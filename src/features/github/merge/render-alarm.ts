import { FORGE_BODY_LIMIT } from "../../../model/github/forge.ts";
import type { NodeFinding } from "../../../plan/status/excluded-findings.ts";
import { unhealthyMarkLines, unhealthyTitle } from "../../audit/report/suspects.ts";
import { AUDIT_ISSUE_MARKER, type AuditIssueContext, unhealthyLines } from "../audit/audit-issue.ts";

export interface Alarm {
  readonly title: string;
  /** The failing checks with their steps. */
  readonly text: string;
  /** The body of the audit's issue, which starts with `text`. */
  readonly body: string;
}

/** Renders failing health checks that a run has found before the audit did. `earlier` is the body of the open issue. */
export function renderAlarm(
  findings: readonly NodeFinding[],
  { suspects = [], run, at }: Omit<AuditIssueContext, "keepOffers">,
  earlier = "",
): Alarm {
  const text = [
    ...unhealthyLines(findings, suspects, at),
    "",
    `<sub>Found by ${run === null ? "a run" : `[this run](${run})`}.</sub>`,
  ].join("\n");

  const rest = earlier.split(/\r?\n/).filter((line, index) => index > 1 || !line.startsWith("<!-- rollcall:"));
  const body = [AUDIT_ISSUE_MARKER, ...unhealthyMarkLines(findings), text, "", ...rest].join("\n");
  return {
    title: `Audit: ${unhealthyTitle(findings, suspects).join()}`,
    text,
    body: body.slice(0, FORGE_BODY_LIMIT - 4096),
  };
}
