import type { DesiredState, Role } from "../../desired/desired-state.ts";
import type { DriftReport } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import type { Unit } from "../../units/contract.ts";
import type { EarlierCommits } from "../deployed/earlier-commits.ts";
import type { RunContext } from "../node/run-context.ts";
import type { CompanionRequest, CompanionResult, CompanionVisit } from "../visit/companion-visit.ts";
import type { AppliedVisit } from "../visit/late-failures.ts";
import type { VisitResult } from "../visit/markers.ts";
import type { Visits } from "../visit/visits.ts";
import type { RunRecorder } from "./run-recorder.ts";
import type { StopCheck } from "./stop-check.ts";

/** The context shared by all rollouts of a run. */
export interface RolloutRun {
  readonly state: DesiredState;
  /** The commit being applied, or null for unmerged changes. */
  readonly commit: string | null;
  readonly actor: string;
  readonly visits: Visits;
  readonly recorder: RunRecorder;
  /** Absent in the jobs of a sharded wave, which never drains. */
  readonly drains?: DrainContext;
  /** Absent in those jobs too. */
  readonly witnesses?: WaveWitnesses;
  /** Set if the waves restore a deployed version, with visits of their own. */
  readonly isRepair?: true;
  readonly stopCheck: StopCheck;
  readonly run: RunContext;
  /** Applies another due role to a node on which the wave's change has broken a health check or a resource. */
  readonly applyCompanion?: (node: string, request: CompanionRequest) => Promise<CompanionResult | null>;
  /** Lists the roles that could be applied to a node in that way. */
  readonly findCompanions?: (node: string) => readonly CompanionVisit[];
  /** Returns whether the run is still going to visit a node for another unit. */
  readonly isDue?: (node: string, unit: string) => boolean;
  /** The nodes that have changed their stage since `commit`, and get that version for the first time. */
  readonly moved?: readonly string[];
  /** The gate overrides, keyed by unit. */
  readonly overrides: ReadonlyMap<string, PreRolloutOverride>;
  /** The pull requests that were merged since the previous run. */
  readonly reviews: Extract<RolloutEvent, { event: "reviewed" }>["pull_requests"];
  /** The `visitKey` of every visit that this run has made. */
  readonly visited: Set<string>;
  /** The nodes already read in this run to confirm that they still have their required units. */
  readonly read: Set<string>;
  /** The result of `countSignals` at planning time, used to detect new signals. */
  readonly signalCount: number;
  /** The changes that this run made and that have not failed since, keyed by unit. */
  readonly appliedVisits: Map<string, readonly AppliedVisit[]>;
  /** Called for each node once its outcome is known. */
  readonly onNode: (visit: FinishedVisit) => void;
}

/**
 * The part of the rollout context that one wave needs. It also works in a shard job, which cannot write observed state.
 */
export type WaveContext = Omit<RolloutRun, "actor" | "overrides" | "reviews" | "read" | "recorder"> & {
  readonly recorder: WaveRecorder;
};

export interface DrainContext extends Pick<RolloutRun, "state" | "recorder" | "visits" | "run"> {
  /** Reads the versions that waiting nodes have. */
  readonly commits: EarlierCommits | undefined;
  /** Returns the plans of all units, also those that the run was not asked for. */
  readonly allPlans: () => readonly UnitPlan[];
  readonly owner: DrainOwner;
}

/** What waves need of `RunDrains`. */
export interface DrainOwner {
  /** Returns whether a drained node stays out of service after this unit, because the run has more to install on it. */
  keepsOut(node: string, unit: string): boolean;
  /** Returns whether a node that was marked down stays out of service, because it still lacks what its stage runs. */
  awaitsCatchUp(node: string): boolean;
  /** The versions that the nodes which were out of service ran when this run began, by node and role. */
  readonly versionsAtStart: ReadonlyMap<string, ReadonlyMap<string, Role | undefined>>;
}

/** What waves need of `Witnesses`. */
export interface WaveWitnesses {
  /** Fails a wave before it begins, and returns false, if a check that its rollout has broken still fails. */
  admit(wave: WitnessedWave): Promise<boolean>;
  /** Call it once the nodes are marked as `begun`, and before that is pushed. */
  beforeWaves(waves: readonly WitnessedWave[]): Promise<void>;
  /** Adds a companion to the change of the running waves. */
  join(wave: WitnessedWave): void;
  /** Call it once a node is out of service, and before its first step. Returns null if no check has begun to fail. */
  afterDrain(wave: WitnessedWave): Promise<DrainVerdict | null>;
  /** Call it once the nodes are back in service. */
  afterWaves(): Promise<void>;
}

/** The checks that fail while a node is drained. */
export interface DrainVerdict {
  readonly message: string;
  /** Whether the node has to return unchanged. Otherwise the failure is expected, and only reported. */
  readonly stops: boolean;
}

/** What `Witnesses` needs of a wave. */
export interface WitnessedWave {
  readonly unit: Unit;
  readonly context: WaveContext;
  /** An operator's rollback or forced rotation is never stopped, so failing checks are only `named`. A backup changes nothing. */
  readonly guard: "judged" | "named" | "none";
  readonly isRepair: boolean;
  readonly nodes: readonly string[];
  /** The nodes that get steps, or have had them in an attempt that did not succeed. */
  readonly changing: readonly string[];
  /** The earlier runs that have left one of them without a result, whichever version they applied. */
  readonly interruptedRuns: ReadonlySet<string>;
  readonly changes: readonly AppliedVisit[];
  /** The nodes that have failed, and whether the change is known to be still there. */
  readonly failures: ReadonlyMap<string, { readonly hasStayed: boolean }>;
  drains(node: string): boolean;
  recordResult(node: string, result: VisitResult): void;
  /** Records a rollback that is no failure of the unit. */
  recordPostponed(node: string, result: VisitResult): void;
  endRollout(): void;
}

export type WaveRecorder = Pick<
  RunRecorder,
  "append" | "mark" | "markerOn" | "report" | "heartbeat" | "mayAnswer" | "flush" | "flushedAt" | "hasNews"
> & { readonly observedState: Pick<ObservedState, "states" | "reconciled" | "rollouts" | "freezes"> };

/** A gate that an operator bypassed before the rollout began. */
export interface PreRolloutOverride {
  readonly gate: string;
  readonly reason: string;
}

export interface FinishedVisit {
  readonly unit: string;
  readonly outcome: NodeOutcome;
  readonly reports: readonly DriftReport[];
  /** Set if the visit restored the node's deployed version or its place in the load balancer. */
  readonly isRepair?: true;
}
