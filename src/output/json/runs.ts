import type { ReconcileResult } from "../../engine/run/reconcile-result.ts";
import { formatAdvice } from "../../model/next-step.ts";
import type { ReconciledUnit } from "../../plan/fleet/unit-after.ts";
import type { UnitStatus } from "../../plan/fleet/unit-status.ts";
import type { OpenLeftover } from "../../plan/leftovers/open-leftovers.ts";
import type { RevokedAccess } from "../../plan/status/revoked-access.ts";
import { damagedLogJson, outcomeJson, reportJson } from "./checks.ts";
import type { JsonObject } from "./fields.ts";
import { pickJsonFields } from "./fields.ts";

export function unitStatusJson(status: UnitStatus): JsonObject {
  return { standing: status.standing, detail: status.detail, hint: formatAdvice(status.advice) };
}

export function reconcileJson(result: ReconcileResult): JsonObject {
  return {
    run_id: result.run_id,
    generation: result.generation,
    commit: result.commit,
    units: result.units.map(unitJson),
    courses: result.courses.map(courseJson),
    outcomes: result.outcomes.map((outcome) => ({ unit: outcome.unit, ...outcomeJson(outcome) })),
    reports: result.reports.map(reportJson),
    witnesses: result.witnesses.map(witnessJson),
    stopped: stopJson(result.stopped),
    unfinished: result.unfinished.map((unit) => pickJsonFields(unit, "unit", "nodes")),
    silent: result.silent,
    unrecorded: result.unrecorded,
    unpublished: result.unpublished && pickJsonFields(result.unpublished, "code", "message"),
    damaged: result.damaged.map(damagedLogJson),
  };
}

export function witnessJson(finding: ReconcileResult["witnesses"][number]): JsonObject {
  return { ...pickJsonFields(finding, "result", "node", "unit", "check", "after"), failed_ms: finding.failedMs };
}

export function unitJson(unit: ReconciledUnit): JsonObject {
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
  };
}

export function revokedAccessJson(access: RevokedAccess): JsonObject {
  return pickJsonFields(access, "node", "unit", "detail");
}

export function stopJson(stop: ReconcileResult["stopped"]): JsonObject | null {
  return stop && pickJsonFields(stop, "reason", "by", "code", "message", "hint");
}

export function leftoverJson(leftover: OpenLeftover): object {
  return pickJsonFields(leftover, "node", "unit", "resource", "question", "detail", "commands");
}
