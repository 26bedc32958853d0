import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { collectFileContents } from "../../model/file-content.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { ReadyUnitPlan } from "../../plan/fleet/attempts.ts";
import { IRREVERSIBLE_GATE, isGateOverridden } from "../../plan/record/overridden-gate.ts";
import { stageResults } from "../../plan/stages/tested-patches.ts";
import { Availability } from "../../plan/waves/availability.ts";
import { type Purpose, purposeOf } from "../../plan/waves/purpose.ts";
import type { UnitTarget } from "../../units/contract.ts";
import { announceWave, type WavePlan } from "../run/announce-wave.ts";
import type { RolloutRun } from "../run/rollout-run.ts";
import { RunningWave } from "../run/running-wave.ts";
import { partitionIntoShards } from "./placement.ts";

/**
 * One job's part of a wave. It is self-contained, so the job reads only the lock and the freezes (docs/decisions/034).
 */
export interface Shard {
  /** The desired state, limited to the shard's nodes, their jump hosts, and nodes with the same machine id. */
  readonly state: DesiredState;
  readonly observedState: Pick<ObservedState, "states" | "reports">;
  readonly plan: WavePlan;
  readonly purpose: Purpose;
  readonly nodes: readonly string[];
  readonly commit: string | null;
  /** Whether later waves with reachable nodes depend on this wave's result. */
  readonly othersFollow: boolean;
  /** The maximum number of nodes changed concurrently in this shard. */
  readonly parallel: number;
}

export interface WaveShardSet {
  readonly unit: string;
  readonly digest: string;
  readonly shards: readonly Shard[];
}

/** Summarizes a sharded wave as its unit and its numbers of nodes and jobs. */
export function summarizeShardedWave({ unit, shards }: WaveShardSet) {
  return { unit, nodes: shards.reduce((sum, { nodes }) => sum + nodes.length, 0), jobs: shards.length };
}

/**
 * Returns whether a wave should be split across jobs. A unit that must first be seen failing is not split until one
 * node is verified, because jobs cannot share that evidence.
 */
export function shouldShardWave(
  { unit, next, asked, proved }: ReadyUnitPlan,
  size: number,
  { state, recorder, run }: RolloutRun,
): boolean {
  if (asked !== null || (unit.kind === "command" && unit.mustFailFirst && proved.length === 0)) return false;
  // Jobs start at different times, so they cannot start nodes together.
  if ((next.waves[0]?.length ?? 0) <= size || next.together || next.concurrent) return false;
  // Only the job that holds the lock can ask which nodes a held change has reached.
  if (next.finishes !== undefined && next.finishes.onlyIfBegun.length > 0) return false;
  // Only that job reads the log, which has an operator's overrides.
  if (next.waves[0]?.some((node) => isGateOverridden(IRREVERSIBLE_GATE, node, unit, recorder.observedState)))
    return false;

  // Drains are run and recorded by the job that holds the lock.
  const availability = new Availability(state, recorder.observedState, run.clock.now());
  if (next.waves[0]?.some((node) => availability.drained(unit, node).length > 0)) return false;

  return (
    collectFileContents([state.roles, state.parcels]).reduce((sum, content) => sum + content.size, 0) <=
    SHARD_CONTENT_LIMIT
  );
}

/** A shard carries every shipped file in one JSON text. With more bytes than this, the wave runs in this job, which streams them. */
const SHARD_CONTENT_LIMIT = 64 * 1024 * 1024;

/**
 * Records the start of a wave and splits it into shards of about `size` nodes. Returns null if the wave does not start.
 */
export async function startShardedWave(
  plan: ReadyUnitPlan,
  size: number,
  context: RolloutRun,
): Promise<WaveShardSet | null> {
  const { state, recorder, commit, run } = context;
  const announced = await announceWave(plan, context);
  if (announced === null) return null;
  // Copy the state before the wave is marked as begun, because visits compare their findings with the earlier markers.
  const observedState = {
    states: new Map(recorder.observedState.states),
    reports: new Map(recorder.observedState.reports),
  };
  if (!(await new RunningWave(plan, announced, context).openForOthers())) return null;
  const { unit, next, proved, rollout } = plan;
  const names = new Set(announced.nodes);
  const parallel = Math.min(unit.pace.parallel, run.parallel);
  const targets = unit.targets.filter(({ node }) => names.has(node));
  const parts = partitionIntoShards(targets, { size, parallel, interrupts: unit.pace.interrupts });
  const each = Math.floor(parallel / parts.length);
  const isSameMachine = Map.groupBy(state.nodes, ({ name }) => machineOf(name, observedState));
  const othersFollow = recorder.mayAnswer(next.waves.slice(1).flat());
  const all = new Map(state.nodes.map((node) => [node.name, node]));
  const results = stageResults(unit, state, (node, id) => recorder.markerOn(node, id));
  const shards = parts.map((part): Shard => {
    const nodes = part.map(({ node }) => node);
    const known = new Set(nodes.flatMap((name) => [...withJumpHosts(name, all), ...twinsOf(name)]));
    return {
      state: { ...state, nodes: state.nodes.filter(({ name }) => known.has(name)) },
      observedState: { states: of(observedState.states, known), reports: of(observedState.reports, known) },
      plan: {
        unit: { ...unit, targets: part, pace: { ...unit.pace, parallel: each } },
        proved,
        rollout: rollout && { forced: rollout.forced, acceptsAlreadyTrue: rollout.acceptsAlreadyTrue },
        next: { strategy: next.strategy, waves: [nodes], targets: targetsOf(part, plan) },
        processes: parts.length,
        stageResults: results,
      },
      purpose: purposeOf(unit, rollout),
      nodes,
      commit,
      othersFollow,
      parallel: each,
    };
  });
  return { unit: unit.id, digest: unit.digest, shards };

  function twinsOf(name: string): readonly string[] {
    const machine = machineOf(name, observedState);
    return machine === null ? [] : (isSameMachine.get(machine) ?? []).map((node) => node.name);
  }
}

function machineOf(name: string, { states, reports }: Shard["observedState"]): string | null {
  return reports.get(name)?.machine_id ?? states.get(name)?.machine_id ?? null;
}

function targetsOf(part: readonly UnitTarget[], { next }: ReadyUnitPlan): ReadyUnitPlan["next"]["targets"] {
  const names = new Set(part.map(({ node }) => node));
  return next.targets.filter(({ node }) => names.has(node));
}

/** Returns a node's name followed by its chain of jump hosts. */
function withJumpHosts(name: string, all: ReadonlyMap<string, Node>): readonly string[] {
  const jump = all.get(name)?.jump ?? null;
  return jump === null ? [name] : [name, ...withJumpHosts(jump, all)];
}

function of<Value>(values: ReadonlyMap<string, Value>, names: ReadonlySet<string>): ReadonlyMap<string, Value> {
  return new Map([...values].filter(([name]) => names.has(name)));
}
