import { cached } from "../../kit/cached.ts";
import type { Turns } from "../../kit/in-turns.ts";
import type { Unit } from "../../units/contract.ts";

/** How many nodes of a wave change at once: a quarter of each class where services are interrupted. */
export function turnsOf(
  units: readonly Unit[],
  parallel: number,
  isInterrupted: (node: string) => boolean,
): Turns<{ readonly node: string }> {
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
        Math.min(...paced.map(({ targets }) => Math.floor(targets.filter((one) => one.class === name).length / 4))),
      ),
  };
}

const UNLIMITED = "";
