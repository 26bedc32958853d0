import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { READ_FIRST_PLACEHOLDER } from "../../strategies/reachability.ts";
import { downStatus } from "./down-verdict.ts";
import { describeOutcome } from "./pending-details.ts";

/** The reason why a node's current state is unknown. */
export interface Unreachability {
  readonly reason: "never-reported" | "unreachable" | "stale";
  /** When the node became unreachable or stale (RFC 3339), or null if unknown. */
  readonly since: string | null;
  /** A human-readable description in one line. */
  readonly detail: string;
  /** Set if `detail` begins with the reason. It has the rest. */
  readonly shortDetail?: string | undefined;
}

/** Returns why a node counts as unreachable, or null if it answered its last attempt within `staleMs`. */
export function unreachabilityOf(heartbeat: Heartbeat | undefined, now: Date, staleMs: number): Unreachability | null {
  if (heartbeat === undefined) return { reason: "never-reported", since: null, detail: "" };
  const { observed_at, failing_since, message, outcome } = heartbeat;
  if (failing_since !== null)
    return { reason: "unreachable", since: failing_since, ...describeOutcome("unreachable", outcome, message) };
  if (observed_at === null) return { reason: "never-reported", since: null, detail: "" };
  // Use the absolute difference, so that a timestamp from a fast clock cannot keep a node fresh forever.
  const fresh = Math.abs(now.getTime() - Date.parse(observed_at)) <= staleMs;
  return fresh ? null : { reason: "stale", since: observed_at, detail: `last read ${observed_at}` };
}

/** Returns the node to investigate first: the first unreachable jump host on the route, or else the node itself. */
export function unreachableCause(
  node: string,
  nodes: ReadonlyMap<string, Pick<Node, "jump">>,
  isFailing: (node: string) => boolean,
): string {
  const jump = nodes.get(node)?.jump ?? null;
  return jump !== null && isFailing(node) && isFailing(jump) ? unreachableCause(jump, nodes, isFailing) : node;
}

/** The reachability of a node, as used to form waves. */
export interface NodeReachability {
  readonly down: boolean;
  readonly observedAt: string | null;
  readonly missedLastContact: boolean;
  /** Whether the node failed to answer its last attempt. */
  readonly unreachable: boolean;
}

/** Returns the reachability of every node. `readFirst` names the nodes that the run reads before it plans. */
export function nodeReachability(
  { nodes, fleet }: DesiredState,
  observedState: ObservedState,
  now: Date,
  readFirst?: ReadonlySet<string>,
): ReadonlyMap<string, NodeReachability> {
  const factsOf = (node: Node): NodeReachability => {
    const heartbeat = observedState.heartbeats.get(node.name);
    const unreachability = unreachabilityOf(heartbeat, now, fleet.rollout.heartbeatStaleMs);
    return {
      down: downStatus(node.down, heartbeat, now).standing === "down",
      observedAt: heartbeat?.observed_at ?? (readFirst?.has(node.name) ? READ_FIRST_PLACEHOLDER : null),
      missedLastContact: unreachability !== null && unreachability.reason !== "never-reported",
      unreachable: unreachability?.reason === "unreachable",
    };
  };
  return new Map(nodes.map((node) => [node.name, factsOf(node)]));
}
