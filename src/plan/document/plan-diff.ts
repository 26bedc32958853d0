import { stableJson } from "../../kit/stable-json.ts";
import type { PlanDocument, PlannedItem } from "../../model/document/plan-document.ts";
import { plannedVisits } from "./planned-visits.ts";

/** One difference between the reviewed plan and a fresh plan. */
export interface PlanDifference {
  readonly code: "gone" | "new" | "changed";
  readonly unit: string;
  readonly node: string;
  /** The name of the resource. */
  readonly subject: string;
  /** The old and new action, such as `write → none`. */
  readonly text: string;
}

/** Returns all differences between two plans, whether or not they escalate, sorted by unit, node and resource. */
export function diffPlans(reviewed: PlanDocument, fresh: PlanDocument): readonly PlanDifference[] {
  const before = byPlace(reviewed);
  const after = byPlace(fresh);
  const places = [...new Set([...before.keys(), ...after.keys()])].sort();
  return places.flatMap((place): PlanDifference[] => {
    const [was, is] = [before.get(place), after.get(place)];
    const at = was ?? is;
    if (at === undefined || (was !== undefined && is !== undefined && actionKey(was.item) === actionKey(is.item)))
      return [];
    const code = was === undefined ? "new" : is === undefined ? "gone" : "changed";
    const text = `${describeAction(was?.item)} → ${describeAction(is?.item)}`;
    return [{ code, unit: at.unit, node: at.node, subject: at.item.resource, text }];
  });
}

function byPlace(document: PlanDocument) {
  return new Map(
    [...plannedVisits(document)].map((visit) => [
      `${visit.unit}\n${visit.node}\n${visit.item.role} ${visit.item.resource}`,
      visit,
    ]),
  );
}

/** Serializes what an item does, ignoring its basis, explanation and file diff. */
function actionKey({ basis: _basis, why: _why, content: _content, ...done }: PlannedItem): string {
  return stableJson(done);
}

function describeAction(item: PlannedItem | undefined): string {
  return item === undefined ? "none" : `${item.verb} (${item.reasons.join(", ")})`;
}
