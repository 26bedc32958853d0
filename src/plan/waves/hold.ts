import type { Advice } from "../../model/next-step.ts";
import type { RolloutState } from "../rollout/rollout.ts";
import type { HoldCode } from "./hold-table.ts";

/** The reason why no node of a unit may start. */
export interface Hold {
  readonly kind: HoldCode;
  readonly detail: string;
  /** The command that lifts the hold. */
  readonly advice: Advice;
  /** The state in which the hold shows the rollout. */
  readonly state: RolloutState;
  /** Set if the hold only postpones a start, so that a failure or a closed stage is reported in preference to it. */
  readonly postpones?: true;
  /** When `rollout.hours` or the unit's window next allows a start. */
  readonly opens?: string;
}
