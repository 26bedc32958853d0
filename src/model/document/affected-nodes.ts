import type { PlannedUnit } from "./plan-document.ts";

/**
 * Returns the nodes that a merge changes: those of the next run, and those of stages that open later without another
 * review.
 */
export function affectedNodes({ waves, stages = [], repairs = [], next }: PlannedUnit): readonly string[] {
  const later = next.kind === "stopped" ? [] : stages.filter(({ state }) => state !== "open");
  return [...new Set([...waves, ...later, ...repairs.flatMap(({ groups }) => groups)].flatMap(({ nodes }) => nodes))];
}
