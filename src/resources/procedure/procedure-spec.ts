import type { Payload, StepText } from "../../model/node/step.ts";
import type { BuiltinCheck } from "./verify.ts";

/** The commands of a parcel for one node. `apply` runs if `verify` fails, and `verify` then confirms the change. */
export interface ProcedureSpec {
  readonly type: "procedure";
  readonly id: string;
  readonly confirm: boolean;
  readonly parcel: string;
  readonly node: string;
  readonly shell: StepText["shell"];
  readonly run_as: string | null;
  /** Set if a failed line fails `apply` and `rollback`. */
  readonly is_strict?: true;
  readonly apply: string;
  /** The verification, or null if it could never fail. In that case `apply` runs once, unverified. */
  readonly verify: string | BuiltinCheck | null;
  readonly rollback: string | null;
  readonly backup: readonly string[];
  readonly payload: Payload | null;
  /** When the round of a recurring parcel began, in seconds since 1970. */
  readonly round_start?: number;
  /** Set for the visit of `rollback parcel:ID`. */
  readonly back?: {
    /** Whether observed state says that `apply` has changed this machine, whose own record may have expired. */
    readonly hasChanged: boolean;
    readonly overwritesEdits: boolean;
  };
}
