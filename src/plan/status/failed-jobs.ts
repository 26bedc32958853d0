import type { DesiredState } from "../../desired/desired-state.ts";
import { type RecordedItem, unitOfItem } from "../../observed/recorded-items.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import type { NodeFinding } from "./excluded-findings.ts";
import { findExclusion } from "./excluded-findings.ts";
import { driftIgnoreMatcher } from "./ignored-drift.ts";

/** A service with `must_succeed` whose last run has failed, or that no longer runs. It fails the audit, but is no drift and holds no change. */
export interface FailedJob {
  readonly node: string;
  readonly unit: string;
  readonly detail: string;
}

/** Returns the failed jobs, except those that the repository excludes as it would exclude drift. */
export function findFailedJobs(
  reports: Iterable<{ readonly items: readonly RecordedItem[] }>,
  state: DesiredState,
  now: Date,
): readonly FailedJob[] {
  const rules = { state, ignores: driftIgnoreMatcher(state.fleet.drift.ignore, now) };
  const failing = [...reports].flatMap(({ items }) =>
    items.filter(({ action_to_apply }) => action_to_apply.params?.fails_audit === true),
  );
  return failing.flatMap((item) => {
    const unit = unitOfItem(item);
    const node = nodeIn(state, item.host);
    if (node === undefined || findExclusion({ node: node.name, unit, item }, node, rules) !== null) return [];
    return { node: node.name, unit, detail: String(item.action_to_apply.params?.warning) };
  });
}

/** Returns the agents whose change has failed on a node, unless their earlier version still runs there. */
export function findFailedAgents(plans: readonly UnitPlan[], pending: readonly NodeFinding[]): readonly FailedJob[] {
  return plans.flatMap(({ unit, rollout, deployed }) =>
    [...(unit.kind === "agent" ? (rollout?.failures.values() ?? []) : [])].flatMap(({ node, message }) => {
      const differs = pending.some((finding) => finding.node === node && finding.unit === unit.id);
      const runsEarlier = deployed.some((version) => version.node === node && version.condition === "intact");
      return differs && !runsEarlier ? { node, unit: unit.id, detail: `the agent has failed: ${message}` } : [];
    }),
  );
}
