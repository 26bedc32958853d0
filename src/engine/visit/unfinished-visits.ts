import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { noteLostResources } from "../../plan/isolation/lost-resources.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import { differingMarker, type MarkerContext } from "./markers.ts";

/** The number of consecutive unfinished visits after which a reachable node counts as failed. */
const MAX_UNFINISHED = 3;

/**
 * Fails a node after too many unfinished visits, or returns null to let the next run retry. Otherwise a reachable node
 * that never finishes could block a rollout forever without alerting an operator.
 */
export function failAfterUnfinishedVisits(
  left: NodeOutcome,
  marker: Marker | undefined,
  { work: { node }, facts, finishedAt: at }: ObservedNode,
  visit: Pick<MarkerContext, "unit" | "target" | "run">,
): { readonly outcome: NodeOutcome; readonly marker: Marker } | null {
  if (marker === undefined || marker.failures + 1 < MAX_UNFINISHED) return null;
  const message = `no visit has come to its end, ${MAX_UNFINISHED} times in a row; the last one: ${left.message}`;
  const visited = { ...visit, node, machineId: facts.identity.machineId, at };
  return {
    outcome: { node: node.name, outcome: "failed", message },
    marker: { ...differingMarker(marker, visited), ...noteLostResources([], marker, visit.target.digest) },
  };
}
