import type { DesiredState } from "../../desired/desired-state.ts";
import type { DriftReport } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { RunContext } from "../node/run-context.ts";
import type { Applied, Visits } from "../visit/visits.ts";
import type { RunRecorder } from "./run-recorder.ts";
import type { StopCheck } from "./stop-check.ts";

/** All that carrying out units takes, beside the unit itself. */
export interface RolloutRun {
  readonly state: DesiredState;
  /** The commit that is carried out; null: it was never merged. */
  readonly commit: string | null;
  readonly actor: string;
  readonly visits: Visits;
  readonly recorder: RunRecorder;
  /** Absent in the jobs of a sharded wave, which never drains. */
  readonly drains?: DrainContext;
  readonly stopCheck: StopCheck;
  readonly run: RunContext;
  /** By unit. */
  readonly overrides: ReadonlyMap<string, RoundOverride>;
  /** Pull requests that were merged since the run before. */
  readonly reviews: Extract<RolloutEvent, { event: "reviewed" }>["pull_requests"];
  /** `visitKey` of all that this run has visited. */
  readonly visited: Set<string>;
  /** Nodes that were read before a unit was brought there that requires others. */
  readonly read: Set<string>;
  /** `countSignals` when this was planned. */
  readonly signalCount: number;
  /** By unit: where this run changed something for further waves to rest on. */
  readonly canaries: Map<string, readonly Applied[]>;
  /** Called for each node once its outcome is known. */
  readonly onNode: (visit: Visit) => void;
}

/** As much of it as one wave takes, also where another process has the record. */
export type WaveRun = Omit<RolloutRun, "actor" | "overrides" | "reviews" | "read" | "recorder"> & {
  readonly recorder: WaveRecorder;
};

export type DrainContext = Pick<RolloutRun, "state" | "recorder" | "visits" | "run">;

export type WaveRecorder = Pick<
  RunRecorder,
  "append" | "mark" | "markerOn" | "report" | "heartbeat" | "mayAnswer" | "flush" | "flushedAt"
> & { readonly observedState: Pick<ObservedState, "rollouts"> };

/** A gate that was bypassed before the rollout began (DESIGN §2). */
export interface RoundOverride {
  readonly gate: string;
  readonly reason: string;
}

export interface Visit {
  readonly unit: string;
  readonly outcome: NodeOutcome;
  readonly reports: readonly DriftReport[];
}
