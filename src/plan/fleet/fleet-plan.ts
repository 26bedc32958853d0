import type { SkipReason, StrategyName, WaveReasons } from "../../model/observed/rollout-event.ts";
import type { Kin } from "../../strategies/contract.ts";
import type { GateOverride, Unit } from "../../units/contract.ts";
import type { Holder } from "../rollout/holder.ts";
import type { Rollout, RolloutState } from "../rollout/rollout.ts";
import type { Cell } from "../status/cell.ts";
import type { OpenVisits } from "../status/open-visits.ts";

/**
 * What a run would do (DESIGN §1): a pure function of desired state, the record and the time, that leaves no meaningful
 * choice to whoever carries it out. `reconcile`, `plan`, `board` and the pull request comment all read this.
 */
export interface FleetPlan {
  readonly generation: number;
  /** In the order in which a run takes them. Of a run that was asked for some units only, these. */
  readonly units: readonly UnitPlan[];
  /** Rollouts that are not over and whose unit nobody is asked for any more: a run ends them. */
  readonly ownerless: readonly OwnerlessRollout[];
}

export interface PlanOptions {
  /** When the run began. Absent: it is about to. */
  readonly startedAt?: Date;
  /** What changed on nodes is repaired: `drift.heal` for a reconcile, always for an apply (DESIGN §3.2). */
  readonly heal: boolean;
  /** An operator asked for this run with `apply`. */
  readonly isExplicit?: true;
  /** Only these nodes may be visited, and only when their turn has come; left out: all. */
  readonly nodes?: ReadonlySet<string>;
  /** Only these units; left out: all. */
  readonly units?: ReadonlySet<string>;
  /** `visitKey` of what this run has visited already: the next run does it again. */
  readonly visited?: ReadonlySet<string>;
  /** `visitKey` of parcel targets that were finished when the run began. Its plan did not show them, so they wait for the next run. */
  readonly finished?: ReadonlySet<string>;
  /** This is the first run of its generation, although observed state may already name that as reconciled. */
  readonly isFirstRun?: boolean;
  /** Secrets that this run does not have; left out: as the last run recorded it. */
  readonly missingSecrets?: ReadonlySet<string>;
  /** Without waves and gates: an operator applies what was never merged. */
  readonly atOnce?: boolean;
  /** Further nodes wait for `rollout.hours`, as a scheduled run does it. */
  readonly keepsHours?: boolean;
  /** How things stand, not what a run tries next: who did not answer the last time is taken to stay silent. */
  readonly silentStay?: boolean;
  /** Nodes that never answered, and that the run reads before it plans. */
  readonly readFirst?: ReadonlySet<string>;
}

export interface OwnerlessRollout {
  readonly id: string;
  readonly unit: string;
  readonly digest: string;
}

export interface UnitPlan {
  /** Empty in a fleet without stages, and when nothing is due. */
  readonly stages: readonly UnitStage[];
  readonly unit: Unit;
  /** One of each target, by node name. */
  readonly cells: readonly Cell[];
  /** The rollout of this digest so far; null: there was none. */
  readonly rollout: Rollout | null;
  /** Nodes that this change may have cut off. */
  readonly open: OpenVisits;
  /** The rollout, of whichever version, in which an operator holds the unit; null: nobody does. */
  readonly held: Holder | null;
  readonly next: UnitNext;
  /** Nodes that have what they are to have, of this very spec. */
  readonly proved: readonly Kin[];
  /** Units that required it on nodes that it is to leave, and leave these before it. */
  readonly after: ReadonlySet<string>;
  /** Nodes that a run reads before it goes by this plan. */
  readonly unread: readonly string[];
  /** Nodes that applied this version, but whose last observation does not tell whether they still match it. */
  readonly uncompared: readonly string[];
  /** Of a run that was asked for some nodes only; null: all that `next` says, wave by wave. */
  readonly asked: AskedNodes | null;
  /** Rollouts of other digests that this one takes the place of. */
  readonly supersedes: readonly { readonly id: string; readonly state: RolloutState }[];
}

/** Of its registration and of its rollout so far: shown wherever the unit is. */
export function overridesOf({ unit, rollout }: Pick<UnitPlan, "unit" | "rollout">): GateOverride[] {
  return [...unit.escapes, ...(rollout?.escapes ?? [])].map(({ gate, reason, by, at }) => ({ gate, reason, by, at }));
}

/** What the next run does about a unit. */
export type UnitNext =
  /** Every target is applied, or none is asked for. */
  | { readonly kind: "nothing" }
  /** It is only observed. */
  | { readonly kind: "observe" }
  /** A run carries out the first of these waves, then plans anew. */
  | {
      readonly kind: "start";
      readonly round: number;
      readonly strategy: StrategyName;
      readonly waves: readonly (readonly string[])[];
      readonly reasons: WaveReasons;
      readonly targets: Rollout["targets"];
      readonly leftOut: readonly { readonly node: string; readonly reason: SkipReason; readonly detail: string }[];
      /** `first`: this digest is new · `changed`: its nodes render it otherwise now. */
      readonly because: "first" | "changed" | "joined" | "heal" | "leaving";
    }
  /** A scheduled run begins with these nodes when `rollout.hours` open. */
  | { readonly kind: "out-of-hours"; readonly opens: string; readonly nodes: readonly string[] }
  /** It waits for an operator, or for a fix. */
  | { readonly kind: "stopped"; readonly state: RolloutState; readonly detail: string; readonly hint: string }
  /** Some target is behind and no node can be visited: all are declined or down. Never green. */
  | { readonly kind: "no-node"; readonly detail: string }
  /** Another unit must come first, or the last run did not have a secret. */
  | {
      readonly kind: "waiting";
      readonly on: readonly string[];
      readonly nodes: readonly string[];
      readonly stage?: UnitStage;
    };

/**
 * What a run that was asked for some nodes only (`apply NODE…`) may attempt now. The waves stay those of all candidates, and
 * what is left of them is for the next run.
 */
export interface AskedNodes {
  /** By name: those of the first wave that is not through. Empty: `next` is `nothing`, or whatever keeps the unit back. */
  readonly attempt: readonly string[];
  /** Their turn has not come (exit 2). */
  readonly refused: readonly RefusedNode[];
}

export interface RefusedNode {
  readonly node: string;
  /** Number of its wave, from 1; null: it is marked down. */
  readonly wave: number | null;
  /** One line: who must come first. */
  readonly why: string;
}

/** Where one stage stands with a unit's change. */
export interface UnitStage {
  readonly name: string;
  /** Its due nodes. */
  readonly nodes: readonly string[];
  readonly state: "skipped" | "open" | "blocked" | "soaking" | "approval";
  /** Completes a sentence that begins with the stage's name. */
  readonly detail: string;
  /** The digest of what its nodes are to get, which a promotion names. */
  readonly version: string;
}
