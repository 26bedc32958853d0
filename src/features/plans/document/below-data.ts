import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { listConvertingUnits, listReturnsBelowData } from "../../../plan/record/fleet-moves.ts";
import type { RecordedFleet } from "../../../plan/record/writers.ts";

export function withReturnsBelowData(document: PlanDocument, fleet: RecordedFleet): PlanDocument {
  const returns = listReturnsBelowData(fleet);
  const converting = listConvertingUnits(fleet);

  const units = document.units.map((planned) => {
    const own = returns.filter(({ unit }) => unit === planned.unit);
    const below_data = own.map(({ nodes, reason, waits }) => ({ nodes: [...nodes], reason, waits }));
    const rollback = { ...planned.rollback, ...(converting.has(planned.unit) && { may_convert_data: true as const }) };
    return own.length === 0 ? { ...planned, rollback } : { ...planned, below_data };
  });
  return { ...document, units };
}
