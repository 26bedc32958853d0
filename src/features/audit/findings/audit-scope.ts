import type { DesiredState } from "../../../desired/desired-state.ts";
import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import type { Recheck } from "../../../ports/recheck.ts";
import type { SecretValues } from "../../../resources/contract.ts";

/** The inputs of an audit other than its nodes. */
export interface AuditScope {
  readonly state: DesiredState;
  readonly secrets: SecretValues;
  readonly commits: EarlierCommits;
  /** The store of observed state, or null if there is none to read or write. */
  readonly store: ObservedStore | null;
  /**
   * Whether the desired state equals the main branch. If not, the audit publishes nothing, runs no probes of down
   * nodes, and reports `why`. `pages` renders the files that are stored with observed state, keyed by path.
   */
  readonly main:
    | {
        readonly is: true;
        readonly recheck: Recheck;
        pages(state: DesiredState, observedState: ObservedState): ReadonlyMap<string, string>;
      }
    | { readonly is: false; readonly why: string };
}

/** Whether the audit's results were saved to observed state. The error codes are stable. */
export type AuditSaveResult =
  | { readonly ok: true }
  /** Saving was skipped on purpose, which is not an error. */
  | { readonly ok: null; readonly why: string }
  | { readonly ok: false; readonly code: string; readonly message: string; readonly hint: string };
