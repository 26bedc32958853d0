import { addressOf } from "../../desired/node-address.ts";
import { NO_RECORD } from "../../record/observed-record.ts";
import type { PlanItems } from "./plan-items.ts";
import { predict } from "./predict.ts";
import type { ExpectedVisit, PredictionInput } from "./prediction.ts";

/**
 * Adds, as conditional, what a run may also do where observed state can be out of date: another machine may answer at a new address, and an
 * interrupted change may have left anything behind. Those nodes are predicted a second time, as if nothing were known about them.
 */
export async function withPossibleItems(
  expected: PlanItems,
  visits: ReadonlyMap<string, readonly ExpectedVisit[]>,
  input: PredictionInput,
): Promise<PlanItems> {
  const doubtful = new Map([...visits].filter(([node, own]) => own.some(({ unit }) => isInDoubt(node, unit, input))));
  if (doubtful.size === 0) return expected;
  const items = new Map([...expected].map(([unit, byNode]) => [unit, new Map(byNode)]));
  for (const [node, prediction] of await predict(doubtful, { ...input, record: NO_RECORD })) {
    for (const [unit, possible] of [...prediction].filter(([id]) => isInDoubt(node, id, input))) {
      const certain = items.get(unit)?.get(node) ?? [];
      const others = possible.filter(
        (one) => !certain.some(({ role, resource }) => role === one.role && resource === one.resource),
      );
      items.get(unit)?.set(node, [...certain, ...others]);
    }
  }
  return items;
}

function isInDoubt(name: string, unit: string, { head, record }: PredictionInput): boolean {
  const node = head.nodes.get(name);
  const report = record.reports.get(name);
  const marker = record.states.get(name)?.markers.find((one) => one.unit === unit);
  if (marker?.result === "begun") return true;
  const last = report ?? marker;
  if (node === undefined || last === undefined || last.address === addressOf(node)) return false;
  return node.machineId === null || node.machineId !== last.machine_id;
}
