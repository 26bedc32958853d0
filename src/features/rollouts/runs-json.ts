import type { ReconcileResult } from "../../engine/run/reconcile-result.ts";
import { damagedLogJson, excludedFindingJson, outcomeJson, reportJson } from "../../output/json/checks.ts";
import { type JsonObject, pickJsonFields, withHint } from "../../output/json/fields.ts";
import type { ReconciledUnit } from "../../plan/fleet/unit-after.ts";
import type { ExcludedFinding } from "../../plan/status/excluded-findings.ts";
import type { RecordedApply } from "./apply/apply-recorded.ts";
import type { ShardedWaveSummary } from "./reconcile/render-reconcile.ts";
import { unitStatusJson } from "./status/rollouts-json.ts";

export function reconcileJson(result: ReconcileResult): JsonObject {
  return {
    run_id: result.run_id,
    generation: result.generation,
    commit: result.commit,
    units: result.units.map(unitJson),
    courses: result.courses.map(courseJson),
    outcomes: result.outcomes.map((outcome) => ({ unit: outcome.unit, ...outcomeJson(outcome) })),
    reports: result.reports.map(reportJson),
    stopped: stopJson(result.stopped),
    unfinished: result.unfinished.map((unit) => pickJsonFields(unit, "unit", "nodes")),
    silent: result.silent,
    unrecorded: result.unrecorded,
    unpublished: result.unpublished && pickJsonFields(result.unpublished, "code", "message"),
    damaged: result.damaged.map(damagedLogJson),
  };
}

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

function unitJson(unit: ReconciledUnit): JsonObject {
  return {
    ...pickJsonFields(unit, "unit", "title", "rollout", "round", "state", "next", "applied", "targets"),
    ...unitStatusJson(unit),
    escapes: unit.escapes.map((override) => pickJsonFields(override, "gate", "reason", "by", "at")),
  };
}

function courseJson(course: ReconcileResult["courses"][number]): JsonObject {
  return {
    ...pickJsonFields(course, "unit", "rollout", "round", "canary", "second_canary_missing", "warnings"),
    waves: course.waves.map((wave) => wave.map((node) => pickJsonFields(node, "node", "state", "outcome", "skipped"))),
    second_look_missing: course.second_look_missing,
  };
}

function stopJson(stop: ReconcileResult["stopped"]): JsonObject | null {
  return stop && pickJsonFields(stop, "reason", "by", "code", "message", "hint");
}
