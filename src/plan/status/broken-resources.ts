import type { DesiredState } from "../../desired/desired-state.ts";
import { hasReason, type RecordedItem, unitOfItem } from "../../observed/recorded-items.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import type { NodeFinding } from "./excluded-findings.ts";
import { findExclusion } from "./excluded-findings.ts";
import { driftIgnoreMatcher } from "./ignored-drift.ts";

/** A resource that is as declared, and was measured as not working. It fails the audit, but is no drift and holds no change. */
export interface BrokenResource {
  readonly node: string;
  readonly unit: string;
  /** The resource's id. */
  readonly resource: string;
  readonly detail: string;
  /** Whether it is something that runs by itself, such as a timer's service or an agent. */
  readonly isJob: boolean;
}

const JOB_FAULTS = ["service-failed", "timer-elapsed", "job-blocked", "cron-stopped", "renewal-failed"];

/** Separates the failed jobs from the other resources, as all outputs do. */
export function splitBrokenResources<Broken extends Pick<BrokenResource, "isJob">>(
  broken: readonly Broken[],
): { readonly jobs: readonly Broken[]; readonly others: readonly Broken[] } {
  return { jobs: broken.filter(({ isJob }) => isJob), others: broken.filter(({ isJob }) => !isJob) };
}

/** Returns the broken resources, except those that the repository excludes as it would exclude drift. */
export function findBrokenResources(
  reports: Iterable<{ readonly items: readonly RecordedItem[] }>,
  state: DesiredState,
  now: Date,
): readonly BrokenResource[] {
  const rules = { state, ignores: driftIgnoreMatcher(state.fleet.drift.ignore, now) };
  const failing = [...reports].flatMap(({ items }) =>
    items.filter(({ action_to_apply }) => action_to_apply.params?.fails_audit === true),
  );
  return failing.flatMap((item) => {
    const unit = unitOfItem(item);
    const node = nodeIn(state, item.host);
    if (node === undefined || findExclusion({ node: node.name, unit, item }, node, rules) !== null) return [];

    const detail = String(item.action_to_apply.params?.warning);
    const isJob = JOB_FAULTS.some((fault) => hasReason(item, fault));
    return { node: node.name, unit, resource: item.resource.id, detail, isJob };
  });
}

/** Returns the agents whose change has failed on a node, unless their earlier version still runs there. */
export function findFailedAgents(
  plans: readonly UnitPlan[],
  pending: readonly NodeFinding[],
): readonly BrokenResource[] {
  return plans.flatMap(({ unit, rollout, deployed }) =>
    [...(unit.kind === "agent" ? (rollout?.failures.values() ?? []) : [])].flatMap(({ node, message }) => {
      const differs = pending.some((finding) => finding.node === node && finding.unit === unit.id);
      const runsEarlier = deployed.some((version) => version.node === node && version.condition === "intact");
      if (!differs || runsEarlier) return [];
      return { node, unit: unit.id, resource: unit.id, detail: `the agent has failed: ${message}`, isJob: true };
    }),
  );
}
