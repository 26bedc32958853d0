import type { Advice } from "../../../model/next-step.ts";
import type { FailureCause } from "../../../model/node/failure-cause.ts";
import type { OutcomeCode } from "../../../model/node/node-outcome.ts";
import type { ActionName } from "../../../model/operator-action.ts";

/** The plan or the result of an operator's action. */
export interface ActionSummary {
  readonly action: ActionName;
  /** Null for an action on nodes. */
  readonly role: string | null;
  readonly rollout: string;
  readonly isDryRun: boolean;
  /** The unfinished request that this one continues, or null if it is new. */
  readonly continues: { readonly by: string; readonly at: string } | null;
  /** The waves that a run would form. Only a dry run has them. */
  readonly waves: readonly (readonly string[])[];
  readonly nodes: readonly ActionNodeSummary[];
  readonly leftOut: readonly { readonly node: string; readonly reason: string }[];
  /** What keeps the remaining nodes waiting, or an empty string. */
  readonly detail: string;
  /** The nodes whose failures `detail` quotes. */
  readonly quotedNodes?: readonly string[] | undefined;
  /** The command that removes that obstacle, if there is one. */
  readonly advice: Advice;
  /** The node whose recovery `max_unavailable` waits for, or null. */
  readonly awaitedNode: string | null;
  /** A failed node that differs from its roles, which may be the cause. */
  readonly driftedNode: string | null;
}

export interface ActionNodeSummary {
  readonly node: string;
  readonly state: "done" | "done-earlier" | "failed" | "unreachable" | "not-started";
  readonly outcome: OutcomeCode | null;
  readonly message: string;
  readonly cause: FailureCause | null;
  /** The units and stacks that the action touches on the node. */
  readonly services: readonly string[];
  /** The same, with each service of a stack that is stopped in place of the stack. */
  readonly stops: readonly string[];
  /** The roles for which the node is taken out of service meanwhile. */
  readonly drains: readonly string[];
  /** Whether the node is out of service now. */
  readonly isDrained: boolean;
}

export function isNodeDone({ state }: ActionNodeSummary): boolean {
  return state === "done" || state === "done-earlier";
}
