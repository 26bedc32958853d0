import type { NodeTraits } from "../../strategies/contract.ts";
import type { Unit } from "../../units/contract.ts";

// Nodes of one role that are rendered from the same values form a cohort. A canary proves those values only, so each
// cohort needs one of its own.

/** Maps each node to its cohort, for the cohorts that have no successful canary yet. */
export function unprovenCohorts(
  { targets, strategy }: Unit,
  proved: readonly NodeTraits[],
): ReadonlyMap<string, string> {
  if (strategy === "safe") return new Map();
  const provenNodes = new Set(proved.map(({ node }) => node));
  const proven = new Set(targets.filter(({ node }) => provenNodes.has(node)).map(({ cohort }) => cohort));
  return new Map(
    targets.flatMap(({ node, cohort }) => (cohort === undefined || proven.has(cohort) ? [] : [[node, cohort]])),
  );
}

/**
 * Limits each cohort to `canaries` nodes in the first wave that contains it, and moves its other nodes to the next
 * wave.
 */
export function withCohortCanaries(
  waves: readonly (readonly string[])[],
  cohorts: ReadonlyMap<string, string>,
  canaries: number,
): readonly (readonly string[])[] {
  if (cohorts.size === 0) return waves;

  const tried = new Set<string | undefined>([undefined]);
  let postponed = new Set<string>();
  const result = [...waves, []].map((wave) => {
    const nodes = [...postponed, ...wave];
    const untried = Map.groupBy(
      nodes.filter((node) => !tried.has(cohorts.get(node))),
      (node) => cohorts.get(node),
    );
    postponed = new Set([...untried.values()].flatMap((members) => members.slice(canaries)));
    for (const cohort of untried.keys()) tried.add(cohort);
    return nodes.filter((node) => !postponed.has(node));
  });
  return result.filter((wave) => wave.length > 0);
}
