import type { DesiredState } from "../../desired/desired-state.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import type { Recheck } from "../../ports/recheck.ts";

/** What an audit is about beside its nodes. */
export interface AuditScope {
  readonly state: DesiredState;
  /** null: there is no record to read or to write. */
  readonly store: ObservedStore | null;
  /**
   * Whether the desired state is main's, unchanged: else nothing is published and no probe of a verdict is sent; and why. `pages`: made from
   * the record and kept beside it, by path.
   */
  readonly main:
    | { readonly is: true; readonly recheck: Recheck; pages(observedState: ObservedState): ReadonlyMap<string, string> }
    | { readonly is: false; readonly why: string };
}

/** Whether others will learn of it. Codes are stable. */
export type Recorded =
  | { readonly ok: true }
  /** Nothing is recorded from here at all, and that is in order. */
  | { readonly ok: null; readonly why: string }
  | { readonly ok: false; readonly code: string; readonly message: string; readonly hint: string };
