import { abbreviateList } from "../../kit/text.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** Checks that no two nodes have the same machine id, because their results would be confused with each other. */
export const checkUniqueMachineIds: ValidationRule = ({ nodes }) => {
  const pinned = nodes.filter(({ value }) => value.machineId !== null);
  const byMachine = Map.groupBy(pinned, ({ value }) => value.machineId);
  return [...byMachine.values()]
    .filter((group) => group.length > 1)
    .flatMap((group) =>
      group.map((entry) =>
        diagnosticAtEntry(entry, ["machine_id"], {
          code: "duplicate-machine-id",
          message: `another node is the same machine: ${abbreviateList(group.filter((other) => other !== entry).map(({ stem }) => stem))}`,
          hint: "A cloned machine needs a new /etc/machine-id; if the node was renamed, remove its old file.",
        }),
      ),
    );
};
