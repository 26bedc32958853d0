import type { PlannedItem, PlannedWork } from "../../../model/document/plan-document.ts";

/** Returns whether nodes do these items as they are listed, now or after a wait. Together, such work is the whole plan. */
export function isPerformed({ part, when, combined }: PlannedWork): boolean {
  return part !== "not-now" && when !== "in-place" && combined === undefined;
}

/** Returns whether work happens without anyone ending a hold or a down mark. */
export function isUnderway({ when }: Pick<PlannedWork, "when">): boolean {
  return when === "now" || when === "later";
}

/** Returns whether an item changes the node. Others only guard the visit, or say what stays as it is. */
export function changesNode({ verb, reasons }: PlannedItem): boolean {
  return verb !== "noop" && !reasons.some((reason) => reason === "drained" || reason === "new-check");
}
