import { laterOf } from "../kit/compare-text.ts";
import type { DataLedgerEntry } from "../model/observed/data-ledger.ts";
import { withFormerName } from "../model/observed/drain.ts";
import type { FreezeEvent } from "../model/observed/freeze-event.ts";
import type {
  Heartbeat,
  NodeProxies,
  NodeReport,
  NodeState,
  ReconciledRevision,
} from "../model/observed/node-record.ts";
import type { RolloutEvent } from "../model/observed/rollout-event.ts";
import type { StackReading } from "../model/observed/stack-reading.ts";

/** The parsed and validated content of the observed branches. */
export interface ObservedState {
  /** The commit of the observed branch, or null if the branch does not exist yet. */
  readonly commit: string | null;
  readonly reconciled: ReconciledRevision | null;
  /** Which nodes have held which data. Absent until the fleet has a backup. */
  readonly dataLedger?: readonly DataLedgerEntry[];
  readonly states: ReadonlyMap<string, NodeState>;
  /** The newest report of each node, from `observed-live` if present and otherwise from `observed`. */
  readonly reports: ReadonlyMap<string, NodeReport>;
  readonly heartbeats: ReadonlyMap<string, Heartbeat>;
  /** Absent if no node has reported its containers. */
  readonly proxies?: ReadonlyMap<string, NodeProxies>;
  /** Returns the containers that each node had when it was last read. Few commands need them, so they are parsed on demand. */
  readonly stackReadings?: () => ReadonlyMap<string, StackReading>;
  /** The event logs, keyed by rollout id such as `role:edge@0123456789ab`, each ordered by `seq`. */
  readonly rollouts: ReadonlyMap<string, readonly RolloutEvent[]>;
  /** Every freeze and unfreeze, oldest first. Absent if there are none. */
  readonly freezes?: readonly FreezeEvent[];
  /** The invalid files, which are treated as absent and reported to the user. */
  readonly damaged: readonly {
    readonly path: string;
    readonly message: string;
    /** Set if a newer rollcall wrote the file, which must then not be overwritten. */
    readonly newer?: true;
  }[];
}

/**
 * A node's name and aliases. `node rename` keeps the former name as an alias; after a git revert, only the stored state
 * has both names.
 */
interface Named {
  readonly name: string;
  readonly aliases: readonly string[];
}

/** The former names under which a renamed node's data is still stored. */
export interface RenamedNode {
  readonly node: string;
  /** The name that has the node's state, or null if it needs no move. */
  readonly state: string | null;
  /** The name that has the node's newest report and heartbeat, or null if they need no move. */
  readonly report: string | null;
}

/**
 * Finds the nodes whose data is stored under another of their names. If several names have a report, the newest wins.
 */
export function renamedNodes(
  { states, reports, heartbeats }: Pick<ObservedState, "states" | "reports" | "heartbeats">,
  nodes: readonly Named[],
): readonly RenamedNode[] {
  // Heartbeats have no history, so for a past state the discovery times of drift items are used instead.
  const foundAt = ({ items }: NodeReport) =>
    items.reduce((last, item) => laterOf(last, item.discovered_at ?? "0"), "0");
  const seenAt = (name: string) => {
    const report = reports.get(name);
    return heartbeats.get(name)?.observed_at ?? (report === undefined ? "" : foundAt(report));
  };

  const declared = new Set(nodes.map(({ name }) => name));
  const later = new Map(
    [...states.values()].flatMap(({ node, formerly = [] }) =>
      declared.has(node) ? [] : formerly.map((name) => [name, node] as const),
    ),
  );

  return nodes.flatMap(({ name: node, aliases }) => {
    const back = later.get(node);
    const others = back === undefined ? aliases : [...aliases, back];
    if (others.length === 0) return [];
    const state = states.has(node) ? null : (others.find((name) => states.has(name)) ?? null);
    const newest = others.reduce((last, name) => (seenAt(name) > seenAt(last) ? name : last), node);
    const report = newest === node ? null : newest;
    return state === null && report === null ? [] : [{ node, state, report }];
  });
}

/** Returns observed state with the data of renamed nodes moved to their current names. */
export function withCurrentNodeNames(observedState: ObservedState, nodes: readonly Named[]): ObservedState {
  const renamed = renamedNodes(observedState, nodes);
  if (renamed.length === 0) return observedState;
  const now = { ...observedState, states: new Map(observedState.states), reports: new Map(observedState.reports) };
  const heartbeats = new Map(observedState.heartbeats);
  for (const node of renamed) {
    moveRenamedNodeData(now, node);
    move(heartbeats, node.node, node.report, (heartbeat) => heartbeat);
  }
  return { ...now, heartbeats };
}

export function moveRenamedNodeData(
  { states, reports }: { readonly states: Map<string, NodeState>; readonly reports: Map<string, NodeReport> },
  { node, state: was, report: seen }: RenamedNode,
): void {
  move(states, node, was, (state) => {
    return {
      ...state,
      node,
      markers: state.markers.map((marker) =>
        marker.drained === undefined
          ? marker
          : { ...marker, drained: marker.drained.map((drain) => withFormerName(drain, state.node)) },
      ),
      formerly: [...new Set([...(state.formerly ?? []), state.node])].filter((name) => name !== node),
    };
  });
  move(reports, node, seen, (report) => {
    return { ...report, node, items: report.items.map((item) => ({ ...item, host: node })) };
  });
}

function move<Value>(known: Map<string, Value>, now: string, was: string | null, of: (value: Value) => Value): void {
  const value = was === null ? undefined : known.get(was);
  if (was === null || value === undefined) return;
  known.delete(was);
  known.set(now, of(value));
}

/** The observed state of a fleet for which nothing has been recorded. */
export const EMPTY_OBSERVED_STATE: ObservedState = {
  commit: null,
  reconciled: null,
  states: new Map(),
  reports: new Map(),
  heartbeats: new Map(),
  rollouts: new Map(),
  damaged: [],
};
