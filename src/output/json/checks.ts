import type { CheckResult } from "../../engine/run/check.ts";
import type { ContentDiff } from "../../model/node/content-diff.ts";
import type { DriftReport, UncheckedScope } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { ExcludedFinding } from "../../plan/status/excluded-findings.ts";
import { type JsonObject, pickJsonFields } from "./fields.ts";

/** Builds the JSON output of `check`, which `apply --dry-run` extends. */
export function checkJson(
  result: CheckResult & { readonly aside: readonly ExcludedFinding[] },
  leftOut: UncheckedScope,
): JsonObject {
  return {
    reports: result.reports.map(reportJson),
    outcomes: result.outcomes.map(outcomeJson),
    diffs: result.diffs?.map(diffJson),
    previews: result.previews?.map((preview) =>
      pickJsonFields(preview, "node", "role", "resource", "changes", "unknown", "failure"),
    ),
    aside: result.aside.map(excludedFindingJson),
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

export function damagedLogJson(damage: ObservedState["damaged"][number]): JsonObject {
  return pickJsonFields(damage, "path", "message", "newer");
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
