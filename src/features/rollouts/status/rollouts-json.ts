import { formatAction, formatAdvice, leadOf } from "../../../model/next-step.ts";
import { type JsonObject, pickJsonFields } from "../../../output/json/fields.ts";
import { unitStatusJson } from "../../../output/json/runs.ts";
import type { AllowedSignal } from "../../../plan/fleet/allowed-signals.ts";
import type { GroupStatus } from "../../../plan/groups/group-status.ts";
import type { RolloutLine } from "./render-rollout-list.ts";

export function signalJson(signal: AllowedSignal): JsonObject {
  return { command: leadOf(signal.step) + formatAction(signal.step), effect: signal.effect };
}

export function rolloutSummaryJson(line: RolloutLine): JsonObject {
  return {
    ...pickJsonFields(line, "id", "unit", "digest", "current", "round", "state", "generation", "wave", "waves"),
    standing: line.standing,
    ...(line.upgrade && { upgrade: pickJsonFields(line.upgrade, "profile", "version") }),
    reason: line.reason && pickJsonFields(line.reason, "code", "detail"),
    ...pickJsonFields(line, "targets", "applied", "failed", "waiting", "created_at", "last_at"),
  };
}

export function groupJson(group: GroupStatus): JsonObject {
  return {
    ...pickJsonFields(group, "id", "state", "failure_policy"),
    next: formatAdvice(group.next),
    components: group.components.map((component) => ({
      ...pickJsonFields(component, "component", "version", "unit", "index", "targets", "applied"),
      status: component.status && unitStatusJson(component.status),
    })),
  };
}
