import type { PlanDocument, PlannedItem } from "../../model/document/plan-document.ts";

/** One planned item on one node. */
export interface PlannedVisit {
  readonly unit: string;
  readonly node: string;
  readonly item: PlannedItem;
}

/** Yields every item for every node of a plan, in plan order. */
export function* plannedVisits({ units }: PlanDocument): Generator<PlannedVisit> {
  for (const { unit, groups } of units)
    for (const { nodes, items } of groups)
      for (const node of nodes) for (const item of items) yield { unit, node, item };
}
