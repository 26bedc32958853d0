import { abbreviateList } from "../../kit/text.ts";
import type { Unit } from "../../units/contract.ts";
import { firstClosedStage } from "../waves/plan-stages.ts";
import { type Blocker, blocker } from "./blocker.ts";
import type { UnitPlan } from "./fleet-plan.ts";

interface EarlierRole {
  /** The due nodes that this run will not reach. */
  readonly unfinished: readonly string[];
  /** The stages in which it has a node. */
  readonly stages: ReadonlySet<number | undefined>;
  /** The load balancers on which its drain has failed. They do not wait for it, because their own change may be the correction. */
  readonly awaitedHosts: ReadonlySet<string>;
  /** The name of the stage for which it needs a promotion now. */
  readonly unapproved: string | undefined;
  /** The turn of each stage that this run changes. */
  readonly turns: ReadonlyMap<number | undefined, number>;
}

/**
 * Implements `rollout.after`. A role waits for the earlier role's nodes in its own stage, or in all stages if its own has
 * none.
 */
export class RoleOrder {
  readonly #earlier = new Map<string, EarlierRole>();
  readonly #stageOf: ReadonlyMap<string, number>;

  constructor(stageOf: ReadonlyMap<string, number>) {
    this.#stageOf = stageOf;
  }

  /** Records a unit's unfinished nodes. Call it for every unit, in run order. */
  add(
    { unit, next, stages }: Pick<UnitPlan, "unit" | "next" | "stages">,
    unfinished: readonly string[],
    awaitedHosts: readonly string[],
  ): void {
    const closed = firstClosedStage(stages);
    const coming = next.kind === "start" ? next.waves.flatMap(([node]) => node ?? []) : [];
    this.#earlier.set(unit.id, {
      unfinished,
      stages: new Set(
        unit.targets.flatMap(({ node, action }) => (action === "converge" ? [this.#stageOf.get(node)] : [])),
      ),
      awaitedHosts: new Set(awaitedHosts),
      unapproved: closed?.state === "approval" ? closed.name : undefined,
      turns: new Map(coming.map((node) => [this.#stageOf.get(node), this.turnOf(unit, node)])),
    });
  }

  /** Returns the index of the stage with which a run changes this node. That is a later one if an earlier role is there. */
  turnOf({ policy: { after = [] } }: Unit, node: string): number {
    const stage = this.#stageOf.get(node);
    const awaited = after.flatMap((id) => this.#earlier.get(id) ?? []);
    const turns = awaited.flatMap(({ stages, turns }) =>
      stages.has(stage) ? (turns.get(stage) ?? []) : [...turns.values()],
    );
    return Math.max(stage ?? -1, ...turns);
  }

  /** Returns what a unit waits for on this node, such as `role:db on db-1`. */
  blockers(
    { policy: { after = [] } }: Unit,
    node: string,
    isExempt?: (earlier: string) => boolean,
  ): readonly Blocker[] {
    const stage = this.#stageOf.get(node);

    return after.flatMap((id) => {
      const earlier = this.#earlier.get(id);
      if (earlier === undefined || earlier.unfinished.length === 0) return [];

      const isElsewhere = !earlier.stages.has(stage);
      const nodes = earlier.unfinished.filter((other) => isElsewhere || this.#stageOf.get(other) === stage);
      if (nodes.length === 0 || earlier.awaitedHosts.has(node) || isExempt?.(id)) return [];

      const text = `${id} on ${abbreviateList(nodes)}`;
      if (!isElsewhere || earlier.unapproved === undefined) return blocker("unit-elsewhere", id, text);

      const promoted = blocker("unit-elsewhere", id, `${text} (after its promotion to ${earlier.unapproved})`);
      return { ...promoted, advice: [{ do: "promote", unit: id }] };
    });
  }
}
