import { formatCommand } from "../../model/next-step.ts";
import { diagnosticAtEntry, type ValidationRule } from "../rules/rule.ts";
import { endedParcels } from "./ended-parcels.ts";

/** Rejects a patch parcel with `only_tested` in a fleet without stages, where it would install everything. */
export const checkOnlyTestedParcels: ValidationRule = ({ fleet, parcels }) => {
  if (fleet === null || fleet.value.stages.length > 1) return [];

  const ended = endedParcels({ fleet, parcels });
  return parcels
    .filter(({ stem, value: { change } }) => change.kind === "patch" && change.onlyTested && !ended.has(stem))
    .map((entry) =>
      diagnosticAtEntry(entry, ["only_tested"], {
        code: "only-tested-without-stages",
        message: "only_tested needs an earlier stage that tests the updates, and the fleet has fewer than two stages",
        hint:
          entry.value.registration === null
            ? "Add stages to roster/fleet.yaml, or remove only_tested."
            : `Add stages to roster/fleet.yaml, or: ${formatCommand("parcel withdraw", entry.stem, "--reason", "…")}`,
      }),
    );
};
