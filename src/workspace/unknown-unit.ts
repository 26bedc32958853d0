import { findClosestName } from "../desired/schema/nearest.ts";
import type { Refusal } from "../output/result.ts";

export function unknownUnitRefusal(unit: string, known: readonly string[]): Refusal {
  const bare = known.find((candidate) => candidate.slice(candidate.indexOf(":") + 1) === unit);
  const near = bare ?? findClosestName(unit, known);
  const here = known.length === 0 ? "none yet" : known.slice(0, 12).join(", ");
  const hint = near === undefined ? `units here: ${here}` : `did you mean ${near}?`;
  return { code: "unknown-unit", message: `there is no unit ${unit}`, hint };
}
