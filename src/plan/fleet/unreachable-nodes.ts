import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { groupBy } from "../../kit/group-by.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";
import { unreachableHint } from "../status/authority.ts";
import { downStatus } from "../status/down-verdict.ts";
import { type Unreachability, unreachabilityOf, unreachableCause } from "../status/reachability.ts";
import type { UnitPlan } from "./fleet-plan.ts";

/** A node of which nothing is known as it is now. What was applied there stays applied (DESIGN §3.3). */
export interface UnreachableNode extends Unreachability {
  readonly node: string;
  /** `unreachable`: not the last time · `stale`: longer than `heartbeat_stale` · `never-reported`: not once. */
  readonly reason: Unreachability["reason"];
  /** RFC 3339; when it last answered, null: never. */
  readonly since: string | null;
  /** Empty where something is due there: what to do about that says it. */
  readonly hint: string;
  /** Nodes that are reached through it, and for that reason do not answer either: they are told here alone. */
  readonly behind: readonly string[];
}

/** Who was asked, did not answer, and is not marked down. Pure. `units`: how they stand at that moment. */
export function unreachableNodes(
  nodes: readonly Node[],
  heartbeats: ReadonlyMap<string, Heartbeat>,
  { fleet }: Pick<DesiredState, "fleet">,
  units: readonly Pick<UnitPlan, "cells">[],
  now: Date,
): readonly UnreachableNode[] {
  const staleMs = fleet.rollout.heartbeatStaleMs;
  const pending = new Set(
    units.flatMap(({ cells }) => cells.flatMap(({ node, state }) => (state === "pending" ? node : []))),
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
        hint: pending.has(node.name) ? "" : unreachableHint(node, heartbeat, { now, staleMs }),
        behind: [],
      },
    ];
  });
  return withoutThoseBehind(unreachable, nodes, heartbeats);
}

const GRAVITY: readonly Unreachability["reason"][] = ["unreachable", "stale", "never-reported"];

/** One dead jump host is one finding (DESIGN §7): as grave as the worst behind it. */
function withoutThoseBehind(
  unreachable: readonly UnreachableNode[],
  nodes: readonly Node[],
  heartbeats: ReadonlyMap<string, Heartbeat>,
): readonly UnreachableNode[] {
  const failing = new Set(unreachable.flatMap(({ node }) => (heartbeats.get(node)?.failing_since ? [node] : [])));
  const named = new Map(nodes.map((node) => [node.name, node]));
  const groups = groupBy(unreachable, ({ node }) => unreachableCause(node, named, (name) => failing.has(name)));
  return unreachable.flatMap((one) => {
    const group = groups.get(one.node);
    if (group === undefined) return [];
    const gravity = Math.max(...group.map(({ reason }) => GRAVITY.indexOf(reason)));
    const behind = group.flatMap(({ node }) => (node === one.node ? [] : [node]));
    return { ...one, reason: GRAVITY[gravity] ?? one.reason, behind };
  });
}
