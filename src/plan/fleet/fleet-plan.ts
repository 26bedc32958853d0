import type { Advice } from "../../model/next-step.ts";
import type { SkipReason, StrategyName, WaveReasons } from "../../model/observed/rollout-event.ts";
import type { NodeTraits } from "../../strategies/contract.ts";
import type { GateOverride, Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import type { DeployedVersion, UnverifiedRelease } from "../deployed/deployed-version.ts";
import type { RoleRollback } from "../rollback/role-rollback.ts";
import type { HeldRollout } from "../rollout/holder.ts";
import type { Rollout, RolloutState } from "../rollout/rollout.ts";
import type { PackageList } from "../stages/package-list.ts";
import type { BoardCell } from "../status/cell.ts";
import type { DrainCause } from "../status/drain-cause.ts";
import type { OpenVisits } from "../status/open-visits.ts";
import type { Hold } from "../waves/hold.ts";
import type { HoldCode } from "../waves/hold-table.ts";
import type { Blocker } from "./blocker.ts";

/**
 * What a run would do, computed purely from desired state, observed state and the time. It leaves no decisions to the
 * executor. `reconcile`, `plan`, `board` and the pull request comment all use it.
 */
export interface FleetPlan {
  readonly generation: number;
  /** The plans of the selected units, in run order. */
  readonly units: readonly UnitPlan[];
  /** Unfinished rollouts of units that are no longer declared. A run ends them. */
  readonly ownerless: readonly UndeclaredRollout[];
}

export interface PlanOptions {
  /** When the run began. Absent if it has not started yet. */
  readonly startedAt?: Date;
  /** Whether to repair drift. A reconcile takes this from `drift.heal`, and an apply always sets it. */
  readonly heal: boolean;
  /** Set if an operator requested this run with `apply`. */
  readonly isExplicit?: true;
  /** The nodes that are marked as down, and that an operator has named. The state has them without that mark. */
  readonly namedDown?: ReadonlySet<string>;
  /** Limits the run to these nodes, which must still wait for their wave. Defaults to all nodes. */
  readonly nodes?: ReadonlySet<string>;
  /** Limits the run to these units. Defaults to all units. */
  readonly units?: ReadonlySet<string>;
  /** The `visitKey` of each visit that this run has made. Any repeat is left to the next run. */
  readonly visited?: ReadonlySet<string>;
  /**
   * The `visitKey` of parcel targets that were finished when the run began. Its plan did not show them, so they wait
   * for the next run.
   */
  readonly finished?: ReadonlySet<string>;
  /** The `visitKey` of each earlier upgrade that was on a path when the run began. */
  readonly knownSteps?: ReadonlySet<string> | undefined;
  /** The secrets that this run lacks. Defaults to those that the last run lacked. */
  readonly missingSecrets?: ReadonlySet<string>;
  /** Whether to skip waves and gates, as when an operator applies unmerged changes. */
  readonly atOnce?: boolean;
  /** Whether new nodes must wait for `rollout.hours`, as in a scheduled run. */
  readonly respectsHours?: boolean;
  /** Whether to assume that unreachable nodes stay unreachable. Used to report status rather than to plan a run. */
  readonly assumesStillUnreachable?: boolean;
  /** The holds that count as lifted, so that a plan shows reviewers everything that will run without another review. */
  readonly ignoredHolds?: readonly HoldCode[];
  /**
   * Whether a required role that only observes counts as in place until it has been compared. A run compares it first, so
   * a plan must show what follows.
   */
  readonly trustsUnreadRoles?: true;
  /** Set for `rollback`, whose run applies no version of main. */
  readonly onlyRollsBack?: true;
  /**
   * Set for `restore`. The node gets the releases that it last ran: those that its machine lacks, and these units. It gets a
   * version of main only for a role that has no such release, and nothing of the `later` units.
   */
  readonly restores?: {
    readonly node: string;
    readonly units: ReadonlySet<string>;
    readonly later: ReadonlySet<string>;
    /** The ids of the resources of main for whose data the node has waited, by unit. */
    readonly awaitedData: ReadonlyMap<string, readonly string[]>;
    /** The releases that have failed and stayed on the node, and that it keeps, by unit. */
    readonly unverified: ReadonlyMap<string, UnverifiedRelease>;
  };
  /** The nodes that have never answered and that the run reads before it plans. */
  readonly readFirst?: ReadonlySet<string>;
}

export interface AwaitedUnit {
  readonly unit: string;
  readonly nodes: readonly string[];
  /** Set if a rollback holds it. */
  readonly isRolledBack?: boolean;
}

export interface UndeclaredRollout {
  readonly id: string;
  readonly unit: string;
  readonly digest: string;
}

export interface UnitPlan {
  /** The unit's status in each stage. Empty if the fleet has no stages or nothing is due. */
  readonly stages: readonly UnitStage[];
  /** The index of the stage with which the run takes the next wave. It is later than the wave's own if `after` waits for that. */
  readonly turn?: number;
  /** For a patch with `only_tested`, what its stages installed and skipped. */
  readonly packageLists?: readonly PackageList[];
  readonly unit: Unit;
  /** The unit's state on each target, sorted by node name. */
  readonly cells: readonly BoardCell[];
  /** The rollout of the current version, or null if none has started. */
  readonly rollout: Rollout | null;
  /** The nodes with unfinished visits, which this change may have made unreachable. */
  readonly open: OpenVisits;
  /** The rollout, of any version, that an operator paused or canceled. Null if there is none. */
  readonly held: HeldRollout | null;
  /** The last rollback of a role, with the command that continues it if it is unfinished. */
  readonly rollback?: RoleRollback & { readonly advice: Advice };
  /** The rollback that holds the unit: its own, or that of a role whose resources it has taken over. */
  readonly heldBy?: RoleRollback | undefined;
  readonly next: NextUnitAction;
  /** The nodes of a role that are out of service, each with the reason and the next step. */
  readonly drained: readonly DrainCause[];
  /** The nodes on which this exact spec is verified. */
  readonly proved: readonly NodeTraits[];
  /** The units that required this one on the nodes it is leaving, and so must be removed first. */
  readonly after: ReadonlySet<string>;
  /** The other units that must come first, each with the nodes of this one that wait for it, also in closed stages. */
  readonly awaited?: readonly AwaitedUnit[];
  /** The nodes that a run must read before it acts on this plan. */
  readonly unread: readonly string[];
  /** The nodes that applied this version, but whose last check does not show whether they still match it. */
  readonly uncompared: readonly string[];
  /** Which of the selected nodes may be attempted, or null if the run is not limited to certain nodes. */
  readonly asked: SelectedNodesPlan | null;
  /** What has been released to the targets that lack the newest version. */
  readonly deployed: readonly DeployedVersion[];
  /** Those of them that the run restores or installs. */
  readonly repairs: readonly DeployedVersion[];
  /** Those of them that `apply` would restore. */
  readonly repairsOnRequest: readonly DeployedVersion[];
  /** The nodes on which only resources under `drift.ignore` lack a secret's new value. */
  readonly ignoredRotations?: readonly string[];
  /** Set if a new value of a secret waits on some node for another role that needs it. */
  readonly holdsRotation?: true;
  /** The nodes that a run would attempt if no rotation had to wait. The wait can end at any run, without a review. */
  readonly behindRotation?: readonly string[];
  /** The due nodes of each stage that gets the unit for the first time, if `first_install: together` applies. */
  readonly firstInstalls?: readonly (readonly string[])[];
  /** The nodes whose machine has been replaced since the unit was verified there. */
  readonly replaced?: readonly string[];
  /** For an upgrade, the nodes from whose version no path leads to it. */
  readonly stranded?: readonly string[];
  /** Set for a recurring parcel. */
  readonly nextRound?: NextRound;
  /** The rollouts of other versions that this one replaces. */
  readonly supersedes: readonly { readonly id: string; readonly state: RolloutState }[];
}

/** When the next round of a recurring parcel begins. */
export interface NextRound {
  /** When it is or was due (RFC 3339), or null if it waits for `rollout start` or for the schedule to take effect. */
  readonly at: string | null;
  readonly isDue: boolean;
  /** Whether the current round has nothing left to do on the nodes that can be reached. */
  readonly isAfterFinishedRound: boolean;
  /** Why no round may begin, whatever the current one does, or null if there is no such reason. */
  readonly obstacle: { readonly detail: string; readonly advice: Advice; readonly kind?: HoldCode } | null;
  /** Whether the next run begins it. */
  readonly starts: boolean;
}

/** Returns the gate overrides from a unit's registration and its rollout, which are shown wherever the unit is. */
export function overridesOf({ unit, rollout }: Pick<UnitPlan, "unit" | "rollout">): GateOverride[] {
  const registered = isParcel(unit) ? unit.escapes : [];
  return [...registered, ...(rollout?.escapes ?? [])].map(({ gate, reason, by, at }) => ({ gate, reason, by, at }));
}

/** What the next run will do with a unit. */
export type NextUnitAction =
  /** The unit is applied on every target, or has no targets. */
  | { readonly kind: "nothing" }
  /** The unit is only observed. */
  | { readonly kind: "observe" }
  /** The run applies the first of these waves and then plans again. */
  | {
      readonly kind: "start";
      readonly round: number;
      readonly strategy: StrategyName;
      readonly waves: readonly (readonly string[])[];
      /** Set if all nodes of the first wave must start at the same time, or none of them. */
      readonly together?: true;
      /** The two canaries that start at the same time, whatever the limits on concurrency. */
      readonly concurrent?: readonly string[];
      /** Set if the unit is held, and the waves have only the nodes of a run that ended without their results. */
      readonly finishes?: UnfinishedVisits;
      readonly reasons: WaveReasons;
      readonly targets: Rollout["targets"];
      readonly leftOut: readonly { readonly node: string; readonly reason: SkipReason; readonly detail: string }[];
      /**
       * Why the rollout starts. `first` means that the digest is new, and `changed` that it now renders differently for
       * its nodes.
       */
      readonly because: "first" | "changed" | "joined" | "heal" | "leaving";
    }
  /** A scheduled run will start these nodes once `rollout.hours` or the unit's window allows it. `advice` starts them now. */
  | {
      readonly kind: "out-of-hours";
      readonly opens: string;
      readonly advice: Advice;
      readonly nodes: readonly string[];
    }
  /** The rollout waits for an operator or for a fix. */
  | {
      readonly kind: "stopped";
      readonly state: RolloutState;
      readonly detail: string;
      readonly advice: Advice;
      /** The nodes whose failures `detail` quotes. */
      readonly quotedNodes?: readonly string[];
      /** Set if the cause is a hold, and not the result of a visit. */
      readonly hold?: HoldCode;
      /** Set if no node has failed, and nobody knows how the change has ended on some. */
      readonly isUnknown?: true;
    }
  /** Some targets are pending, but all are declined or down. This never counts as success. */
  | { readonly kind: "no-node"; readonly detail: string }
  /** The unit waits for another unit, or for a secret that the last run lacked. */
  | {
      readonly kind: "waiting";
      readonly on: readonly Blocker[];
      readonly nodes: readonly string[];
      readonly stage?: UnitStage;
    };

/** The visits that a run finishes although their unit is held. */
export interface UnfinishedVisits {
  readonly hold: Hold;
  /** A killed run leaves its whole wave open. These nodes are visited only if they show that the change has begun. */
  readonly onlyIfBegun: readonly string[];
}

export type StartAction = Extract<NextUnitAction, { kind: "start" }>;

/**
 * The nodes that a limited run (`apply NODE…`) may attempt now. Waves are still formed from all candidates, and the
 * rest are left to the next run.
 */
export interface SelectedNodesPlan {
  /** The selected nodes in the first unfinished wave, sorted. Empty if nothing is due or the unit is blocked. */
  readonly attempt: readonly string[];
  /** The selected nodes that may not be changed yet (exit code 2). */
  readonly refused: readonly RefusedNode[];
}

export interface RefusedNode {
  readonly node: string;
  /** The node's wave, starting at 1, or null if the node is marked as down or unreachable. */
  readonly wave: number | null;
  /** A one-line reason, such as the nodes that must go first. */
  readonly why: string;
}

/** The status of a unit's change in one stage. */
export interface UnitStage {
  readonly name: string;
  /** The stage's nodes on which the change is due. */
  readonly nodes: readonly string[];
  readonly state: "skipped" | "open" | "blocked" | "soaking" | "approval";
  /** A description that completes a sentence beginning with the stage's name. */
  readonly detail: string;
  /** The digest of the change for this stage's nodes, which a promotion refers to. */
  readonly version: string;
  /** Set if the stage needs an approval that it does not have yet, either now or after the soak. */
  readonly awaitsApproval?: true;
  /** The secrets of which the stage would get a new value, each with the time at which rollcall learned of it. */
  readonly newSecrets?: readonly { readonly reference: string; readonly at: string }[];
  /** For a blocked stage, the nodes of earlier stages that it waits for. */
  readonly blockers?: readonly StageBlocker[];
  /** For a parcel, which chooses its own strategy, the waves that a closed stage would get if it opened now. */
  readonly likelyWaves?: readonly (readonly string[])[];
}

export interface StageBlocker {
  readonly node: string;
  readonly problem: string | null;
  /** Set if the node needs a command of its own, because no run can solve its problem. */
  readonly advice?: Advice;
}
