import type { DesiredState, Node } from "../desired/desired-state.ts";
import type { Hours } from "../kit/hours.ts";
import type { OnRelease } from "../model/node/owned-resource.ts";
import type { RolloutTarget, StrategyName } from "../model/observed/rollout-event.ts";
import type { KindName, UnitId } from "../model/unit.ts";
import type { FileWrite } from "../ports/desired-editor.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Declared } from "../resources/contract.ts";
import type { WavePolicy } from "../strategies/contract.ts";

/** One kind of unit (DESIGN §1). Nothing outside of its own file and of how its files are read knows it. */
export interface UnitKind {
  readonly name: KindName;
  /** What leaves desired state is released on its nodes; false: it happened there, and stays done. */
  readonly releases: boolean;
  /** Name of the unit on which all others of the kind rest; null: there is none. */
  readonly base: string | null;
  /** Every unit that is declared, in the order of a run, with the nodes that should have it. */
  units(state: DesiredState): readonly Unit[];
  /** The same as they are declared, whoever has them. */
  declarations(state: DesiredState): readonly Declaration[];
  /** What they ask of one node, in apply order. */
  assignments(node: Node, state: DesiredState): readonly Assignment[];
  /** How the repository is taken back to an earlier state of one; null: it happens once, and has none. */
  readonly earlier: EarlierState | null;
}

/** One unit by its name, in the files of a fleet repository. */
export interface EarlierState {
  /** Those that declare it, or did. */
  files(name: string, files: DesiredFiles): readonly string[];
  /** Unit digest; null: it is not declared, or not validly. */
  digest(name: string, files: DesiredFiles): string | null;
  /** The same without its version number, so that a revert has the digest of what it restored. */
  content(name: string, files: DesiredFiles): string | null;
  /** Names of nodes that declare it. */
  nodes(name: string, files: DesiredFiles): readonly string[];
  /** Where `then` does not have it, no node has it any more. */
  restored(name: string, then: DesiredFiles, now: DesiredFiles): Restored;
}

export type Restored =
  /** `alsoDue`: commands for what is a person's to say. */
  | { readonly kind: "writes"; readonly writes: readonly FileWrite[]; readonly alsoDue: readonly string[] }
  | { readonly kind: "by-hand"; readonly path: string; readonly why: string };

/** All that the loop on a node (observe, compare, act, observe again) knows of a unit. */
export interface Conduct {
  /** As drift items and the node's own record name it: `ownerOf` its id. */
  readonly name: string;
  /** `observe`: it is compared, and never acted on. */
  readonly mode: "enforce" | "observe";
  /** Names of what must be in place before. */
  readonly requires: readonly string[];
  /** What becomes of it on a node that does not have it any more. */
  readonly onRelease: OnRelease;
  /** It has nothing to do with others that say so too: on a node their steps go side by side. */
  readonly independent?: true;
  readonly resources: readonly Declared[];
}

export interface Declaration extends Conduct {
  readonly version: number | null;
  /** Unit digest: names the rollout. */
  readonly digest: string;
}

/** What a unit asks of one node. */
export interface Assignment extends Conduct {
  readonly unit: UnitId;
  readonly unitDigest: string;
  /** Of all that it asks of this node (DESIGN §3.2). */
  readonly digest: string;
  /** How long a service must run before it is read. */
  readonly healthWaitMs: number;
  /** Equal for nodes whose results differ only by their names and addresses. Absent: `digest` is. */
  readonly anonymousDigest?: string;
  /** RFC 3339: when it was registered; null: it is kept, not done once. */
  readonly registeredAt: string | null;
  /** No run may carry it out, so that none of its text runs there, not even what reads. */
  readonly isRefused: boolean;
}

/**
 * One unit of change as planner, status, board and rollouts know it, whatever its kind (DESIGN §1). What is particular to a
 * kind is in how it is made from desired state (`role.ts`).
 */
