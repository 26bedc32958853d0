import type { RecordedApply } from "../../engine/run/apply-recorded.ts";
import type { ReconcileResult } from "../../engine/run/reconcile.ts";
import type { ReconciledUnit } from "../../plan/fleet/unit-after.ts";
import type { AsideFinding } from "../../plan/status/set-aside.ts";
import type { LeftToJobs } from "../../render/run/reconcile.ts";
import { asideJson, damageJson, outcomeJson, reportJson } from "./checks.ts";
import { fields, type JsonObject } from "./fields.ts";
import { unitStatusJson } from "./rollouts.ts";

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
    unfinished: result.unfinished.map((unit) => fields(unit, "unit", "nodes")),
    silent: result.silent,
    unrecorded: result.unrecorded,
    unpublished: result.unpublished && fields(result.unpublished, "code", "message"),
    damaged: result.damaged.map(damageJson),
  };
}

export function applyJson(result: RecordedApply & { readonly aside: readonly AsideFinding[] }): JsonObject {
  return {
    reports: result.reports.map(reportJson),
    outcomes: result.outcomes.map(outcomeJson),
    held: result.held.map((unit) => fields(unit, "node", "unit", "why", "hint")),
    units: result.units.map(unitJson),
    retried: result.retried.map((unit) => fields(unit, "unit", "nodes")),
    down: result.down,
    stopped: stopJson(result.stopped),
    unrecorded: result.unrecorded,
    aside: result.aside.map(asideJson),
    despite_verdict: result.despiteVerdict,
  };
}

export function leftToJobsJson(left: LeftToJobs | null): JsonObject | null {
  return left && fields(left, "unit", "nodes", "jobs");
}

function unitJson(unit: ReconciledUnit): JsonObject {
  return {
    ...fields(unit, "unit", "title", "rollout", "round", "state", "next", "applied", "targets"),
    ...unitStatusJson(unit),
    escapes: unit.escapes.map((override) => fields(override, "gate", "reason", "by", "at")),
  };
}

function courseJson(course: ReconcileResult["courses"][number]): JsonObject {
  return {
    ...fields(course, "unit", "rollout", "round", "canary", "second_canary_missing", "warnings"),
    waves: course.waves.map((wave) => wave.map((node) => fields(node, "node", "state", "outcome", "skipped"))),
    second_look_missing: course.second_look_missing,
  };
}

function stopJson(stop: ReconcileResult["stopped"]): JsonObject | null {
  return stop && fields(stop, "reason", "by", "code", "message", "hint");
}
