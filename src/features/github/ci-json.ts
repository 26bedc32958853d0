import { type JsonObject, pickJsonFields } from "../../output/json/fields.ts";
import type { EscalationCheck } from "./merge/escalation-check.ts";
import type { ReportProblem } from "./merge/merge-summary.ts";

export function reviewJson(check: EscalationCheck): JsonObject {
  return {
    kind: check.kind,
    escalations: check.escalations.map((escalation) =>
      pickJsonFields(escalation, "code", "unit", "nodes", "subject", "text"),
    ),
    moved: check.moved.map((change) => pickJsonFields(change, "code", "unit", "node", "subject", "text")),
    pull_requests: check.pullRequests.map((pullRequest) => ({
      ...pickJsonFields(pullRequest, "number", "url", "headSha"),
      approvals: pullRequest.approvals?.map((approval) => pickJsonFields(approval, "by", "commit")) ?? null,
    })),
    notes: check.notes,
  };
}

export function reportProblemJson(problem: ReportProblem): JsonObject {
  return pickJsonFields(problem, "what", "code", "message", "hint");
}
