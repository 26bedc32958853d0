import type { AuditResult } from "../../engine/audit/audit.ts";
import type { CheckResult } from "../../engine/run/check.ts";
import type { ContentDiff } from "../../model/node/content-diff.ts";
import type { DriftReport, LeftOut } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { AsideFinding, NodeFinding } from "../../plan/status/set-aside.ts";
import { fields, type JsonObject } from "./fields.ts";

/** Builds the JSON output of `check`, which `apply --dry-run` extends. */
export function checkJson(
  result: CheckResult & { readonly aside: readonly AsideFinding[] },
  leftOut: LeftOut,
): JsonObject {
  return {
    reports: result.reports.map(reportJson),
    outcomes: result.outcomes.map(outcomeJson),
    diffs: result.diffs?.map(diffJson),
    aside: result.aside.map(asideJson),
    left_out: leftOutJson(leftOut),
  };
}

export function auditJson(result: AuditResult, leftOut: LeftOut): JsonObject {
  return {
    reports: result.reports.map(reportJson),
    outcomes: result.outcomes.map(outcomeJson),
    corrective: result.corrective.map(findingJson),
    intentional: result.intentional.map(findingJson),
    aside: result.aside.map(asideJson),
    silence: result.unreachable.map((node) => fields(node, "node", "reason", "since", "hint", "behind", "detail")),
    at_work: result.atWork.map((node) => fields(node, "node", "unit", "run_id")),
    units: result.units.map((unit) => ({
      unit: unit.unit,
      standing: unit.standing,
      detail: unit.detail,
      hint: unit.hint,
    })),
    rechecks: result.verdicts.map(recheckJson),
    expired_ignores: result.expiredIgnores.map((entry) => fields(entry, "host", "resource", "reason", "until")),
    damaged: result.damaged.map(damageJson),
    recorded: fields(result.recorded, "ok", "why", "code", "message", "hint"),
    left_out: leftOutJson(leftOut),
  };
}

/** Drift items are passed on unchanged, here and below, because `schemas/` already describes them as a public format. */
export function reportJson(report: DriftReport): JsonObject {
  return {
    ...fields(report, "drift_report_id", "run_id", "host", "started_at", "finished_at", "dry_run", "stage", "items"),
    stats: fields(report.stats, "by_severity", "by_verb", "by_resource_type"),
  };
}

export function outcomeJson(outcome: NodeOutcome): JsonObject {
  const saved = outcome.saved?.map(({ path, isEdit, copy, skipped }) => ({ path, manual_edit: isEdit, copy, skipped }));
  return { ...fields(outcome, "node", "outcome", "message"), ...(saved === undefined ? {} : { saved }) };
}

export function asideJson(finding: AsideFinding): JsonObject {
  return fields(finding, "node", "unit", "item", "why", "detail");
}

export function leftOutJson(leftOut: LeftOut): JsonObject {
  return fields(leftOut, "nodes", "roles");
}

export function damageJson(damage: AuditResult["damaged"][number]): JsonObject {
  return fields(damage, "path", "message", "newer");
}

function findingJson(finding: NodeFinding): JsonObject {
  return fields(finding, "node", "unit", "item");
}

function diffJson(diff: ContentDiff): JsonObject {
  return fields(
    diff,
    "node",
    "role",
    "resource",
    "status",
    "diff",
    "from_bytes",
    "to_bytes",
    "from_lines",
    "to_lines",
    "message",
  );
}

function recheckJson(verdict: AuditResult["verdicts"][number]): JsonObject {
  return {
    ...fields(verdict, "node", "reason", "by", "since", "recheck", "message", "hint"),
    standing: verdict.standing,
    asked: verdict.asked && fields(verdict.asked, "at", "passed", "message"),
  };
}
