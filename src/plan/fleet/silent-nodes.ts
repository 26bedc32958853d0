import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { groupBy } from "../../kit/group-by.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";
import { silenceHint } from "../status/authority.ts";
import { downStatus } from "../status/down-verdict.ts";
import { causeOfSilence, type Silence, silenceOf } from "../status/reachability.ts";
import type { UnitPlan } from "./fleet-plan.ts";

/** A node of which nothing is known as it is now. What was applied there stays applied (DESIGN §3.3). */
export interface SilentNode extends Silence {
  readonly node: string;
  /** `unreachable`: not the last time · `stale`: longer than `heartbeat_stale` · `never-reported`: not once. */
  readonly reason: Silence["reason"];
  /** RFC 3339; when it last answered, null: never. */
  readonly since: string | null;
  /** Empty where something is due there: what to do about that says it. */
  readonly hint: string;
  /** Nodes that are reached through it, and for that reason do not answer either: they are told here alone. */
  readonly behind: readonly string[];
}

/** Who was asked, did not answer, and is not marked down. Pure. `units`: how they stand at that moment. */
export function silentNodes(
  nodes: readonly Node[],
  heartbeats: ReadonlyMap<string, Heartbeat>,
  { fleet }: Pick<DesiredState, "fleet">,
  units: readonly Pick<UnitPlan, "cells">[],
  now: Date,
): readonly SilentNode[] {
  const staleMs = fleet.rollout.heartbeatStaleMs;
  const pending = new Set(
    units.flatMap(({ cells }) => cells.flatMap(({ node, state }) => (state === "pending" ? node : []))),
  );
  const silent = nodes.flatMap((node): SilentNode[] => {
    const heartbeat = heartbeats.get(node.name);
    const silence = silenceOf(heartbeat, now, staleMs);
    if (heartbeat === undefined || silence === null || node.inactive !== undefined) return [];
    if (downStatus(node.down, heartbeat, now).standing === "down") return [];
    const { observed_at: since } = heartbeat;
    const isStale = since !== null && Math.abs(now.getTime() - Date.parse(since)) > staleMs;
    return [
      {
        node: node.name,
        reason: since === null ? "never-reported" : isStale ? "stale" : "unreachable",
        since,
        detail: heartbeat.failing_since === null ? "" : silence.detail,
        hint: pending.has(node.name) ? "" : silenceHint(node, heartbeat, { now, staleMs }),
        behind: [],
      },
    ];
  });
  return withoutThoseBehind(silent, nodes, heartbeats);
}

const GRAVITY: readonly Silence["reason"][] = ["unreachable", "stale", "never-reported"];

/** One dead jump host is one finding (DESIGN §7): as grave as the worst behind it. */
function withoutThoseBehind(
  silent: readonly SilentNode[],
  nodes: readonly Node[],
  heartbeats: ReadonlyMap<string, Heartbeat>,
): readonly SilentNode[] {
  const failing = new Set(silent.flatMap(({ node }) => (heartbeats.get(node)?.failing_since ? [node] : [])));
  const named = new Map(nodes.map((node) => [node.name, node]));
  const groups = groupBy(silent, ({ node }) => causeOfSilence(node, named, (name) => failing.has(name)));
  return silent.flatMap((one) => {
    const group = groups.get(one.node);
    if (group === undefined) return [];
    const gravity = Math.max(...group.map(({ reason }) => GRAVITY.indexOf(reason)));
    const behind = group.flatMap(({ node }) => (node === one.node ? [] : [node]));
    return { ...one, reason: GRAVITY[gravity] ?? one.reason, behind };
  });
}
