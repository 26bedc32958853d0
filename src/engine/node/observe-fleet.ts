import type { Node } from "../../desired/desired-state.ts";
import { addToGroup } from "../../kit/add-to-group.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { NodeWork } from "./node-work.ts";
import { type NodeObservation, observeNode } from "./observe-node.ts";
import type { RunContext } from "./run-context.ts";

/**
 * Reads all nodes and returns the results in input order. Two names that turn out to be the same machine are both
 * refused before either is changed.
 */
export async function observeFleet(works: readonly NodeWork[], run: RunContext): Promise<NodeObservation[]> {
  const observations = await inParallel(works, run.parallel, (work) => observeNode(work, run));
  const machines = byMachine(observations);
  return observations.map((observation): NodeObservation => {
    if (observation.kind === "left") return observation;

    const { facts, work } = observation.observed;
    const alike = (machines.get(facts.identity.machineId) ?? []).filter(({ name }) => name !== work.node.name);
    const others = alike.filter((other) => run.transport.isSameHost(work.node, other));
    if (others.length === 0) return observation;

    const outcome = duplicateMachineOutcome(
      work.node.name,
      others.map(({ name }) => name),
    );
    run.progress.event({ kind: "finished", node: outcome.node, outcome: outcome.outcome });
    return { kind: "left", outcome };
  });
}

/** Groups nodes by their reported machine id, omitting nodes that have none. */
function byMachine(observations: readonly NodeObservation[]): ReadonlyMap<string | null, readonly Node[]> {
  const machines = new Map<string | null, Node[]>();
  for (const observation of observations) {
    if (observation.kind === "left") continue;
    const { facts, work } = observation.observed;
    if (facts.identity.machineId !== null) addToGroup(machines, facts.identity.machineId, work.node);
  }
  return machines;
}

/** Builds the outcome for a node that is the same machine as the nodes named in `others`. */
export function duplicateMachineOutcome(name: string, others: readonly string[]): NodeOutcome {
  const message = `has the host key and the machine id of ${others.join(", ")}: one machine under two names, or a cloned disk; give each its own of both, or remove one node`;
  return { node: name, outcome: "duplicate-machine", message };
}
