import type { PlannedUnit } from "./plan-document.ts";

/**
 * Returns the nodes that a merge changes: those of the next run, and those of stages or components of a group that start later without another
 * review.
 */
export function affectedNodes({
  waves,
  stages = [],
  repairs = [],
  next,
  upgrade,
  groups,
}: PlannedUnit): readonly string[] {
  const behindGroup = upgrade?.group !== undefined && next.kind === "waiting" ? groups : [];
  const later = next.kind === "stopped" ? [] : stages.filter(({ state }) => state !== "open");
  return [
    ...new Set(
      [...waves, ...later, ...behindGroup, ...repairs.flatMap(({ groups }) => groups)].flatMap(({ nodes }) => nodes),
    ),
  ];
}
