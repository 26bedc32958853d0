import type { CheckResult } from "../../engine/run/check.ts";
import type { AuditResult } from "../../features/audit/findings/audit-fleet.ts";
import { AGING_KEYS, writeAgingLists } from "../../model/aging/aging-facts.ts";
import { formatAdvice } from "../../model/next-step.ts";
import type { ContentDiff } from "../../model/node/content-diff.ts";
import type { DriftReport, UncheckedScope } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { ExcludedFinding, NodeFinding } from "../../plan/status/excluded-findings.ts";
import { type JsonObject, pickJsonFields, withHint } from "./fields.ts";

/** Builds the JSON output of `check`, which `apply --dry-run` extends. */
export function checkJson(
  result: CheckResult & { readonly aside: readonly ExcludedFinding[] },
  leftOut: UncheckedScope,
): JsonObject {
  return {
    reports: result.reports.map(reportJson),
    outcomes: result.outcomes.map(outcomeJson),
    diffs: result.diffs?.map(diffJson),
    aside: result.aside.map(excludedFindingJson),
    left_out: uncheckedScopeJson(leftOut),
  };
}

export function auditJson(result: AuditResult, leftOut: UncheckedScope): JsonObject {
  return {
    reports: result.reports.map(reportJson),
    outcomes: result.outcomes.map(outcomeJson),
    corrective: result.corrective.map((finding) => ({
      ...findingJson(finding),
      ...(finding.cause !== undefined && { cause: finding.cause }),
    })),
    intentional: result.intentional.map(findingJson),
    unchecked: result.unchecked.map((resource) => pickJsonFields(resource, "node", "unit", "resource", "why")),
    aside: result.aside.map(excludedFindingJson),
    silence: result.unreachable.map((node) =>
      pickJsonFields(withHint(node), "node", "reason", "since", "hint", "behind", "detail"),
    ),
    drained: result.drained.map((cause) => pickJsonFields(withHint(cause), "node", "unit", "since", "detail", "hint")),
    differing_images: result.differingImages.map((warning) => pickJsonFields(warning, "node", "resource", "detail")),
    undeclared_stacks: result.undeclaredStacks.map((stack) => pickJsonFields(stack, "node", "resource", "detail")),
    full_disks: result.fullDisks.map((disk) => pickJsonFields(disk, "node", "path", "bytes", "percent")),
    leftover_files: result.leftoverFiles.map((file) => pickJsonFields(file, "node", "resource", "detail")),
    failed_jobs: result.failedJobs.map((job) => pickJsonFields(job, "node", "unit", "detail")),
    revoked_access: result.revoked.map((access) => pickJsonFields(access, "node", "unit", "detail")),
    behind: result.behind.map((node) => pickJsonFields(node, "node", "unit", "detail")),
    at_work: result.atWork.map((node) => pickJsonFields(node, "node", "unit", "run_id")),
    units: result.units.map((unit) => ({
      unit: unit.unit,
      standing: unit.standing,
      detail: unit.detail,
      hint: formatAdvice(unit.advice),
    })),
    updates: result.updates.map((update) =>
      pickJsonFields(update, "node", "updates", "security", "security_names", "reboot", "lists_at"),
    ),
    ...Object.fromEntries(AGING_KEYS.map((key) => [key, []])),
    ...writeAgingLists(result.aging, ({ node, unit, name, details, overdue }) => ({
      node,
      unit,
      name,
      ...details,
      overdue,
    })),
    rechecks: result.verdicts.map(recheckJson),
    expired_ignores: result.expiredIgnores.map((entry) => pickJsonFields(entry, "host", "resource", "reason", "until")),
    damaged: result.damaged.map(damagedLogJson),
    recorded: pickJsonFields(result.recorded, "ok", "why", "code", "message", "hint"),
    left_out: uncheckedScopeJson(leftOut),
  };
}

/** Drift items are passed on unchanged, here and below, because `schemas/` already describes them as a public format. */
export function reportJson(report: DriftReport): JsonObject {
  return {
    ...pickJsonFields(
      report,
      "drift_report_id",
      "run_id",
      "host",
      "started_at",
      "finished_at",
      "dry_run",
      "stage",
      "items",
    ),
    stats: pickJsonFields(report.stats, "by_severity", "by_verb", "by_resource_type"),
  };
}

export function outcomeJson(outcome: NodeOutcome): JsonObject {
  const saved = outcome.saved?.map(({ path, isEdit, copy, skipped }) => ({ path, manual_edit: isEdit, copy, skipped }));
  return { ...pickJsonFields(outcome, "node", "outcome", "message"), ...(saved === undefined ? {} : { saved }) };
}

export function excludedFindingJson(finding: ExcludedFinding): JsonObject {
  return pickJsonFields(finding, "node", "unit", "item", "why", "detail");
}

export function uncheckedScopeJson(leftOut: UncheckedScope): JsonObject {
  return pickJsonFields(leftOut, "nodes", "roles");
}

export function damagedLogJson(damage: AuditResult["damaged"][number]): JsonObject {
  return pickJsonFields(damage, "path", "message", "newer");
}

function findingJson(finding: NodeFinding): JsonObject {
  return pickJsonFields(finding, "node", "unit", "item");
}

function diffJson(diff: ContentDiff): JsonObject {
  return pickJsonFields(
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
    ...pickJsonFields(withHint(verdict), "node", "reason", "by", "since", "recheck", "message", "hint"),
    standing: verdict.standing,
    asked: verdict.asked && pickJsonFields(verdict.asked, "at", "passed", "message"),
  };
}
