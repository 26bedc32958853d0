import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import { describeStopped } from "../../../model/node/baseline.ts";
import { OTHER_CAUSE } from "../../../model/node/failure-cause.ts";
import { OUTCOMES, type OutcomeCode } from "../../../model/node/node-outcome.ts";
import { rolloutId, unitOfOwner } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { planAction, stopsAction } from "../../../plan/actions/plan-action.ts";
import { blockerNames, blockerTexts } from "../../../plan/fleet/blocker.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { Availability } from "../../../plan/waves/availability.ts";
import { hasDrainRecord } from "../../../plan/waves/drain-record.ts";
import { isServiceType } from "../../../resources/declared-services.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { isReboot } from "../../../units/unit-predicates.ts";
import type { ActionNodeSummary, ActionSummary } from "./action-summary.ts";
import type { PreparedAction } from "./run-action.ts";

type Outcomes = ReconcileResult["outcomes"];

/** Describes an action from its log. `outcomes` are those of this run, or null for a dry run. */
export function summarizeAction(
  prepared: PreparedAction,
  observedState: ObservedState,
  outcomes: Outcomes | null,
  now: Date,
): ActionSummary {
  const { request, selection, rollout, continued } = prepared;
  const { state } = selection.deployed;

  // The run puts drained nodes back before its first wave.
  const ignoredHolds = outcomes === null ? (["out-of-service"] as const) : [];
  const plan = planAction(rollout, { state, observedState, now, ignoredHolds });
  const availability = new Availability(state, observedState, now);
  const nodes = selection.selected.map(({ node: { name }, roles }): ActionNodeSummary => {
    return {
      node: name,
      ...resultOn(name, plan, outcomes ?? []),
      ...selection.task.targets(roles),
      drains: availability.drained(rollout.unit, name).map((role) => role.name),
      isDrained: hasDrainRecord(observedState, name),
    };
  });

  const { next } = plan;
  const failed = nodes.find((summary) => summary.state === "failed");
  return {
    action: request.action.name,
    role: request.role,
    rollout: rolloutId(rollout.unit.id, rollout.unit.digest),
    isDryRun: outcomes === null,
    continues: continued && { by: continued.first.actor, at: continued.first.at },
    waves: outcomes === null && next.kind === "start" ? next.waves : [],
    nodes,
    leftOut: selection.leftOut,
    ...obstacleOf(next),
    awaitedNode: next.kind === "waiting" ? (blockerNames(next.on, "node")[0] ?? null) : null,
    driftedNode: failed !== undefined && hasRepairableDrift(failed.node, observedState) ? failed.node : null,
  };
}

function resultOn(
  node: string,
  { unit, proved, rollout }: UnitPlan,
  outcomes: Outcomes,
): Pick<ActionNodeSummary, "state" | "outcome" | "message" | "cause"> {
  const last = outcomes.findLast((outcome) => outcome.unit === unit.id && outcome.node === node);
  const result = (
    state: ActionNodeSummary["state"],
    outcome: OutcomeCode | null = null,
    message = "",
    cause = OTHER_CAUSE,
  ) => ({
    state,
    outcome,
    message,
    cause: outcome && cause,
  });
  if (last !== undefined && !OUTCOMES[last.outcome].good)
    return result(stopsAction(last.outcome) ? "failed" : "unreachable", last.outcome, last.message, last.cause);

  if (proved.some((other) => other.node === node)) {
    const notes = [(!isReboot(unit) && last?.message) || "", describeStopped(last?.stopped)];
    return result(last === undefined ? "done-earlier" : "done", "converged", notes.filter(Boolean).join("; "));
  }

  const earlier = rollout?.failures.get(node);
  return earlier === undefined
    ? result("not-started")
    : result("failed", earlier.outcome, earlier.message, earlier.cause);
}

function obstacleOf(next: UnitPlan["next"]): Pick<ActionSummary, "detail" | "quotedNodes" | "advice"> {
  if (next.kind === "stopped") return { detail: next.detail, quotedNodes: next.quotedNodes, advice: next.advice };
  return { detail: next.kind === "waiting" ? `waits for ${blockerTexts(next.on).join(", ")}` : "", advice: [] };
}

/** A service that has failed counts as drift too, but starting it again would not cure it. */
function hasRepairableDrift(node: string, { reports, states }: ObservedState): boolean {
  const report = reports.get(node);
  const isApplied = (role: string): boolean =>
    states
      .get(node)
      ?.markers.some(({ unit, proved }) => unit === unitOfOwner(role) && proved?.digest === report?.digests[unit]) ===
    true;

  return (report?.items ?? []).some(
    ({ role, resource, severity }) =>
      severity === "drift" && !isServiceType(resource.type) && !isHealthCheck(resource) && isApplied(role),
  );
}
