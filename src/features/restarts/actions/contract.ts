import type { Isolation } from "../../../engine/isolation/isolation.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { Hint } from "../../../model/next-step.ts";
import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import type { ActionName } from "../../../model/operator-action.ts";
import type { ActionArguments } from "../../../plan/actions/action-command.ts";
import type { Assignment } from "../../../units/contract.ts";
import type { ActionNodeSummary } from "./action-summary.ts";

/** What is particular to one action. Selection, the lock, holds, waves, the log, the dry run and the result are shared. */
export interface OperatorAction {
  readonly name: ActionName;
  /** If true, nodes are drained for it, and `max_unavailable` applies. */
  readonly interrupts: boolean;
  /** If true, it is refused while a selected node has part of a change, which it would put into effect. */
  readonly needsFinishedChanges: boolean;
  /** Set if a node may be named in the place of its role. */
  readonly takesNodesAlone?: true;
  /** Resolves its own arguments. `roles` are the verified roles of all candidates, or only `role` if there is one. */
  prepare(role: string | null, roles: readonly Assignment[], named: readonly string[]): NodeTask | ActionRefusal;
}

/** What an action does on each node. `roles` are those that must work there afterwards, in their verified versions. */
export interface NodeTask {
  /** The resolved arguments, which are logged. */
  readonly arguments: ActionArguments;
  /** Returns why a node cannot take part, or null if it can. */
  whyUnfit(roles: readonly Assignment[]): string | null;
  /** Returns what it touches on a node, for the dry run and the result. */
  targets(roles: readonly Assignment[]): Pick<ActionNodeSummary, "services" | "stops">;
  /** Returns the ids that it replaces on a node. They are recorded first, so that no step is repeated after a killed run. */
  instancesOf(observed: ObservedNode): Readonly<Record<string, string>>;
  perform(attempt: ActionAttempt, run: RunContext): Promise<ActionOnNode>;
  /** Judges a canary again before the next wave. */
  recheck(observed: ObservedNode, run: RunContext): NodeOutcome;
}

export interface ActionAttempt {
  readonly isolation: Isolation;
  /** The node after the steps of any earlier run have ended. */
  readonly current: ObservedNode;
  readonly digest: string;
  /** Returns whether this key of `instancesOf` still has the id that it had before the first attempt. */
  isDue(key: string): boolean;
}

export interface ActionOnNode {
  readonly outcome: NodeOutcome;
  /** The last observation, or null if the node could not be read again. */
  readonly after: ObservedNode | null;
}

export interface ActionRefusal {
  readonly code: string;
  readonly message: string;
  readonly hint: Hint;
}
