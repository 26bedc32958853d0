import { cached } from "../../../kit/cached.ts";
import type { KnownEntry } from "../../../model/node/simulated-machine.ts";
import { entryOfProof } from "../../../model/observed/marker.ts";
import { ownerOf } from "../../../model/unit.ts";
import { listAnonymousVolumes } from "../../../observed/stack-readings.ts";
import { listUnsettledEntries } from "../../../plan/leftovers/open-leftovers.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";
import { withConfigDiffs } from "./config-diffs.ts";
import {
  assumedBaselines,
  baselineAssignments,
  type RoleBaseline,
  roleBaselines,
  validMarkers,
} from "./known-state.ts";
import { isSimulated, type NodeSimulationInput, predictNode, resourcesLeftBehind } from "./predict-node.ts";
import type { ExpectedVisit, NodePrediction, PredictionInput } from "./prediction.ts";
import { relatedRoles } from "./related-roles.ts";

/** Nodes whose simulations have the same input, apart from their names and addresses. */
interface NodeKind {
  readonly first: NodeSimulationInput;
  readonly nodes: string[];
}

/**
 * Predicts the changes to nodes without contacting them. Each node is simulated in its last known state, and the real
 * apply logic runs against it. A simulation has only the roles that matter to the visits, and nodes that agree on
 * those share it.
 */
export async function predictNodes(
  visits: ReadonlyMap<string, readonly ExpectedVisit[]>,
  input: PredictionInput,
): Promise<ReadonlyMap<string, NodePrediction>> {
  // Keep the input of only the first node of each kind, because inputs are large and fleets have many nodes.
  const whole = new Map<string, NodeKind>();
  const narrow = new Map<string, NodeKind>();

  const kindOf = (kinds: Map<string, NodeKind>, first: NodeSimulationInput): NodeKind =>
    cached(kinds, simulationKey(first, input), () => ({ first, nodes: [] }));
  for (const [node, expected] of visits) kindOf(whole, wholeNodeInput(node, expected, input)).nodes.push(node);
  for (const { first, nodes } of whole.values()) {
    const kind = kindOf(narrow, withRelatedRoles(first, input));
    for (const node of nodes) kind.nodes.push(node);
  }

  const predictions = new Map<string, NodePrediction>();
  for (const { first, nodes } of narrow.values()) {
    const prediction = await predictNode(first, input);
    for (const node of nodes) predictions.set(node, withConfigDiffs(prediction, node, input));
  }
  return predictions;
}

/** Returns the input for a simulation of all roles of a node. */
export function wholeNodeInput(
  node: string,
  visits: readonly ExpectedVisit[],
  { sources, observedState, assumesFirstSource }: PredictionInput,
): NodeSimulationInput {
  const grounds = (assumesFirstSource ? assumedBaselines : roleBaselines)(node, sources, observedState);
  const known = new Set(grounds.map(({ role }) => role));
  const markers = [...validMarkers(node, observedState).values()];
  const left = markers.filter(({ unit }) => !known.has(ownerOf(unit)));

  const adopted = markers.flatMap(({ unit, proved }): readonly KnownEntry[] =>
    (proved?.resources ?? []).map((resource) => entryOfProof(resource, ownerOf(unit))),
  );
  const unsettled = listUnsettledEntries(observedState.reports.get(node)).filter(
    ({ role, id }) => !adopted.some((entry) => entry.role === role && entry.id === id),
  );

  // What a failed change did not create cannot be removed later.
  for (const { role, resource, action_to_apply: action } of grounds.flatMap(({ halfway, drift }) =>
    halfway ? drift : [],
  ))
    if (Array.isArray(action.params?.reasons) && action.params.reasons.includes("missing"))
      adopted.push({ role, ...resource });
  return {
    node,
    visits,
    grounds,
    left,
    adopted,
    unsettled,
    proxies: observedState.proxies?.get(node) ?? {},
    anonymousVolumes: listAnonymousVolumes(observedState, node),
    roles: null,
  };
}

function withRelatedRoles(whole: NodeSimulationInput, { head, sources }: PredictionInput): NodeSimulationInput {
  const { node, visits, grounds, left, adopted } = whole;
  const declared = head.nodes.get(node);
  // What an unknown version left on the node may concern any role.
  const hasUnknown = whole.unsettled.length > 0 || left.some((marker) => resourcesLeftBehind(marker).length > 0);
  if (declared === undefined || hasUnknown) return whole;

  const roles = relatedRoles({
    before: baselineAssignments(node, grounds, sources),
    after: comparedAssignmentsOf(declared, head.state),
    visited: new Set(visits.map(({ unit }) => ownerOf(unit))),
    drifted: new Set(grounds.flatMap(({ role, drift }) => (drift.length > 0 ? role : []))),
  });
  if (roles === null) return whole;

  const isKept = ({ role }: { readonly role: string }): boolean => roles.has(role);
  return { ...whole, grounds: grounds.filter(isKept), left: [], adopted: adopted.filter(isKept), roles };
}

function simulationKey(simulated: NodeSimulationInput, { head, sources }: PredictionInput): string {
  const { node, visits, grounds, left, adopted } = simulated;
  const declared = head.nodes.get(node);
  const roles =
    declared === undefined ? [] : comparedAssignmentsOf(declared, head.state).filter(isSimulated(simulated));
  const wanted = roles.map(({ unitDigest, digest, anonymousDigest }) => [unitDigest, anonymousDigest ?? digest]);

  // Nodes that differ by name and address alone share one simulation, unless the change is to their name or address.
  const moves = sources.map(({ nodes }) =>
    nodes.get(node)?.address === declared?.address && nodes.get(node)?.name === node ? "" : nodes.get(node)?.address,
  );
  const resources = left.map(({ unit, proved }) => [unit, proved?.resources]);

  // Plain JSON.stringify is stable here because each object is built in one place. Sorting keys for 10,000 nodes would
  // cost more than the plan itself.
  return JSON.stringify([
    visits,
    wanted,
    moves,
    grounds.map(baselineKey),
    resources,
    adopted,
    simulated.unsettled,
    declared?.leftovers,
    declared?.user,
    simulated.proxies,
    simulated.anonymousVolumes,
    head.state.upgradePaths?.nodes.get(node),
  ]);
}

/** Omits node names and timestamps, so that otherwise identical nodes get the same key. */
function baselineKey({ drift, waiting = [], ...ground }: RoleBaseline): unknown {
  return { ...ground, drift: [...waiting, ...drift].map(({ host: _host, discovered_at: _at, ...item }) => item) };
}
