import { stableJson } from "../../kit/stable-json.ts";
import { rolloutId } from "../../model/unit.ts";
import type { ReadyUnitPlan } from "../../plan/fleet/attempts.ts";
import type { NextUnitAction, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { foldRollout } from "../../plan/rollout/fold-rollout.ts";
import { MANUAL_START } from "../../plan/rollout/fold-rollout-signal.ts";
import type { Rollout } from "../../plan/rollout/rollout.ts";
import type { StageResult } from "../../plan/stages/tested-patches.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import type { RolloutRun } from "./rollout-run.ts";

/** The part of a unit's plan that is needed to run its next wave. */
export interface WavePlan extends Pick<UnitPlan, "unit" | "proved"> {
  /** The results of earlier stages, for a shard job, whose observed state has only its own nodes. */
  readonly stageResults?: readonly StageResult[];
  readonly rollout: (Pick<Rollout, "acceptsAlreadyTrue" | "forced"> & Partial<Pick<Rollout, "acceptsSilence">>) | null;
  readonly next: Pick<ReadyUnitPlan["next"], "strategy" | "waves" | "targets" | "together" | "concurrent" | "finishes">;
  /**
   * The number of processes that share the wave. The others are assumed to fail at the same rate. Absent for a single
   * process.
   */
  readonly processes?: number;
}

/** The part of a unit's plan that is needed to log the start of its next wave. */
export type StartingPlan = Pick<ReadyUnitPlan, "unit" | "next" | "rollout" | "proved" | "asked">;

export interface AnnouncedWave {
  /** The wave's number, starting at 1. */
  readonly number: number;
  readonly nodes: readonly string[];
}

/**
 * Logs the start of a wave, preceded by the list of waves if that is new. Returns null if the rollout must be started
 * by hand.
 */
export async function announceWave(plan: StartingPlan, context: RolloutRun): Promise<AnnouncedWave | null> {
  const { run, visited, recorder, stopCheck } = context;
  const { unit, rollout } = plan;
  const id = rolloutId(unit.id, unit.digest);
  const nodes = nextWaveNodes(plan);
  for (const node of nodes) visited.add(visitKey(unit.id, node));

  const number = logPlannedWaves(plan, context);
  const isStarted = (): boolean =>
    recorder.observedState.rollouts.get(id)?.some(({ event }) => event === "start-requested") === true;
  if (isParcel(unit) && unit.startsByHand && rollout === null && !isStarted()) {
    const signal = { event: "signal", signal: "pause", reason: MANUAL_START } as const;
    recorder.append(unit.id, unit.digest, { ...signal, nodes: [], accept_already_true: false });
    stopCheck.recorded(await recorder.flush(`chore(rollout): ${id}: waits for somebody to start it`));
    return null;
  }

  recorder.append(unit.id, unit.digest, { event: "wave-started", wave: number });
  const of = foldRollout(recorder.observedState.rollouts.get(id) ?? [])?.waves.length;
  if (of === undefined) throw new Error(`${id} was never created`);

  run.progress.event({ kind: "wave", unit: id, wave: number, of, nodes });
  return { number, nodes };
}

/** Logs the planned waves unless the log already has them, and returns the number of the next one. */
export function logPlannedWaves(plan: StartingPlan, context: RolloutRun): number {
  const { unit, next, rollout } = plan;
  // The visits of an unmerged round belong to no release, so a run of main must not continue it.
  const followsTrial = rollout?.commit === null && context.commit !== null;
  return (followsTrial ? null : knownWave(next, rollout)) ?? logRound(unit, next, context);
}

/** Returns the nodes of a unit's next wave that this run selected. */
export function nextWaveNodes({ asked, next }: StartingPlan): readonly string[] {
  const may = asked === null ? null : new Set(asked.attempt);
  return (next.waves[0] ?? []).filter((node) => may?.has(node) !== false);
}

type Round = Pick<StartingPlan["next"], "round" | "strategy" | "targets" | "waves" | "reasons" | "leftOut">;
type RoundContext = Pick<RolloutRun, "commit" | "actor" | "state" | "recorder"> &
  Partial<Pick<RolloutRun, "overrides" | "reviews" | "moved">>;

/** Logs a new round of waves and returns the number of its first wave. */
export function logRound(unit: UnitPlan["unit"], planned: Round, context: RoundContext): 1 {
  const { commit, actor, state, overrides, reviews = [], recorder, moved = [] } = context;
  const { round, strategy, targets, waves, reasons, leftOut } = planned;
  recorder.append(unit.id, unit.digest, {
    event: "created",
    unit: unit.id,
    digest: unit.digest,
    round,
    generation: state.fleet.generation,
    commit,
    created_by: actor,
    strategy,
    targets: [...targets],
    waves: waves.map((wave) => [...wave]),
    reasons,
    left_out: [...leftOut],
    ...(moved.length > 0 && { moved: [...moved] }),
  });

  if (reviews.length > 0) recorder.append(unit.id, unit.digest, { event: "reviewed", pull_requests: reviews });
  const bypass = overrides?.get(unit.id);
  if (bypass !== undefined) recorder.append(unit.id, unit.digest, { event: "escape", ...bypass });
  return 1;
}

/**
 * Returns the next wave's number if the planned waves match what remains of the logged ones, or null if they differ.
 */
function knownWave(
  { targets, waves }: Pick<Extract<NextUnitAction, { kind: "start" }>, "targets" | "waves">,
  rollout: Rollout | null,
): number | null {
  if (rollout === null) return null;
  const index = rollout.waves.findIndex((wave) => wave.includes(waves[0]?.[0] ?? ""));
  return index >= 0 && stableJson(remainingWaves(rollout)) === stableJson([targets, waves]) ? index + 1 : null;
}

/** Returns a rollout's targets and waves without the nodes that already succeeded. */
function remainingWaves({ nodes, targets, waves }: Rollout): unknown {
  const isOpen = (node: string) => nodes.get(node)?.state !== "succeeded";
  return [
    targets.filter(({ node }) => isOpen(node)),
    waves.map((wave) => wave.filter(isOpen)).filter((wave) => wave.length > 0),
  ];
}
