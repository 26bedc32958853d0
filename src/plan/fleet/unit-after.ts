import type { GateOverride } from "../../units/contract.ts";
import { awaitsData } from "../data/awaiting-cause.ts";
import type { RolloutState } from "../rollout/rollout.ts";
import { type NextUnitAction, overridesOf, type UnitPlan } from "./fleet-plan.ts";
import { type UnitStatus, unitStatus } from "./unit-status.ts";

/** The status of a unit at the end of a run. */
export interface ReconciledUnit extends UnitStatus {
  readonly unit: string;
  readonly title: string;
  /** The id of the unit's rollout, or null if it never had one. */
  readonly rollout: string | null;
  readonly round: number | null;
  readonly state: RolloutState | null;
  /** What the next run would do with the unit. */
  readonly next: NextUnitAction["kind"];
  readonly awaitsData: boolean;
  readonly applied: number;
  readonly targets: number;
  readonly escapes: readonly GateOverride[];
  readonly stranded?: UnitPlan["stranded"];
  readonly packageLists?: UnitPlan["packageLists"];
}

/**
 * Summarizes a unit after a run. Plan with `assumesStillUnreachable`, so that users are not told to rerun against unreachable nodes.
 */
export function summarizeUnitAfterRun(plan: UnitPlan): ReconciledUnit {
  const { unit, rollout, next, cells } = plan;
  return {
    unit: unit.id,
    title: unit.title,
    rollout: rollout?.id ?? null,
    round: rollout?.round ?? null,
    state: rollout?.state ?? null,
    next: next.kind,
    ...unitStatus(plan),
    awaitsData: awaitsData(plan),
    applied: cells.filter(({ state }) => state === "applied").length,
    targets: cells.length,
    escapes: overridesOf(plan),
    stranded: plan.stranded,
    packageLists: plan.packageLists,
  };
}

/** Returns the nodes on which a started, due or waiting unit is not finished. */
export function unfinishedNodes({
  unit,
  rollout,
  next,
}: UnitPlan): readonly { readonly unit: string; readonly nodes: readonly string[] }[] {
  const nodes = nodesLeft(rollout, next);
  return nodes.length === 0 ? [] : [{ unit: unit.id, nodes }];
}

function nodesLeft(rollout: UnitPlan["rollout"], next: NextUnitAction): readonly string[] {
  if (next.kind === "start") return next.targets.map(({ node }) => node);
  if (next.kind === "waiting" || next.kind === "out-of-hours") return next.nodes;
  if (rollout === null || next.kind !== "stopped") return [];
  return [...rollout.nodes.values()]
    .filter(({ state }) => state !== "succeeded" && state !== "skipped")
    .map(({ node }) => node);
}
