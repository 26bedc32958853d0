import type { DesiredState } from "../../../desired/desired-state.ts";
import type { Board } from "../../../model/document/board.ts";
import type { RolloutEvent } from "../../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { NodePendingUpdates } from "../../../output/text/pending-updates.ts";
import { foldRollout } from "../../../plan/rollout/fold-rollout.ts";
import { FINAL_ROLLOUT_STATES } from "../../../plan/rollout/rollout.ts";
import { unreachableAdvice } from "../../../plan/status/authority.ts";
import { type ExclusionReason, findExclusion, type NodeFinding } from "../../../plan/status/excluded-findings.ts";
import { driftIgnoreMatcher } from "../../../plan/status/ignored-drift.ts";
import { type NodeStatus, nodeStatuses } from "../../../plan/status/node-status.ts";

/** All data for the HTML board. It is plain data, so that secrets can be masked before any markup is built. */
export interface PageView {
  /** When the page was generated (RFC 3339). */
  readonly at: string;
  readonly board: Board;
  /** The unreachable nodes, each with the command that checks it again. */
  readonly silent: Board["silent"];
  readonly nodes: readonly NodeStatus[];
  /** Returns the reason why `apply` would leave a difference alone, or null if it would fix it. */
  readonly asideReason: (finding: NodeFinding) => ExclusionReason | null;
  readonly updates: readonly NodePendingUpdates[];
  /** All recorded rollouts, newest first. */
  readonly rollouts: readonly PageRollout[];
}

export interface PageRollout {
  readonly id: string;
  readonly unit: string;
  readonly state: string;
  readonly over: boolean;
  /** The reason why the rollout is paused or has ended, or an empty string. */
  readonly detail: string;
  readonly generation: number;
  readonly commit: string | null;
  readonly by: string;
  readonly begun: string;
  /** The time of the rollout's last event. */
  readonly last: string;
  /** Explanations of how the canaries were chosen. */
  readonly why: readonly string[];
  readonly warnings: readonly string[];
  readonly waves: readonly WaveView[];
}

export interface WaveView {
  readonly nodes: readonly string[];
  readonly applied: number;
  readonly failed: number;
  /** When the wave began, or null if it has not. */
  readonly begun: string | null;
  /** When the wave ended, or null if some nodes are not finished. */
  readonly ended: string | null;
}

export function pageView(
  state: DesiredState,
  observedState: ObservedState,
  board: Board,
  now: Date,
  updates: PageView["updates"] = [],
): PageView {
  const patience = { now, staleMs: state.fleet.rollout.heartbeatStaleMs };
  const advised = new Map(
    state.nodes.map((node) => [node.name, unreachableAdvice(node, observedState.heartbeats.get(node.name), patience)]),
  );
  const nodes = new Map(state.nodes.map((node) => [node.name, node]));
  const rules = { state, ignores: driftIgnoreMatcher(state.fleet.drift.ignore, now) };

  return {
    asideReason: (finding) => {
      const node = nodes.get(finding.node);
      return node === undefined ? null : (findExclusion(finding, node, rules)?.why ?? null);
    },
    at: now.toISOString(),
    board,
    updates,
    silent: board.silent.map((entry) => ({ ...entry, advice: advised.get(entry.node) ?? entry.advice })),
    nodes: nodeStatuses(state, observedState, board, now),
    rollouts: [...observedState.rollouts.values()]
      .flatMap(rolloutView)
      .sort((a, b) => Date.parse(b.begun) - Date.parse(a.begun)),
  };
}

function rolloutView(events: readonly RolloutEvent[]): readonly PageRollout[] {
  const rollout = foldRollout(events);
  if (rollout === null) return [];

  const {
    id,
    unit,
    state,
    reason,
    generation,
    commit,
    createdBy: by,
    createdAt: begun,
    lastAt: last,
    reasons,
  } = rollout;

  // Only the latest round's events are used, because each round numbers its waves from 1.
  const round = events.slice(events.findLastIndex(({ event }) => event === "created"));
  const waves = rollout.waves.map((nodes, index): WaveView => {
    const there = nodes.flatMap((node) => rollout.nodes.get(node) ?? []);
    const done = there.filter((node) => node.state === "succeeded" || node.state === "failed");
    const start = round.find((event) => event.event === "wave-started" && event.wave === index + 1);
    const moments = done.flatMap(({ at }) => at ?? []).sort();

    return {
      nodes,
      applied: there.filter((node) => node.state === "succeeded").length,
      failed: there.filter((node) => node.state === "failed").length,
      begun: start?.at ?? null,
      ended: done.length === nodes.length ? (moments.at(-1) ?? null) : null,
    };
  });

  const { missing, why } = reasons.second_canary;
  return [
    {
      id,
      unit,
      state,
      generation,
      commit,
      by,
      begun,
      last,
      waves,
      over: FINAL_ROLLOUT_STATES.has(state),
      detail: reason?.detail ?? "",
      why: [
        `canary: ${reasons.canary}`,
        ...(why === "" ? [] : [`${missing ? "no second canary" : "second canary"}: ${why}`]),
      ],
      warnings: reasons.warnings,
    },
  ];
}
