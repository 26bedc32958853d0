import type { ReportProblem } from "../../render/github/merge-summary.ts";
import type { EscalationCheck } from "../ci/merge/escalation-check.ts";
import { fields, type JsonObject } from "./fields.ts";

export function reviewJson(check: EscalationCheck): JsonObject {
  return {
    kind: check.kind,
    escalations: check.escalations.map((escalation) => fields(escalation, "code", "unit", "nodes", "subject", "text")),
    moved: check.moved.map((change) => fields(change, "code", "unit", "node", "subject", "text")),
    pull_requests: check.pullRequests.map((pullRequest) => ({
      ...fields(pullRequest, "number", "url", "headSha"),
      approvals: pullRequest.approvals?.map((approval) => fields(approval, "by", "commit")) ?? null,
    })),
    notes: check.notes,
  };
}

export function reportProblemJson(problem: ReportProblem): JsonObject {
  return fields(problem, "what", "code", "message", "hint");
}
