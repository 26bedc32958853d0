import type { DesiredState } from "../../desired/desired-state.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { cached } from "../../kit/cached.ts";
import type { Proof } from "../../model/observed/marker.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { isMarkedDown } from "../status/down-verdict.ts";
import { driftIgnoreMatcher } from "../status/ignored-drift.ts";

/** A health check of a role, in the version that one node runs. It guards the changes of all nodes. */
export interface Witness {
  readonly node: string;
  readonly unit: string;
  readonly id: string;
  readonly stage: number;
}

export function witnessKey({ node, unit, id }: Witness): string {
  return `${node} ${unit} ${id}`;
}

const checksByProof = new WeakMap<Proof, Proof["resources"]>();

/** Lists the health checks that were verified on the nodes, except those of observed roles and under `drift.ignore`. */
export function listWitnesses(state: DesiredState, observedState: ObservedState, now: Date): readonly Witness[] {
  const ignores = driftIgnoreMatcher(state.fleet.drift.ignore, now);

  return state.nodes.flatMap((node) => {
    const checks = (observedState.states.get(node.name)?.markers ?? []).flatMap(({ unit, result, proved }) => {
      if (proved === null || result === "released") return [];

      const own = cached(checksByProof, proved, () => proved.resources.filter(isHealthCheck));
      if (own.length === 0 || parseUnit(unit)?.kind !== "role") return [];
      if (state.roles.get(ownerOf(unit))?.mode === "observe") return [];
      return own.filter((resource) => !ignores(node.name, { resource })).map(({ id }) => ({ unit, id }));
    });
    if (checks.length === 0 || node.inactive !== undefined || isMarkedDown(node, observedState, now)) return [];

    const stage = stageOf(node, state.fleet.stages, state.roles);
    return checks.map(({ unit, id }) => ({ node: node.name, unit, id, stage }));
  });
}

/** Adds nodes to the `chosen` ones until each role is covered in each stage, and then evenly until there are `limit`. */
export function chooseWitnessNodes(
  candidates: readonly Witness[],
  chosen: ReadonlySet<string>,
  limit: number,
): ReadonlySet<string> {
  const groups = Map.groupBy(candidates, ({ unit, stage }) => `${unit} ${stage}`);
  const pools = [...groups.values()].map((own) => [...new Set(own.map(({ node }) => node))]);
  const nodes = new Set(chosen);

  for (const pool of pools) if (pool[0] !== undefined && !pool.some((node) => nodes.has(node))) nodes.add(pool[0]);

  const longest = Math.max(0, ...pools.map(({ length }) => length));
  for (let turn = 0; turn < longest && nodes.size < limit; turn++)
    for (const node of pools.flatMap((pool) => pool[turn] ?? [])) if (nodes.size < limit) nodes.add(node);
  return nodes;
}
