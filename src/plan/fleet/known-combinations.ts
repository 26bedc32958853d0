import { cached } from "../../kit/cached.ts";
import type { Unit } from "../../units/contract.ts";
import { markerOf, type PlanContext } from "./plan-context.ts";

type RanBeside = (node: string, other: string) => boolean;

/**
 * Returns a test for whether a node gets its previous version again, and ran that beside what its stage still has of
 * another role. Such a revert does not wait for that role's next change.
 */
export function knownCombinations({ id }: Unit, context: PlanContext): RanBeside {
  const { staging, units } = context;
  const lastChanges = new Map<string, number>();
  const lastChangeOf = (other: string, stage: number | undefined): number =>
    cached(lastChanges, `${other} ${stage}`, () => {
      const all = units.get(other)?.targets ?? [];
      const near = all.filter(({ node }) => staging.stageOf.get(node) === stage);
      const nodes = near.length > 0 ? near : all;
      const proofs = nodes.flatMap(({ node }) => markerOf(other, node, context)?.proved ?? []);
      return Math.max(0, ...proofs.map(({ at }) => Date.parse(at)));
    });

  return (node, other) => {
    const current = markerOf(id, node, context)?.proved;
    if (!current || !context.state.reverts?.get(id)?.has(node)) return false;
    return lastChangeOf(other, staging.stageOf.get(node)) <= Date.parse(current.at);
  };
}
