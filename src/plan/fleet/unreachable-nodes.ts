import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { Advice } from "../../model/next-step.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";
import { unreachableAdvice } from "../status/authority.ts";
import { downStatus } from "../status/down-verdict.ts";
import { type Unreachability, unreachabilityOf, unreachableCause } from "../status/reachability.ts";
import type { UnitPlan } from "./fleet-plan.ts";

/** A node whose current state is unknown because it does not answer. Its applied units still count as applied. */
export interface UnreachableNode extends Unreachability {
  readonly node: string;
  /**
   * `unreachable` if the last attempt failed, `stale` if the last answer is older than `heartbeat_stale`, or
   * `never-reported`.
   */
  readonly reason: Unreachability["reason"];
  /** When the node last answered (RFC 3339), or null if it never has. */
  readonly since: string | null;
  /** The next step for the operator. Empty if a unit is pending on the node, since that unit's hint covers it. */
  readonly advice: Advice;
  /** The nodes that are unreachable because they use this node as a jump host. They get no entries of their own. */
  readonly behind: readonly string[];
}

/**
 * Returns the nodes that were contacted, did not answer, and are not marked as down. `units` are the current unit
 * plans.
 */
export function unreachableNodes(
  nodes: readonly Node[],
  heartbeats: ReadonlyMap<string, Heartbeat>,
  { fleet }: Pick<DesiredState, "fleet">,
  units: readonly Pick<UnitPlan, "cells">[],
  now: Date,
): readonly UnreachableNode[] {
  const staleMs = fleet.rollout.heartbeatStaleMs;
  const pending = new Set(
    units.flatMap(({ cells }) => cells.filter(({ state }) => state === "pending").map(({ node }) => node)),
  );

  const unreachable = nodes.flatMap((node): UnreachableNode[] => {
    const heartbeat = heartbeats.get(node.name);
    const unreachability = unreachabilityOf(heartbeat, now, staleMs);
    if (heartbeat === undefined || unreachability === null || node.inactive !== undefined) return [];
    if (downStatus(node.down, heartbeat, now).standing === "down") return [];

    const { observed_at: since } = heartbeat;
    const isStale = since !== null && Math.abs(now.getTime() - Date.parse(since)) > staleMs;
    return [
      {
        node: node.name,
        reason: since === null ? "never-reported" : isStale ? "stale" : "unreachable",
        since,
        detail: heartbeat.failing_since === null ? "" : unreachability.detail,
        advice: pending.has(node.name) ? [] : unreachableAdvice(node, heartbeat, { now, staleMs }),
        behind: [],
      },
    ];
  });
  return withoutThoseBehind(unreachable, nodes, heartbeats);
}

const GRAVITY: readonly Unreachability["reason"][] = ["unreachable", "stale", "never-reported"];

/** Folds the nodes behind an unreachable jump host into its entry, which takes the most serious reason among them. */
function withoutThoseBehind(
  unreachable: readonly UnreachableNode[],
  nodes: readonly Node[],
  heartbeats: ReadonlyMap<string, Heartbeat>,
): readonly UnreachableNode[] {
  const failing = new Set(
    unreachable.filter(({ node }) => heartbeats.get(node)?.failing_since).map(({ node }) => node),
  );
  const named = new Map(nodes.map((node) => [node.name, node]));
  const groups = Map.groupBy(unreachable, ({ node }) => unreachableCause(node, named, (name) => failing.has(name)));

  return unreachable.flatMap((unreachableNode) => {
    const group = groups.get(unreachableNode.node);
    if (group === undefined) return [];
    const gravity = Math.max(...group.map(({ reason }) => GRAVITY.indexOf(reason)));
    const behind = group.filter(({ node }) => node !== unreachableNode.node).map(({ node }) => node);
    return { ...unreachableNode, reason: GRAVITY[gravity] ?? unreachableNode.reason, behind };
  });
}
