import { groupBy } from "../../kit/group-by.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { Unit } from "../../units/contract.ts";

/** `rollout.after`: which roles still have due nodes that this run will not reach before their successors. */
export class RoleOrder {
  readonly #unfinished = new Map<string, ReadonlyMap<number | undefined, readonly string[]>>();
  readonly #stageOf: ReadonlyMap<string, number>;

  constructor(stageOf: ReadonlyMap<string, number>) {
    this.#stageOf = stageOf;
  }

  /** To be called for all units in the order of the run. */
  add(unit: string, nodes: readonly string[]): void {
    if (nodes.length > 0)
      this.#unfinished.set(
        unit,
        groupBy(nodes, (node) => this.#stageOf.get(node)),
      );
  }

  /** What a unit waits for in the stage of this node, such as `role:db on db-1`. */
  blockers({ policy: { after = [] } }: Unit, node: string): readonly string[] {
    return after.flatMap((earlier) => {
      const nodes = this.#unfinished.get(earlier)?.get(this.#stageOf.get(node));
      return nodes === undefined ? [] : `${earlier} on ${abbreviateList(nodes)}`;
    });
  }
}
