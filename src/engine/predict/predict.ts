import { ownerOf } from "../../model/unit.ts";
import { assignmentsOf } from "../../units/index.ts";
import { type RoleBaseline, roleBaselines, validMarkers } from "./known-state.ts";
import { type NodeSimulationInput, predictNode } from "./predict-node.ts";
import type { ExpectedVisit, NodePrediction, PredictionInput } from "./prediction.ts";

/**
 * Predicts the changes to nodes without contacting them. Each node is simulated in its last known state, and the real
 * apply logic runs against it. Nodes with identical inputs share one simulation.
 */
export async function predictNodes(
  visits: ReadonlyMap<string, readonly ExpectedVisit[]>,
  input: PredictionInput,
): Promise<ReadonlyMap<string, NodePrediction>> {
  // Keep the input of only the first node in each group, because inputs are large and fleets have many nodes.
  const kinds = new Map<string, { readonly first: NodeSimulationInput; readonly nodes: string[] }>();
  for (const [node, expected] of visits) {
    const { key, nodeSimulationInput: one } = nodeSimulationInput(node, expected, input);
    const alike = kinds.get(key) ?? { first: one, nodes: [] };
    alike.nodes.push(node);
    kinds.set(key, alike);
  }
  const predictions = new Map<string, NodePrediction>();
  for (const { first, nodes } of kinds.values()) {
    const prediction = await predictNode(first, input);
    for (const node of nodes) predictions.set(node, prediction);
  }
  return predictions;
}

export function nodeSimulationInput(
  node: string,
  visits: readonly ExpectedVisit[],
  { head, sources, observedState }: PredictionInput,
): { readonly key: string; readonly nodeSimulationInput: NodeSimulationInput } {
  const grounds = roleBaselines(node, sources, observedState);
  const known = new Set(grounds.map(({ role }) => role));
  const markers = [...validMarkers(node, observedState).values()];
  const left = markers.filter(({ unit }) => !known.has(ownerOf(unit)));
  const adopted = markers.flatMap(({ unit, proved }) =>
    (proved?.resources ?? []).flatMap(({ type, id, on_release }) =>
      on_release === null ? [{ role: ownerOf(unit), type, id }] : [],
    ),
  );
  // What a failed change did not create cannot be removed later.
  for (const { role, resource, action_to_apply: action } of grounds.flatMap(({ halfway, drift }) =>
    halfway ? drift : [],
  ))
    if (Array.isArray(action.params?.reasons) && action.params.reasons.includes("missing"))
      adopted.push({ role, ...resource });
  const declared = head.nodes.get(node);
  const wanted =
    declared === undefined
      ? []
      : assignmentsOf(declared, head.state).map(({ unitDigest, digest, anonymousDigest }) => [
          unitDigest,
          anonymousDigest ?? digest,
        ]);
  // Nodes that differ by name and address alone share one simulation, unless the change is to their name or address.
  const moves = sources.map(({ nodes }) =>
    nodes.get(node)?.address === declared?.address && nodes.get(node)?.name === node ? "" : nodes.get(node)?.address,
  );
  const resources = left.map(({ unit, proved }) => [unit, proved?.resources]);
  // Plain JSON.stringify is stable here because each object is built in one place. Sorting keys for 10,000 nodes would
  // cost more than the plan itself.
  const key = JSON.stringify([visits, wanted, moves, grounds.map(baselineKey), resources, adopted]);
  return { key, nodeSimulationInput: { node, visits, grounds, left, adopted } };
}

/** Omits node names and timestamps, so that otherwise identical nodes get the same key. */
function baselineKey({ drift, ...ground }: RoleBaseline): unknown {
  return { ...ground, drift: drift.map(({ host: _host, discovered_at: _at, ...item }) => item) };
}
