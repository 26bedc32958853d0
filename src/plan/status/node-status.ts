import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { Board, BoardUnit, PendingNode } from "../../model/document/board.ts";
import type { Advice } from "../../model/next-step.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import { type ObservedState, withCurrentNodeNames } from "../../observed/observed-state.ts";
import { downStatus } from "./down-verdict.ts";
import { unreachabilityOf } from "./reachability.ts";

/** The status of one node, as printed by `node list` and `node show`. */
export interface NodeStatus extends Pick<PendingNode, "shortDetail"> {
  readonly node: string;
  readonly class: string;
  readonly os: string;
  readonly address: string;
  readonly port: number;
  readonly user: string;
  readonly jump: string | null;
  readonly aliases: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  /** The node's reachability. `never-reported`, `unreachable` and `stale` mean the same as on the board. */
  readonly contact: "ok" | "down" | "never-reported" | "unreachable" | "stale" | "not-kept";
  /** Why the node is down or unreachable, or an empty string. */
  readonly detail: string;
  /** When the node last answered (RFC 3339), or null if it never has. */
  readonly last_answer: string | null;
  readonly units: readonly UnitOnNodeStatus[];
  /** The drift found when the node was last read. */
  readonly items: NodeReport["items"];
}

export interface UnitOnNodeStatus extends Pick<PendingNode, "shortDetail"> {
  readonly unit: string;
  readonly state: "applied" | "claimed" | "pending" | "not-for-me" | "observed";
  /** The board's reason code if the unit is pending, or null. */
  readonly reason: string | null;
  /** Further explanation, or an empty string. */
  readonly detail: string;
  /** The next step for the operator, or an empty string if there is none. */
  readonly advice: Advice;
  /** The version last applied to this node, or null if the unit was never applied. */
  readonly last_applied: {
    readonly at: string;
    readonly commit: string | null;
    readonly digest: string;
    /** The actor who started that run, or null if its log was deleted. */
    readonly by: string | null;
  } | null;
}

export function nodeStatuses(
  state: DesiredState,
  known: ObservedState,
  board: Board,
  now: Date,
): readonly NodeStatus[] {
  const observedState = withCurrentNodeNames(known, state.nodes);
  const actors = actorsOf(observedState);
  const unitsByNode = new Map<string, UnitOnNodeStatus[]>(state.nodes.map(({ name }) => [name, []]));
  for (const unit of board.units)
    for (const { node, ...rest } of cellsOf(unit))
      unitsByNode
        .get(node)
        ?.push({ unit: unit.unit, ...rest, last_applied: lastApplied(observedState, node, unit.unit, actors) });

  return state.nodes.map((node) => {
    const { name, class: kind, os, address, port, user, jump, aliases, labels } = node;
    const listed = { node: name, class: kind, os, address, port, user, jump, aliases, labels };
    const items = observedState.reports.get(name)?.items ?? [];
    const contact = board.at === null ? contactOf(node, observedState, state, now) : NOT_KEPT;
    return { ...listed, ...contact, units: unitsByNode.get(name) ?? [], items };
  });
}

/** The contact status for a past time, since heartbeats have no history. */
const NOT_KEPT = { contact: "not-kept", detail: "", last_answer: null } as const;

function contactOf(node: Node, { heartbeats }: ObservedState, { fleet }: DesiredState, now: Date) {
  const heartbeat = heartbeats.get(node.name);
  const last_answer = heartbeat?.observed_at ?? null;
  if (downStatus(node.down, heartbeat, now).standing === "down")
    return { contact: "down" as const, detail: node.down?.reason ?? "", last_answer };
  const unreachability = unreachabilityOf(heartbeat, now, fleet.rollout.heartbeatStaleMs);
  if (unreachability === null) return { contact: "ok" as const, detail: "", last_answer };

  const { reason, detail, shortDetail } = unreachability;
  return { contact: reason, detail, shortDetail, last_answer };
}

interface Cell extends Pick<UnitOnNodeStatus, "state" | "reason" | "detail" | "shortDetail" | "advice"> {
  readonly node: string;
}

function cellsOf({ enforced, applied, claims, pending, not_for_me }: BoardUnit): readonly Cell[] {
  const cells: readonly Cell[] = [
    ...applied.map((node) => ({ node, state: "applied" as const, reason: null, detail: "", advice: [] })),
    ...claims.map(({ node, note, by }) => {
      return { node, state: "claimed" as const, reason: null, detail: `${note} (${by})`, advice: [] };
    }),
    ...pending.map(({ node, reason, detail, shortDetail, advice }) => ({
      node,
      state: "pending" as const,
      reason,
      detail,
      shortDetail,
      advice,
    })),
    ...not_for_me.map(({ node, reason, by }) => {
      return { node, state: "not-for-me" as const, reason: null, detail: `${reason} (${by})`, advice: [] };
    }),
  ];
  if (enforced) return cells;
  return cells.map((cell) => ({ ...cell, state: "observed", reason: cell.reason === "due" ? null : cell.reason }));
}

function lastApplied(
  { states }: ObservedState,
  node: string,
  unit: string,
  actors: ReadonlyMap<string, string>,
): UnitOnNodeStatus["last_applied"] {
  const proved = states.get(node)?.markers.find((marker) => marker.unit === unit)?.proved ?? null;
  if (proved === null) return null;
  const { at, commit, unit_digest: digest, run_id } = proved;
  return { at, commit, digest, by: actors.get(run_id) ?? null };
}

/** Maps each run id to the actor who started that run. */
function actorsOf({ rollouts }: ObservedState): ReadonlyMap<string, string> {
  return new Map([...rollouts.values()].flat().map(({ run_id, actor }) => [run_id, actor]));
}
