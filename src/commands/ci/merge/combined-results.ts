import type { DesiredState } from "../../../desired/desired-state.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import type { Repository } from "../../../ports/repository.ts";
import { assignmentsOf } from "../../../units/index.ts";

/** A commit whose results someone has reviewed. */
export interface ShownCommit {
  readonly commit: string;
  /** Returns whether the review covers a unit. By default it covers all. */
  readonly covers?: (unit: string) => boolean;
}

/**
 * Finds nodes on which a unit would end up as no reviewed plan had it, because two pull requests altered the same result. `reviewed` lists
 * the commits whose plans were shown, and the last reconciled one.
 */
export async function findUnreviewedCombinations(
  repository: Pick<Repository, "at">,
  state: DesiredState,
  fresh: PlanDocument,
  reviewed: readonly ShownCommit[],
): Promise<readonly Escalation[]> {
  const changing = new Set(fresh.units.flatMap(({ waves }) => waves.flatMap(({ nodes }) => nodes)));
  const unseen = resultsOf(state, changing);
  for (const { commit, covers = () => true } of reviewed) {
    const files = unseen.size === 0 ? undefined : await repository.at(commit);
    const shown = files === undefined ? null : loadDesired(files).state;
    if (shown === null) continue;
    for (const [key, digest] of resultsOf(shown, changing))
      if (unseen.get(key) === digest && covers(key.slice(0, key.lastIndexOf(" ")))) unseen.delete(key);
  }

  return fresh.units.flatMap(({ unit, waves }): Escalation[] => {
    const nodes = waves.flatMap((wave) => wave.nodes).filter((node) => unseen.has(`${unit} ${node}`));
    const text = `several pull requests changed ${unit}, and no plan showed the combined result`;
    return nodes.length === 0 ? [] : [{ code: "unit", unit, nodes: nodes.sort(), subject: "", text }];
  });
}

function resultsOf(state: DesiredState, names: ReadonlySet<string>): Map<string, string> {
  const nodes = state.nodes.filter(({ name }) => names.has(name));
  return new Map(
    nodes.flatMap((node) => assignmentsOf(node, state).map(({ unit, digest }) => [`${unit} ${node.name}`, digest])),
  );
}
