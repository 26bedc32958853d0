import type { DesiredState, Loops, Node } from "../desired/desired-state.ts";
import type { Recurrence } from "../desired/parcels/parcel.ts";
import type { TimeWindow } from "../kit/hours.ts";
import type { Advice } from "../model/next-step.ts";
import type { OnRelease } from "../model/node/owned-resource.ts";
import type { RolloutTarget, StrategyName } from "../model/observed/rollout-event.ts";
import type { ActionName } from "../model/operator-action.ts";
import type { UnitId, UnitKindName } from "../model/unit.ts";
import type { FileWrite } from "../ports/desired-editor.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { BoundResource, DeclaredResource, PlacedResource, ResourceBinding } from "../resources/contract.ts";
import type { UpgradeSpec } from "../resources/upgrade/upgrade-spec.ts";
import type { WavePolicy } from "../strategies/contract.ts";

/**
 * Reads the units whose ids have one prefix (`role`, `parcel` or `agent`) from the desired state. The planner and the
 * engine treat the resulting units differently, by the `kind` of each {@link Unit}.
 */
export interface UnitKind<U extends Unit = Unit> {
  readonly name: UnitKindName;
  /** Whether an undeclared unit is released from its nodes. False for one-time changes, which stay done. */
  readonly releases: boolean;
  /** The name of the unit that all others of this kind depend on, or null if there is none. */
  readonly base: string | null;
  /** Returns every declared unit of this kind with its target nodes, in run order. */
  units(state: DesiredState): readonly U[];
  /** Returns the declarations of these units, independent of any node. */
  declarations(state: DesiredState): readonly Declaration[];
  /** Returns what these units require of one node, in apply order. */
  assignments(node: Node, state: DesiredState): readonly Assignment[];
  /** How to revert a unit of this kind in the repository, or null for one-time changes. */
  readonly earlier: UnitReverter | null;
}

/** Reads and restores one unit, by name, in the files of a fleet repository. `revert` uses it. */
export interface UnitReverter {
  /** Returns the paths that declare the unit or used to declare it. */
  files(name: string, files: DesiredFiles): readonly string[];
  /** Returns the unit's digest, or null if it is undeclared or invalid. */
  digest(name: string, files: DesiredFiles): string | null;
  /** Returns the unit's digest without its version number, so that a revert matches the version it restored. */
  content(name: string, files: DesiredFiles): string | null;
  /** Returns the names of the nodes that declare the unit. */
  nodes(name: string, files: DesiredFiles): readonly string[];
  /**
   * Returns the edits that restore the unit to its state in `then`. If it did not exist there, it is removed from all
   * nodes.
   */
  restored(name: string, then: DesiredFiles, now: DesiredFiles): UnitRestoreResult;
}

export type UnitRestoreResult =
  /** The file edits to make. `alsoDue` lists further commands that an operator must decide on. */
  | { readonly kind: "writes"; readonly writes: readonly FileWrite[]; readonly alsoDue: readonly string[] }
  | { readonly kind: "by-hand"; readonly path: string; readonly why: string };

/** The part of a unit that is needed to compare and apply it on a node. */
export interface ApplicableUnit {
  /** The unit's name in drift items and node state, which is `ownerOf` its id. */
  readonly name: string;
  /** Whether the unit is applied (`enforce`) or only compared (`observe`). */
  readonly mode: "enforce" | "observe";
  /** The names of the units that must be applied first. */
  readonly requires: readonly string[];
  /** What changes the usual rules for its resources once they are no longer declared. */
  readonly onRelease: OnRelease | undefined;
  readonly loops?: Loops | undefined;
  /** Set if the unit's steps may be interleaved with those of other independent units on a node. */
  readonly independent?: true;
  /** Set if this is the earlier version that a node keeps while the newest one waits. */
  readonly isPinned?: true;
  /** The resources of the version from which a rollback returns to this one. */
  readonly returnsFrom?: readonly DeclaredResource[];
  /** The paths that a rolled-back version has left, which no `purge` removes while the node has this version. */
  readonly keptPaths?: readonly string[];
  /** What this version declared with the nodes of its own commit, and lacks with later ones. It is not removed. */
  readonly spared?: readonly DeclaredResource[];
  readonly resources: readonly DeclaredResource[];
}

export interface Declaration extends ApplicableUnit {
  readonly version: number | null;
  /** The unit's digest, which identifies its rollout. */
  readonly digest: string;
}

