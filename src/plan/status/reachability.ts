import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { READ_FIRST } from "../../strategies/reachability.ts";
import { downStatus } from "./down-verdict.ts";

/** Why nothing is known of a node as it is now (rollout-model §6). */
export interface Unreachability {
  readonly reason: "never-reported" | "unreachable" | "stale";
  /** RFC 3339; null: nobody knows. */
  readonly since: string | null;
  /** One line for people. */
  readonly detail: string;
}

/** null: it answered the last time, and that is no longer ago than `staleMs`. */
export function unreachabilityOf(heartbeat: Heartbeat | undefined, now: Date, staleMs: number): Unreachability | null {
  if (heartbeat === undefined) return { reason: "never-reported", since: null, detail: "" };
  const { observed_at, failing_since, message, outcome } = heartbeat;
  if (failing_since !== null)
    return { reason: "unreachable", since: failing_since, detail: message === "" ? outcome : `${outcome}: ${message}` };
  if (observed_at === null) return { reason: "never-reported", since: null, detail: "" };
  // A clock that is ahead must not keep a node alive for ever.
  const fresh = Math.abs(now.getTime() - Date.parse(observed_at)) <= staleMs;
  return fresh ? null : { reason: "stale", since: observed_at, detail: `last read ${observed_at}` };
}

/** Whom to look at first: the furthest jump host on the way there that does not answer either, or the node itself. */
export function unreachableCause(
  node: string,
  nodes: ReadonlyMap<string, Pick<Node, "jump">>,
  isFailing: (node: string) => boolean,
): string {
  const jump = nodes.get(node)?.jump ?? null;
  return jump !== null && isFailing(node) && isFailing(jump) ? unreachableCause(jump, nodes, isFailing) : node;
}

/** How a node was last reached, as waves are formed by it. */
export interface NodeReachability {
  readonly down: boolean;
  readonly observedAt: string | null;
  readonly missedLastContact: boolean;
  /** It did not answer the last time. */
  readonly unreachable: boolean;
}

/** `readFirst`: nodes that a run reads before it plans. */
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
      observedAt: heartbeat?.observed_at ?? (readFirst?.has(node.name) ? READ_FIRST : null),
      missedLastContact: unreachability !== null && unreachability.reason !== "never-reported",
      unreachable: unreachability?.reason === "unreachable",
    };
  };
  return new Map(nodes.map((node) => [node.name, factsOf(node)]));
}
