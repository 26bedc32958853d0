import type { Node } from "../../desired/desired-state.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";
import type { LogDamage } from "../../observed/damage.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import type { Holder } from "../rollout/holder.ts";
import type { Rollout } from "../rollout/rollout.ts";
import type { Cell } from "./cell.ts";
import type { DownStatus } from "./down-verdict.ts";
import type { OpenVisits } from "./open-visits.ts";
import type { ProofStatus } from "./proof-status.ts";

export type PendingCause = Pick<Extract<Cell, { state: "pending" }>, "reason" | "since" | "detail" | "hint">;

/** All that is known of a target that is behind. */
export interface Behind {
  readonly unit: Unit;
  readonly target: UnitTarget;
  readonly node: Node;
  readonly proof: Exclude<ProofStatus, { kind: "valid" }>;
  readonly heartbeat: Heartbeat | undefined;
  /** Whom to look at when it is silent: itself, or a jump host. */
  readonly silentBy: string;
  readonly down: DownStatus;
  /** Of the unit's digest; null: there was none. */
  readonly rollout: Rollout | null;
  readonly open: OpenVisits;
  /** In which an operator holds the unit, of whichever digest. */
  readonly held: Holder | null;
  /** Of that rollout's log; null: it can be read. */
  readonly damage: LogDamage | null;
  /** Secrets that the last run did not have. */
  readonly missing: readonly string[];
  /** What the node proved cannot be read. */
  readonly illegible: boolean;
  /** What differed when it was last read; null: it was not read since it is asked for as it is. */
  readonly compared: readonly RecordedItem[] | null;
  readonly now: Date;
  /** By node: the upgrade that could not be taken back there. */
  readonly brokenBy: ReadonlyMap<string, string>;
  /** A later change undid it somewhere, and one of the two is to be withdrawn. */
  readonly contested: boolean;
  /** `rollout.heartbeat_stale`, in milliseconds. */
  readonly staleMs: number;
  /** `drift.heal`: a lost proof is due by itself. */
  readonly heal: boolean;
  /** That is current, for the commands in hints. */
  readonly generation: number;
}
