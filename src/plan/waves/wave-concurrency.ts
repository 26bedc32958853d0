import { cached } from "../../kit/cached.ts";
import type { GroupLimits } from "../../kit/in-parallel-by-group.ts";
import type { Unit } from "../../units/contract.ts";

/**
 * Returns the concurrency limits of a wave. If services are interrupted, about a quarter of each class changes at
 * once.
 */
export function waveConcurrency(
  units: readonly Unit[],
  parallel: number,
  isInterrupted: (node: string) => boolean,
): GroupLimits<{ readonly node: string }> {
  const classes = new Map(units.flatMap(({ targets }) => targets.map((target) => [target.node, target.class])));
  const paced = units.filter(({ pace }) => pace.interrupts);
  const groups = new Map<string, string>();
  const limits = new Map([[UNLIMITED, Infinity]]);

  return {
    limit: Math.min(...units.map(({ pace }) => pace.parallel), parallel),
    groupOf: ({ node }) =>
      cached(groups, node, () =>
        paced.length > 0 && isInterrupted(node) ? (classes.get(node) ?? UNLIMITED) : UNLIMITED,
      ),
    max: (name) =>
      cached(limits, name, () =>
        Math.min(
          ...paced.map(({ targets }) => classTurnSize(targets.filter((target) => target.class === name).length)),
        ),
      ),
  };
}

/** Returns how many of these nodes may be interrupted at once if nothing else sets a limit. */
export function turnSize(nodes: number): number {
  return Math.max(1, Math.floor(nodes / 4));
}

/** Rounds up where the nodes after the canary would otherwise need a fifth turn. A small class keeps going one by one. */
function classTurnSize(nodes: number): number {
  return turnSize(nodes) === 1 ? 1 : Math.ceil((nodes - 1) / 4);
}

const UNLIMITED = "";

export const ALL_AT_ONCE: GroupLimits<unknown> = { limit: Infinity, groupOf: () => UNLIMITED, max: () => Infinity };