/** A unit as it applies to one node. */
export interface Assignment extends ApplicableUnit {
  readonly unit: UnitId;
  readonly unitDigest: string;
  readonly resources: readonly PlacedResource[];
  /** The digest of everything that the unit requires of this node. */
  readonly digest: string;
  /** How long a started service must run before it is checked. */
  readonly healthWaitMs: number;
  /** How long a role may take to work again after a change. */
  readonly healthTimeoutMs?: number;
  /** Whether the role or the fleet states that time, so that a crashing service gets all of it. */
  readonly hasOwnTimeout?: boolean;
  /** A digest that is equal for nodes that differ only by name and address. Defaults to `digest`. */
  readonly anonymousDigest?: string;
  /** When the parcel was registered (RFC 3339), or null for roles and agents. */
  readonly registeredAt: string | null;
  /** Set for a round of a recurring parcel, which is never checked again once it is verified. */
  readonly isRound?: true;
  /** Whether the unit must not run, in which case none of its commands runs on the node, not even read-only ones. */
  readonly isRefused: boolean;
  /** The node as an earlier commit describes it. By default it is the current one. */
  readonly node?: ResourceBinding["node"];
}

/** An assignment whose resources have the secret values of one run. */
export interface BoundAssignment extends Assignment {
  readonly resources: readonly BoundResource[];
}

/** Anything that is rolled out. `unit-predicates.ts` names what several kinds share. */
export type Unit = RoleUnit | AgentUnit | ParcelUnit | ActionUnit;

/** A one-time change, which no run repeats automatically on a machine where it was verified. */
export type ParcelUnit = CommandUnit | PatchUnit | UpgradeUnit;

interface CommonUnitFields {
  /** The unit's id, such as `role:edge`. */
  readonly id: string;
  /** A one-line title: a role's description or a parcel's title. */
  readonly title: string;
  /** The version that markers and documents state. It is null except for a declared role. */
  readonly version: number | null;
  /** The unit's digest, which identifies its rollout. */
  readonly digest: string;
  /**
   * The digest of what the unit requires of all its nodes, ignoring their names and addresses. A node verified with
   * this spec counts as a canary, so a changed description needs no new canary but a changed value does.
   */
  readonly spec: string;
  /** The sorted references of the secrets that the unit uses, such as `env:API_TOKEN`. */
  readonly secrets: readonly string[];
  /** False for a unit with `mode: observe`, which is never applied or counted. */
  readonly enforced: boolean;
  readonly risk: "risky" | "safe";
  readonly strategy: StrategyName;
  readonly policy: WavePolicy;
  readonly pace: RolloutPace;
  /** The declared way to roll the unit back on a node, or null if it is reverted in git. */
  readonly rollback: string | null;
  /** One-line notes for reviewers, shown in the plan. */
  readonly notes: readonly string[];
  /** Whether a run rolls back a failed change automatically, or only prints how to. */
  readonly onFailure: "print" | "rollback";
  /**
   * How long a node waits for a confirming connection before it rolls back a change that could lock the controller out.
   */
  readonly confirmWaitMs: number;
  /** With `if-needed`, a node reboots after the change if its OS requests it. */
  readonly reboot: "never" | "if-needed";
  /**
   * All nodes that should have the unit, including those that decline or claim it, and all that must release it. Sorted
   * by name.
   */
  readonly targets: readonly UnitTarget[];
  /** The units that must be applied on a node before this one. */
  readonly requires: readonly string[];
}

export interface RoleUnit extends CommonUnitFields {
  readonly kind: "role";
  /** Set if only each node can tell whether the role is verified. `doubt` says why it probably is not. */
  readonly verifiability?: { readonly doubt: string | null };
  /** If the role may hold or need data, the roles whose repository is asked before its first start. */
  readonly followsBackups?: readonly string[];
  /** Set if this is the earlier version to which `rollback` returns. */
  readonly isReturning?: true;
}

export interface AgentUnit extends CommonUnitFields {
  readonly kind: "agent";
  /** Set if it may be applied in one visit together with other new agents, which the tmux server may not. */
  readonly independent?: true;
}

interface CommonParcelFields extends CommonUnitFields {
  /** Why no run may apply the parcel and what to do about it, or null if runs may. */
  readonly refusal: { readonly detail: string; readonly advice: Advice } | null;
  /** Whether the parcel waits for `rollout start` after it is merged. */
  readonly startsByHand: boolean;
  /** The gates that were bypassed when the parcel was registered. */
  readonly escapes: readonly GateOverride[];
  /** The parcels that this one supersedes. */
  readonly supersedes: readonly string[];
  /** Whether its rollback was forced, so that it replaces files that were edited after the parcel. */
  readonly overwritesEdits?: boolean;
}

