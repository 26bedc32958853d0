import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import { differingMarker, type Visited } from "./markers.ts";

/** So many visits in a row may end without anybody knowing how, though the node answers; then it has failed. */
const MAX_UNFINISHED = 3;

/**
 * What became of a visit whose end is not known; null: that is left to the next run. A node that answers and ends none could keep a change
 * from all others, and nobody would have to decide.
 */
export function withoutEnd(
  left: NodeOutcome,
  marker: Marker | undefined,
  { work: { node }, facts, finishedAt: at }: ObservedNode,
  visit: Pick<Visited, "unit" | "target" | "run">,
): { readonly outcome: NodeOutcome; readonly marker: Marker } | null {
  if (marker === undefined || marker.failures + 1 < MAX_UNFINISHED) return null;
  const message = `no visit has come to its end, ${MAX_UNFINISHED} times in a row; the last one: ${left.message}`;
  const visited = { ...visit, node, machineId: facts.identity.machineId, at };
  return { outcome: { node: node.name, outcome: "failed", message }, marker: differingMarker(marker, visited) };
}
