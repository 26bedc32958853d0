import type { PlanDocument } from "../../model/document/plan-document.ts";
import { listReturnsBelowData } from "../record/fleet-moves.ts";
import type { RecordedFleet } from "../record/writers.ts";

export function withReturnsBelowData(document: PlanDocument, fleet: RecordedFleet): PlanDocument {
  const returns = listReturnsBelowData(fleet);

  const units = document.units.map((planned) => {
    const own = returns.filter(({ unit }) => unit === planned.unit);
    const below_data = own.map(({ nodes, reason, waits }) => ({ nodes: [...nodes], reason, waits }));
    return own.length === 0 ? planned : { ...planned, below_data };
  });
  return { ...document, units };
}
