import type { FailureCause } from "../model/node/failure-cause.ts";
import type { NodeTarget } from "../model/node/node.ts";
import type { NodeFacts, NodeFence, StepResult } from "../model/node/node-facts.ts";
import type { ChangeRequest } from "../model/node/node-operation.ts";
import type { OutcomeCode } from "../model/node/node-outcome.ts";
import type { NodeQueries } from "../model/node/node-query.ts";
import type { ConfirmedVisit, RollbackOutcome } from "../model/node/rollback-state.ts";

/** A failure to communicate with a node: an outcome code and a one-line message with the next step. */
export interface NodeFailure {
  readonly kind: "failure";
  readonly outcome: OutcomeCode;
  readonly message: string;
  readonly cause?: FailureCause;
  /** True if the node was still responding when its time limit expired. */
  readonly isLate?: boolean;
}

export type Observation = { readonly kind: "observed"; readonly facts: NodeFacts } | NodeFailure;

export type ChangeResult =
  /** The steps ran and each has a result. `facts` were read afterwards. */
  | {
      readonly kind: "changed";
      readonly steps: readonly StepResult[];
      /** The result of the rollback, or null if there was none. */
      readonly undo: RollbackOutcome | null;
      readonly facts: NodeFacts;
    }
  /**
   * Nothing was done, because another run touched the node after the steps were planned. The caller must plan again
   * from `facts`.
   */
  | { readonly kind: "stale"; readonly by: NodeFence | null; readonly facts: NodeFacts }
  | NodeFailure;

export type HostAddress = Pick<NodeTarget, "name" | "address" | "port">;

/** Sends queries and operations to nodes. Each call is one round trip, and connections stay open until `close`. */
export interface Transport {
  /** Reads facts from a node. With `waitCondition`, it polls until the node has rebooted or responds. */
  observe(target: NodeTarget, queries: NodeQueries, waitCondition?: WaitCondition): Promise<Observation>;
  /** Runs steps on a node. `onStep` is called as steps begin, may miss some, and is never called after the result. */
  change(target: NodeTarget, request: ChangeRequest, onStep: (index: number) => void): Promise<ChangeResult>;
  /** Confirms a change so that the node keeps it. `late` means that the node had already rolled back automatically. */
  confirm(target: NodeTarget, visit: ConfirmedVisit): Promise<ConfirmChangeResult>;
  /**
   * Returns true if both nodes share a known host key. Other identifiers are not trusted, because they can be copied.
   */
  isSameHost(one: HostAddress, other: HostAddress): boolean;
  close(): Promise<void>;
}

export type WaitCondition =
  /** Waits up to ten minutes for the node to report a boot ID other than `bootId`. */
  | { readonly until: "booted"; readonly bootId: string }
  /** Both wait until no rollback is due on the node. `idle` also waits for the steps of any run, and stops none. */
  | { readonly until: "answered" | "idle"; readonly withinMs: number };

export type ConfirmChangeResult = { readonly kind: "confirmed" } | { readonly kind: "late" } | NodeFailure;
