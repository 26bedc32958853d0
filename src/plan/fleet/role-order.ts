import { groupBy } from "../../kit/group-by.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { Unit } from "../../units/contract.ts";

/**
 * Implements `rollout.after` by tracking the roles with due nodes that this run will not reach before their successors.
 */
export class RoleOrder {
  readonly #unfinished = new Map<string, ReadonlyMap<number | undefined, readonly string[]>>();
  readonly #stageOf: ReadonlyMap<string, number>;

  constructor(stageOf: ReadonlyMap<string, number>) {
    this.#stageOf = stageOf;
  }

  /** Records a unit's unfinished nodes. Call it for every unit, in run order. */
  add(unit: string, nodes: readonly string[]): void {
    if (nodes.length > 0)
      this.#unfinished.set(
        unit,
        groupBy(nodes, (node) => this.#stageOf.get(node)),
      );
  }

  /** Returns what a unit waits for in this node's stage, such as `role:db on db-1`. */
  blockers({ policy: { after = [] } }: Unit, node: string): readonly string[] {
    return after.flatMap((earlier) => {
      const nodes = this.#unfinished.get(earlier)?.get(this.#stageOf.get(node));
      return nodes === undefined ? [] : `${earlier} on ${abbreviateList(nodes)}`;
    });
  }
}
