import type { DesiredState } from "../../../desired/desired-state.ts";
import { cached } from "../../../kit/cached.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { parseUnit } from "../../../model/unit.ts";
import type { FleetPlan, UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { BoardCell } from "../../../plan/status/cell.ts";

export interface UnappliedUpgrade {
  readonly unit: string;
  readonly why: string;
}

/**
 * Returns a lookup of the upgrades that an `apply` has left out on a node: those for which it does not qualify, and a
 * selected one that is not on its path.
 */
export function unappliedUpgrades(
  { units }: FleetPlan,
  selected: ReadonlySet<string> | null,
  { parcels }: DesiredState,
): (node: string) => readonly UnappliedUpgrade[] {
  const upgrades = units.filter(({ unit }) => unit.kind === "upgrade");
  const named = [...(selected ?? [])].filter((id) => parcels.get(parseUnit(id)?.name ?? "")?.change.kind === "upgrade");
  const cells = new Map<UnitPlan, ReadonlyMap<string, BoardCell>>();
  const cellOf = (plan: UnitPlan, node: string): BoardCell | undefined =>
    cached(cells, plan, () => new Map(plan.cells.map((cell) => [cell.node, cell]))).get(node);

  const isOnPath = (id: string, node: string): boolean =>
    upgrades.some(
      (plan) =>
        (plan.unit.id === id && plan.unit.targets.some((target) => target.node === node && !target.isPassed)) ||
        plan.deployed.some((version) => version.unit === id && version.node === node),
    );

  return (node) => [
    ...upgrades.flatMap((plan) => {
      const cell = cellOf(plan, node);
      const isLeftOut =
        cell?.state === "pending" && (cell.reason === "not-qualified" || cell.reason === "not-repeated");
      return isLeftOut ? { unit: plan.unit.id, why: cell.detail } : [];
    }),
    ...named.flatMap((unit) =>
      isOnPath(unit, node) ? [] : { unit, why: `it is not on this node's path; see ${formatCommand("plan")}` },
    ),
  ];
}
