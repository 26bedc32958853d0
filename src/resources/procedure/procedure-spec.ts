import type { Payload, StepText } from "../../model/node/step.ts";
import type { VerifyReader } from "./verify.ts";

/** What a parcel does on one node (DESIGN §3.3): apply runs where verify fails, and verify says whether it worked. */
export interface ProcedureSpec {
  readonly type: "procedure";
  readonly id: string;
  readonly confirm: boolean;
  readonly parcel: string;
  readonly node: string;
  readonly shell: StepText["shell"];
  readonly run_as: string | null;
  readonly apply: string;
  /** null: it would prove nothing, so it is not run, and apply runs once. */
  readonly verify: string | VerifyReader | null;
  readonly rollback: string | null;
  readonly backup: readonly string[];
  readonly payload: Payload | null;
}
