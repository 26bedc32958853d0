import type { DesiredState } from "../../desired/desired-state.ts";
import { stageOf } from "../../desired/stage-of.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import { unitOfItem } from "../../observed/recorded-items.ts";
import { OTHER_VERSION } from "../../resources/upgrade/upgrade-spec.ts";
import { isUpgradeStep } from "../../units/unit-predicates.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import type { PendingReason } from "../status/cell.ts";

export interface NodeBehind {
  readonly node: string;
  readonly unit: string;
  readonly detail: string;
}

/** The pending reasons that are no fault, or that an audit reports as drift. */
const NOT_BEHIND: ReadonlySet<PendingReason> = new Set(["rolled-back", "proof-lost", "unhealthy", "drained"]);

/**
 * Finds the audited nodes that lack an upgrade of their stage and are not waiting for their wave, that no path leads
 * on from, or whose rollback was missed or has failed.
 */
export function findNodesBehind(
  plans: readonly UnitPlan[],
  reports: ReadonlyMap<string, NodeReport>,
  { nodes, roles, fleet }: DesiredState,
): readonly NodeBehind[] {
  const upgrades = plans.filter(({ unit }) => unit.kind === "upgrade");
  const stages = new Map(
    upgrades.length === 0 ? [] : nodes.map((node) => [node.name, stageOf(node, fleet.stages, roles)]),
  );

  return upgrades.flatMap(({ unit, cells, rollout }) => {
    const reached = new Set(cells.flatMap(({ node, state }) => (state === "applied" ? [stages.get(node)] : [])));
    const hasRollbackRun = rollout?.targets.some(({ action }) => action === "release") === true;
    return unit.targets.flatMap(({ node, action, after }, index) => {
      const cell = cells[index];
      const report = reports.get(node);
      if (report === undefined || after !== undefined || cell?.state !== "pending" || NOT_BEHIND.has(cell.reason))
        return [];

      const isQueued = rollout?.nodes.get(node)?.state === "pending";
      const isBehind =
        action === "release"
          ? isUpgradeStep(unit) || hasRollbackRun
          : isStranded(unit.id, report) || (reached.has(stages.get(node)) && !isQueued);
      const what = action === "release" ? "it has not been rolled back" : "it lacks this upgrade";
      return isBehind ? { node, unit: unit.id, detail: [what, cell.detail].filter(Boolean).join("; ") } : [];
    });
  });
}

/** Returns the nodes that run a version from which no path leads to an upgrade. */
export function findStrandedNodes(
  cells: UnitPlan["cells"],
  reports: ReadonlyMap<string, NodeReport>,
): readonly string[] {
  return cells.flatMap((cell) => {
    const report = cell.state === "pending" && cell.reason === "not-qualified" ? reports.get(cell.node) : undefined;
    return report !== undefined && isStranded(cell.unit, report) ? cell.node : [];
  });
}

function isStranded(unit: string, { items }: NodeReport): boolean {
  return items.some((item) => {
    const reasons = item.action_to_apply.params?.reasons;
    return unitOfItem(item) === unit && Array.isArray(reasons) && reasons.includes(OTHER_VERSION);
  });
}
