import type { DesiredState } from "../../desired/desired-state.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { FleetPlan, PlanOptions } from "../../plan/fleet/fleet-plan.ts";
import type { EarlierCommits } from "../deployed/earlier-commits.ts";
import type { WaveShardSet } from "../shards/sharded-wave.ts";
import type { Visits } from "../visit/visits.ts";
import type { FinishedVisit, RolloutRun } from "./rollout-run.ts";
import type { RunRecorder } from "./run-recorder.ts";

export type Planner = (state: DesiredState, observedState: ObservedState, now: Date, options: PlanOptions) => FleetPlan;

export interface ReconcileRequest {
  readonly state: DesiredState;
  /** The commit of main, or null for unmerged files, which never end a rollout of main. */
  readonly commit: string | null;
  readonly actor: string;
  /** The recorder that this run opened while it held the fleet lock. */
  readonly recorder: RunRecorder;
  readonly visits: Visits;
  /** Reads the versions that waiting nodes have. Without it, those nodes are not repaired. */
  readonly commits?: EarlierCommits;
  /** The time limit of the run in milliseconds, or null for no limit. */
  readonly budgetMs: number | null;
  /**
   * Selects the nodes and units, and whether drift is repaired. The default is the whole fleet, with `drift.heal` from
   * fleet.yaml.
   */
  readonly options?: PlanOptions;
  /** Replaces `planFleet`, for a run whose work is not declared in the repository. */
  readonly planner?: Planner;
  /** Nodes to check before planning, so that the plan knows what changed on them. */
  readonly checkFirst?: readonly string[];
  /** Secret references without a value in this run. Units that use one of them wait. */
  readonly missingSecrets: ReadonlySet<string>;
  /** Whether the run records its commit as reconciled. A merge run does, and a run over selected nodes does not. */
  readonly marksReconciled: boolean;
  /** Set if the command goes on after this run, and releases the fleet lock itself. */
  readonly keepsLock?: true;
  /** A note for the message of the commit that records the start of the run. */
  readonly remark?: string | null;
  /** Returns true once the process has been asked to stop, for example by SIGINT. */
  readonly interrupted?: () => boolean;
  /** Checks that an operator overrode, by unit. They are recorded with the unit's rollout. */
  readonly overrides?: RolloutRun["overrides"];
  readonly reviews?: RolloutRun["reviews"];
  /**
   * Hands the first wave of more than `size` nodes to other jobs, and ends the run there. Without it, this process
   * applies every wave.
   */
  readonly shards?: { readonly size: number; readonly take: (wave: WaveShardSet) => void };
  /**
   * The visits that the jobs of a sharded wave made. When this is set, the run only records their results and starts
   * nothing.
   */
  readonly done?: readonly FinishedVisit[];
}
