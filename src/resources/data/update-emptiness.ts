import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { declareEmptiness } from "../../shell/backup/backup-operations.ts";
import type { DataSet } from "./data-set.ts";
import { dataStatusOf } from "./node-records.ts";

/** Returns the operations after which the node knows which of this data may be saved as empty. */
export function updateEmptiness(
  sets: Iterable<Pick<DataSet, "name" | "mayBeEmpty">>,
  facts: NodeFacts,
): readonly NodeOperation[] {
  return [...sets]
    .filter(({ name, mayBeEmpty }) => mayBeEmpty !== (dataStatusOf(name, facts)["may-be-empty"] !== undefined))
    .map(({ name, mayBeEmpty }) => declareEmptiness({ name, mayBeEmpty }));
}
