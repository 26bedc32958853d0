import { cached } from "../../kit/cached.ts";
import { statesPolicy } from "../../resources/compose/data/data-policy.ts";
import { presentStack } from "../../resources/compose/find-stack.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";
import { TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "./fleet-history.ts";

/** Finds, for each node, the due roles that lack a data policy and have not changed since the admitted commit. */
export async function findAdmittedUnits({
  state,
  observedState,
  commits,
}: FleetHistory): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const admitted = new Map<string, Set<string>>();
  const commit = observedState.reconciled?.admitted_commit;
  if (commit === undefined) return admitted;

  for (const node of state.nodes) {
    const markers = observedState.states.get(node.name)?.markers ?? [];
    const isDue = ({ unit, digest }: Assignment): boolean =>
      markers.some((marker) => marker.unit === unit && marker.proved?.digest !== digest);

    for (const { unit, digest } of assignmentsOf(node, state).filter(isDue).filter(lacksPolicy)) {
      const then = await commits.load(commit, unit, TODAY);
      if (then !== null && assignmentIn(then, unit, node.name)?.digest === digest)
        cached(admitted, node.name, () => new Set<string>()).add(unit);
    }
  }
  return admitted;
}

function lacksPolicy({ resources }: Assignment): boolean {
  const stacks = resources.flatMap((resource) => presentStack(resource) ?? []);
  return !stacks.every(statesPolicy);
}
