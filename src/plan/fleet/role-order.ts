import { abbreviateList } from "../../kit/text.ts";
import type { Unit } from "../../units/contract.ts";
import { type Blocker, blocker } from "./blocker.ts";

/**
 * Implements `rollout.after` by tracking the roles with due nodes that this run will not reach before their successors.
 */
export class RoleOrder {
  readonly #unfinished = new Map<string, ReadonlyMap<number | undefined, readonly string[]>>();
  readonly #awaitedHosts = new Map<string, ReadonlySet<string>>();
  readonly #stageOf: ReadonlyMap<string, number>;

  constructor(stageOf: ReadonlyMap<string, number>) {
    this.#stageOf = stageOf;
  }

  /**
   * Records a unit's unfinished nodes. Call it for every unit, in run order. `awaitedHosts` are the load balancers on which
   * its drain has failed. They do not wait for it, because their own change may be the correction.
   */
  add(unit: string, nodes: readonly string[], awaitedHosts: readonly string[]): void {
    this.#awaitedHosts.set(unit, new Set(awaitedHosts));
    if (nodes.length > 0)
      this.#unfinished.set(
        unit,
        Map.groupBy(nodes, (node) => this.#stageOf.get(node)),
      );
  }

  /** Returns what a unit waits for in this node's stage, such as `role:db on db-1`. */
  blockers(
    { policy: { after = [] } }: Unit,
    node: string,
    isExempt?: (earlier: string) => boolean,
  ): readonly Blocker[] {
    return after.flatMap((earlier) => {
      const nodes = this.#unfinished.get(earlier)?.get(this.#stageOf.get(node));
      return nodes === undefined || this.#awaitedHosts.get(earlier)?.has(node) || isExempt?.(earlier)
        ? []
        : blocker("unit-elsewhere", earlier, `${earlier} on ${abbreviateList(nodes)}`);
    });
  }
}
