import { some } from "../../kit/text.ts";
import type { Unit } from "../../units/contract.ts";

/** `rollout.after`: which roles still have due nodes that this run will not reach before their successors. */
export class RoleOrder {
  readonly #unfinished = new Map<string, readonly string[]>();

  /** To be called for all units in the order of the run. */
  add(unit: string, nodes: readonly string[]): void {
    if (nodes.length > 0) this.#unfinished.set(unit, nodes);
  }

  /** What a unit waits for, such as `role:db on db-1`. */
  blockers({ policy: { after = [] } }: Unit): readonly string[] {
    return after.flatMap((earlier) => {
      const nodes = this.#unfinished.get(earlier);
      return nodes === undefined ? [] : `${earlier} on ${some(nodes)}`;
    });
  }
}
