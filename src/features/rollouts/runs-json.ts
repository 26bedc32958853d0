import { excludedFindingJson, outcomeJson, reportJson } from "../../output/json/checks.ts";
import { type JsonObject, pickJsonFields, withHint } from "../../output/json/fields.ts";
import { stopJson, unitJson } from "../../output/json/runs.ts";
import type { ExcludedFinding } from "../../plan/status/excluded-findings.ts";
import type { RecordedApply } from "./apply/apply-recorded.ts";
import type { ShardedWaveSummary } from "./reconcile/render-reconcile.ts";

export function applyJson(result: RecordedApply & { readonly aside: readonly ExcludedFinding[] }): JsonObject {
  return {
    reports: result.reports.map(reportJson),
    outcomes: result.outcomes.map(outcomeJson),
    held: result.held.map((unit) => pickJsonFields(withHint(unit), "node", "unit", "why", "hint")),
    units: result.units.map(unitJson),
    retried: result.retried.map((unit) => pickJsonFields(unit, "unit", "nodes")),
    down: result.down,
    stopped: stopJson(result.stopped),
    unrecorded: result.unrecorded,
    aside: result.aside.map(excludedFindingJson),
    despite_verdict: result.despiteVerdict,
  };
}

export function shardedWaveJson(left: ShardedWaveSummary | null): JsonObject | null {
  return left && pickJsonFields(left, "unit", "nodes", "jobs");
}
