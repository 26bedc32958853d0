import type { NodeTarget } from "../model/node/node.ts";
import type { NodeFacts, NodeFence, StepResult } from "../model/node/node-facts.ts";
import type { ChangeRequest } from "../model/node/node-operation.ts";
import type { OutcomeCode } from "../model/node/node-outcome.ts";
import type { NodeQueries } from "../model/node/node-query.ts";
import type { ConfirmedVisit, Undone } from "../model/node/undone.ts";

/** Why a node did not answer: an outcome code and one line that says what to do next. */
export interface NodeFailure {
  readonly kind: "failure";
  readonly outcome: OutcomeCode;
  readonly message: string;
  /** It was still answering when its time was over. */
  readonly isLate?: boolean;
}

export type Observation = { readonly kind: "observed"; readonly facts: NodeFacts } | NodeFailure;

export type ChangeResult =
  /** All steps have an outcome; `facts` were read after them. */
  | {
      readonly kind: "changed";
      readonly steps: readonly StepResult[];
      /** null: nothing was taken back. */
      readonly undo: Undone | null;
      readonly facts: NodeFacts;
    }
  /** Nothing was done: the node had changed hands since the steps were decided. Decide again from `facts`. */
  | { readonly kind: "stale"; readonly by: NodeFence | null; readonly facts: NodeFacts }
  | NodeFailure;

export type HostPlace = Pick<NodeTarget, "name" | "address" | "port">;

/**
 * Reaches nodes. It takes questions and effects as values; one connection per node is kept until `close`, and each call
 * is one round trip (DESIGN §7).
 */
export interface Transport {
  /** `patience`: it is asked again and again. */
  observe(target: NodeTarget, queries: NodeQueries, patience?: Patience): Promise<Observation>;
  /** `onStep` is called as steps begin; it may miss some when the link is slow, and is never called after the result. */
  change(target: NodeTarget, request: ChangeRequest, onStep: (index: number) => void): Promise<ChangeResult>;
  /** What this run did for these units stays. `late`: the node had gone back by itself. */
  confirm(target: NodeTarget, visit: ConfirmedVisit): Promise<Confirmation>;
  /** One host key is known for both: they may be one machine. Whatever else a machine says of itself it could have copied. */
  isSameHost(one: HostPlace, other: HostPlace): boolean;
  close(): Promise<void>;
}

export type Patience =
  /** Until it has booted since, for ten minutes at most. */
  { readonly until: "booted"; readonly bootId: string } | { readonly until: "answered"; readonly withinMs: number };

export type Confirmation = { readonly kind: "confirmed" } | { readonly kind: "late" } | NodeFailure;
