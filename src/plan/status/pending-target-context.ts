import type { Node } from "../../desired/desired-state.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";
import type { LogDamage } from "../../observed/damage.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import type { HeldRollout } from "../rollout/holder.ts";
import type { Rollout } from "../rollout/rollout.ts";
import type { BoardCell } from "./cell.ts";
import type { DownStatus } from "./down-verdict.ts";
import type { OpenVisits } from "./open-visits.ts";
import type { ProofStatus } from "./proof-status.ts";

export type PendingCause = Omit<Extract<BoardCell, { state: "pending" }>, "node" | "unit" | "state">;

/** Everything known about a pending target, used to explain why it is pending. */
export interface PendingTargetContext {
  readonly unit: Unit;
  readonly target: UnitTarget;
  readonly node: Node;
  readonly proof: Exclude<ProofStatus, { kind: "valid" }>;
  readonly heartbeat: Heartbeat | undefined;
  /** The node to investigate if this one is unreachable: the node itself or a jump host. */
  readonly unreachableVia: string;
  readonly down: DownStatus;
  /** The rollout of the unit's current version, or null if there is none. */
  readonly rollout: Rollout | null;
  readonly open: OpenVisits;
  /** The rollout, of any version, that an operator paused or canceled. Null if there is none. */
  readonly held: HeldRollout | null;
  /** The damage to the unit's rollout log, or null if the log is readable. */
  readonly damage: LogDamage | null;
  /** The unit's secrets that the last run lacked. */
  readonly missing: readonly string[];
  /** Whether the node's state file is unreadable. */
  readonly illegible: boolean;
  /** The drift found by the last check, or null if the node has not been compared with the current version. */
  readonly compared: readonly RecordedItem[] | null;
  readonly now: Date;
  /** For each affected node, the upgrade whose rollback failed there. */
  readonly brokenBy: ReadonlyMap<string, string>;
  /** Whether a later change undid this unit on some node, so that one of the two must be withdrawn. */
  readonly contested: boolean;
  /** The value of `rollout.heartbeat_stale`, in milliseconds. */
  readonly staleMs: number;
  /** Whether runs repair drift automatically (`drift.heal`). */
  readonly heal: boolean;
  /** The current generation, used in suggested commands. */
  readonly generation: number;
}