export interface Unit {
  /** `role:edge`. */
  readonly id: string;
  readonly kind: KindName;
  /** One line for people: a role's description, a parcel's title. */
  readonly title: string;
  /** Of a role; null for others. */
  readonly version: number | null;
  /** Unit digest: names the rollout. */
  readonly digest: string;
  /**
   * Digest of all that it asks of its nodes, name and address left out. A node that proved this spec is a canary for the others:
   * a changed description needs none, a changed value of a hundred nodes does.
   */
  readonly spec: string;
  /** References of the secrets that it names, sorted: `env:API_TOKEN`. */
  readonly secrets: readonly string[];
  /** False: it is only observed (`mode: observe`): never acted on, never counted. */
  readonly enforced: boolean;
  readonly risk: "risky" | "safe";
  readonly strategy: StrategyName;
  readonly policy: WavePolicy;
  readonly pace: Pace;
  /** It has nothing to do with others that say so too: new ones of them go to a node in one visit. */
  readonly independent?: true;
  /** Only a machine's word counts where it is provable (parcels); roles always are. */
  readonly provable: boolean;
  /** False: it happens once. Where a machine proved it, no run applies it there again by itself (DESIGN §3.3). */
  readonly repeats: boolean;
  /** Some node must be seen without it before it: else what was there before would pass for proof. */
  readonly mustFailFirst: boolean;
  /** Why no run carries it out, so that only an operator can; null: runs do. */
  readonly byHand: string | null;
  /** Why no run may carry it out, and what to do; null: runs may. */
  readonly refusal: { readonly detail: string; readonly hint: string } | null;
  /** After the merge it waits for `rollout start`. */
  readonly startsByHand: boolean;
  /** What takes it back on a node, as declared; null: its files in git do. */
  readonly rollback: string | null;
  /** For those who decide, beside what the plan finds out: a line each. */
  readonly notes: readonly string[];
  /** What a person does where a node did not get back by itself; null: nobody has said. */
  readonly recovery: string | null;
  /** `rollout rollback` puts back what was there before on every node (DESIGN §3.5). */
  readonly reversible: boolean;
  /** It needs only SSH and a POSIX shell, so it also runs on `os: macos`. */
  readonly portable?: true;
  /** Its rollback was forced, so it replaces files that were edited after the upgrade. */
  readonly overwritesEdits?: boolean;
  /** Others that change the very same: what was applied last is there, whoever is asked for now. Left out: none. */
  readonly kin?: readonly string[];
  /** `rollback`: a run does that by itself where it fails. */
  readonly onFailure: "print" | "rollback";
  /** How long a change that could cut the way in waits for a new connection before the node takes it back. */
  readonly confirmWaitMs: number;
  /** `if-needed`: a node boots anew after the change when its system asks for it. */
  readonly reboot: "never" | "if-needed";
  /** Gates that were bypassed when it was registered. */
  readonly escapes: readonly GateOverride[];
  /** All nodes that should have it, by name, declined and claimed ones too; and those that must let go of it. */
  readonly targets: readonly UnitTarget[];
  /** Units that must be applied on a node before this one. */
  readonly requires: readonly string[];
  /** The group in which it has a place (DESIGN §3.5); left out: none. */
  readonly group?: GroupPlace;
}

/** A component of a group: it begins when those before it are done everywhere, and goes back after those that follow it. */
export interface GroupPlace {
  readonly id: UnitId;
  readonly policy: "partial_ok" | "rollback_all" | "manual";
  /** From 0. */
  readonly index: number;
  /** All components as units, in their order. */
  readonly components: readonly { readonly name: string; readonly version: string; readonly unit: UnitId }[];
}

/** A named bypass of one gate, with its reason: shown wherever the unit is (DESIGN §2). */
export interface GateOverride {
  readonly gate: string;
  readonly reason: string;
  readonly by: string;
  readonly at: string;
}

/** How many nodes of a wave change at one time (DESIGN §3.4). */
export interface Pace {
  readonly parallel: number;
  /** Services may be away meanwhile: of each class a quarter of the unit's targets at a time. */
  readonly interrupts: boolean;
  /** When a scheduled run may begin with further nodes; null: always. */
  readonly hours: Hours | null;
}

export interface UnitTarget extends RolloutTarget {
  readonly class: string;
  readonly os: string;
  /** Targets that were rendered from the same values. A canary proves its own cohort only. */
  readonly cohort?: string;
  /** Why it cannot get the unit yet. */
  readonly blocked?: { readonly detail: string; readonly hint: string };
}
