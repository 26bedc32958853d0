import { laterOf } from "../kit/compare-text.ts";
import type { Heartbeat, NodeReport, NodeState, Reconciled } from "../model/observed/node-record.ts";
import type { RolloutEvent } from "../model/observed/rollout-event.ts";

/** What the observed refs say (DESIGN §4), read and checked. */
export interface ObservedState {
  /** Commit of the observed branch; null: it is not there yet. */
  readonly commit: string | null;
  readonly reconciled: Reconciled | null;
  readonly states: ReadonlyMap<string, NodeState>;
  /** The newest report of each node: the live one where there is one, else what `observed` holds. */
  readonly reports: ReadonlyMap<string, NodeReport>;
  readonly heartbeats: ReadonlyMap<string, Heartbeat>;
  /** Event logs by rollout id (`role:edge@0123456789ab`), each in the order of `seq`. */
  readonly rollouts: ReadonlyMap<string, readonly RolloutEvent[]>;
  /** Files that are not what they should be; they count as absent, and are said. */
  readonly damaged: readonly {
    readonly path: string;
    readonly message: string;
    /** A rollcall that knows more than this one wrote it: what is in it must not be written over. */
    readonly newer?: true;
  }[];
}

/** `node rename` keeps the former name as an alias; whoever takes that back with git leaves the state, which has it too. */
interface Named {
  readonly name: string;
  readonly aliases: readonly string[];
}

/** Where what is known of a node lies under another of its names; null: it does not. */
export interface Renamed {
  readonly node: string;
  /** Of its state. */
  readonly state: string | null;
  /** Of its report and its sign of life. */
  readonly report: string | null;
}

/** It is the same machine. An audit may have seen it under one name, and a run under another: of looks the newest counts. */
export function renamedNodes(
  { states, reports, heartbeats }: Pick<ObservedState, "states" | "reports" | "heartbeats">,
  nodes: readonly Named[],
): readonly Renamed[] {
  // Signs of life have no history: of a moment that is over, what was found tells.
  const foundAt = ({ items }: NodeReport) => items.reduce((last, one) => laterOf(last, one.discovered_at ?? "0"), "0");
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

/** Under their names of now. */
export function withCurrentNodeNames(observedState: ObservedState, nodes: readonly Named[]): ObservedState {
  const renamed = renamedNodes(observedState, nodes);
  if (renamed.length === 0) return observedState;
  const now = { ...observedState, states: new Map(observedState.states), reports: new Map(observedState.reports) };
  const heartbeats = new Map(observedState.heartbeats);
  for (const one of renamed) {
    rename(now, one);
    move(heartbeats, one.node, one.report, (heartbeat) => heartbeat);
  }
  return { ...now, heartbeats };
}

export function rename(
  { states, reports }: { readonly states: Map<string, NodeState>; readonly reports: Map<string, NodeReport> },
  { node, state: was, report: seen }: Renamed,
): void {
  move(states, node, was, (state) => {
    return {
      ...state,
      node,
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

/** Nothing was ever recorded. */
export const EMPTY_OBSERVED_STATE: ObservedState = {
  commit: null,
  reconciled: null,
  states: new Map(),
  reports: new Map(),
  heartbeats: new Map(),
  rollouts: new Map(),
  damaged: [],
};
