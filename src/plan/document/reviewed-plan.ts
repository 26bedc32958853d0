import type { PlanDocument, PlannedUnit } from "../../model/document/plan-document.ts";
import { isAccessChange } from "../../model/document/trust-change.ts";

/**
 * Merges several reviewed plans, so that anything in any of them counts as reviewed. `documents` are newest first, and
 * the newest wins a conflict. Returns null if there are none.
 */
export function mergeReviewedPlans(documents: readonly PlanDocument[]): PlanDocument | null {
  const [first, ...others] = documents;
  if (first === undefined) return null;

  const units = new Map<string, PlannedUnit>();
  for (const unit of [first, ...others].flatMap((document) => document.units)) {
    const known = units.get(unit.unit);
    units.set(unit.unit, known === undefined ? unit : mergeUnits(known, unit));
  }

  const schedules = documents.flatMap((document) => document.schedules ?? []);
  return {
    ...first,
    trust: documents.flatMap(({ trust }) => trust),
    ...(schedules.length > 0 && { schedules }),
    units: [...units.values()],
  };
}

function mergeUnits(newer: PlannedUnit, older: PlannedUnit): PlannedUnit {
  const names = new Set(newer.targets.map(({ node }) => node));
  return {
    ...newer,
    risk: newer.risk === "risky" || older.risk === "risky" ? "risky" : "safe",
    targets: [...newer.targets, ...older.targets.filter(({ node }) => !names.has(node))],
    groups: [...newer.groups, ...older.groups],
  };
}

/** Returns the baseline for an unreviewed change: the plan's units and targets, without any items or access changes. */
export function unreviewedBaseline(fresh: PlanDocument): PlanDocument {
  return {
    ...fresh,
    trust: fresh.trust.filter((change) => !isAccessChange(change)),
    units: fresh.units.map((unit) => ({ ...unit, groups: [] })),
  };
}

/** Returns the part of a plan that concerns some of its units. */
export function planOfUnits(document: PlanDocument, isWanted: (unit: string) => boolean): PlanDocument {
  return {
    ...document,
    units: document.units.filter(({ unit }) => isWanted(unit)),
    decisions: document.decisions.filter(({ unit }) => unit === null || isWanted(unit)),
    ...(document.schedules && { schedules: document.schedules.filter(({ unit }) => isWanted(unit)) }),
  };
}