/** The fields of a parcel's unit that are known before its kind is considered. */
export type ParcelBase = Omit<CommonParcelFields, "rollback" | "notes" | "onFailure">;

/** Whether `rollback parcel:ID` runs a command parcel's rollback step, and otherwise why not. */
export type Reversal = "runs" | "recurring" | "no-step" | "by-hand";

/** A parcel of shell steps. It needs only SSH and a POSIX shell, so it also runs on `os: macos`. */
export interface CommandUnit extends CommonParcelFields {
  readonly kind: "command";
  /** Whether rollcall can verify the parcel on a node. */
  readonly provable: boolean;
  /**
   * Whether verification must first fail on some node, so that a pre-existing state cannot pass as proof that the
   * change works.
   */
  readonly mustFailFirst: boolean;
  /** What a person has to do on each node, or null if runs apply it. */
  readonly byHand: string | null;
  readonly reversal: Reversal;
  /** Set if the parcel recurs. The unit then stands for the newest round, whose digest and nodes it has. */
  readonly recurrence?: Recurrence;
}

/** A parcel that installs package updates. Restoring what it changed in a role does not undo it. */
export interface PatchUnit extends CommonParcelFields {
  readonly kind: "patch";
  /** Whether later stages install only what the earlier ones have. */
  readonly onlyTested: boolean;
  /** Set if the parcel recurs, as for a {@link CommandUnit}. */
  readonly recurrence?: Recurrence;
}

/** A parcel that upgrades a service. */
export interface UpgradeUnit extends CommonParcelFields {
  readonly kind: "upgrade";
  /** Other upgrades of the same service. Whichever was applied last is the one in effect on a node. */
  readonly kin: readonly string[];
  /** Those of `kin` that were registered before it. */
  readonly earlierUpgrades: readonly string[];
  /** True if it is not the newest, and is a unit only while some node's path leads through it. */
  readonly isStep: boolean;
  /** Instructions for an operator if a node's automatic rollback fails. */
  readonly recovery: string;
  /** How its service is watched after the start. Absent if its profile is unknown. */
  readonly health?: UpgradeSpec["health"];
  /** Its position in an upgrade group, if it belongs to one. */
  readonly group?: UpgradeGroupPosition;
  /** Whether the earlier version may be unable to read its data. */
  readonly isBreaking: boolean;
}

/** An operator's action, such as `restart`, which is rolled out although no file declares it. */
export interface ActionUnit extends CommonUnitFields {
  readonly kind: "action";
  readonly action: ActionName;
  /** The role on which it acts, or null for an action on nodes. */
  readonly role: string | null;
}

/**
 * A unit's position in an upgrade group. It starts after earlier components finish everywhere, and is rolled back after
 * later ones.
 */
export interface UpgradeGroupPosition {
  readonly id: UnitId;
  readonly policy: "partial_ok" | "rollback_all" | "manual";
  /** The zero-based position in `components`. */
  readonly index: number;
  /** All components of the group, in order. */
  readonly components: readonly {
    readonly name: string;
    readonly version: string;
    readonly unit: UnitId;
    readonly isWithdrawn?: true;
  }[];
}

/** An operator's bypass of one gate, with its reason. It is shown wherever the unit is. */
export interface GateOverride {
  readonly gate: string;
  readonly reason: string;
  readonly by: string;
  readonly at: string;
}

/** The limits on how fast a unit is rolled out. */
export interface RolloutPace {
  readonly parallel: number;
  /** Whether the change may interrupt services, in which case only a quarter of each class changes at a time. */
  readonly interrupts: boolean;
  /** The hours in which a scheduled run may start more nodes, or null for any time. */
  readonly hours: TimeWindow | null;
  /** A parcel's maintenance window. It replaces `hours`, and also holds merges and manual runs. */
  readonly window?: TimeWindow;
}

export interface UnitTarget extends RolloutTarget {
  readonly class: string;
  readonly os: string;
  /** Identifies the targets that are rendered from the same values. A canary counts only for its own cohort. */
  readonly cohort?: string;
  /** The upgrades that come first on the node's path. */
  readonly after?: readonly string[];
  /** Set if the node has had this upgrade and is no longer compared with it. */
  readonly isPassed?: true;
  /** Why the node cannot receive the unit yet. */
  readonly blocked?: { readonly detail: string; readonly advice: Advice };
}
