import type { DriftReport } from "../../model/node/drift-report.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import type { WitnessFinding } from "../../model/node/witness-finding.ts";
import { type ReconciledUnit, summarizeUnitAfterRun, unfinishedNodes } from "../../plan/fleet/unit-after.ts";
import { type RolloutSummary, summarizeRollout } from "../../plan/rollout/summarize-rollout.ts";
import type { BoardCell } from "../../plan/status/cell.ts";
import type { WriteResult } from "../../ports/observed-store.ts";
import type { ReconcileRequest } from "./reconcile-request.ts";
import type { FinishedVisit } from "./rollout-run.ts";
import type { RunPlans } from "./run-plans.ts";
import type { RunRecorder } from "./run-recorder.ts";
import type { RunStopReason } from "./stop-check.ts";

export interface ReconcileResult {
  readonly run_id: string;
  readonly generation: number;
  readonly commit: string | null;
  /** The status of every unit, in the order of the run. */
  readonly units: readonly ReconciledUnit[];
  /** The waves and node states of each rollout that this run worked on. */
  readonly courses: readonly RolloutSummary[];
  readonly outcomes: readonly (NodeOutcome & { readonly unit: string })[];
  /** What the board says of the visited units afterwards. */
  readonly cells: readonly { readonly unit: string; readonly node: string; readonly state: BoardCell["state"] }[];
  /** Those of the outcomes that come from restoring a deployed version. */
  readonly repairs: readonly NodeOutcome[];
  readonly reports: readonly DriftReport[];
  /** The health checks that failed during the run, or could no longer be read. */
  readonly witnesses: readonly WitnessFinding[];
  /** Why the run ended early, or null if it finished. */
  readonly stopped: RunStopReason | null;
  /** The nodes on which each unit is still due. */
  readonly unfinished: readonly { readonly unit: string; readonly nodes: readonly string[] }[];
  /** Nodes that the run tried to reach and that did not answer. */
  readonly silent: readonly string[];
  /** Nodes that were changed although the change could not be recorded. The next run checks them again. */
  readonly unrecorded: readonly string[];
  /** Why heartbeats and reports could not be pushed, or null if they were. */
  readonly unpublished: { readonly code: string; readonly message: string } | null;
  readonly damaged: RunRecorder["observedState"]["damaged"];
}

/** What a run has done so far. */
export interface RunHistory {
  readonly visits: FinishedVisit[];
  readonly startedUnits: Set<string>;
  /** The nodes that did not answer a check. */
  readonly unreachable: Set<string>;
  witnesses: readonly WitnessFinding[];
}

export function reconcileResult(
  { state, commit, recorder }: ReconcileRequest,
  { visits, startedUnits, unreachable, witnesses }: RunHistory,
  plans: RunPlans,
  end: { readonly runId: string; readonly stopped: RunStopReason | null; readonly published: WriteResult },
): ReconcileResult {
  const { runId, stopped, published } = end;
  const plan = plans.next();
  const unobserved = visits
    .filter(({ outcome }) => !OUTCOMES[outcome.outcome].observed)
    .map(({ outcome }) => outcome.node);
  const { units } = plans.status();
  const visited = new Set(visits.map(({ unit }) => unit));

  return {
    run_id: runId,
    generation: state.fleet.generation,
    commit,
    units: units.map(summarizeUnitAfterRun),
    cells: units
      .filter(({ unit }) => visited.has(unit.id))
      .flatMap(({ unit, cells }) => cells.map(({ node, state }) => ({ unit: unit.id, node, state }))),
    courses: plan.units.flatMap(({ unit, rollout }) =>
      rollout !== null && startedUnits.has(unit.id) ? [summarizeRollout(rollout)] : [],
    ),
    outcomes: visits.map(({ unit, outcome }) => ({ unit, ...outcome })),
    repairs: visits.filter(({ isRepair }) => isRepair).map(({ outcome }) => outcome),
    reports: visits.flatMap(({ reports }) => reports),
    witnesses,
    stopped,
    unfinished: plan.units.flatMap(unfinishedNodes),
    silent: [...new Set([...unreachable, ...unobserved])].sort(),
    unrecorded: recorder.unrecorded(),
    unpublished: published.kind === "failed" ? { code: published.code, message: published.message } : null,
    damaged: recorder.observedState.damaged,
  };
}
