import type { MachineUsage } from "../../../model/node/machine-usage.ts";
import type { OutcomeCode } from "../../../model/node/node-outcome.ts";
import type { ServiceRow } from "./service-rows.ts";

/** What runs on a node right now, or why that is unknown. */
export type RunningNode = AnsweringNode | UnreadNode;

export interface AnsweringNode {
  readonly node: string;
  readonly outcome: "read";
  readonly usage: MachineUsage;
  /** Whether a run is changing the node, so that a service may be down only for a moment. */
  readonly isBusy: boolean;
  readonly services: readonly ServiceRow[];
  /** The version that the service of each profile had at the last run or audit. */
  readonly versions?: Readonly<Record<string, string>> | undefined;
}

export interface UnreadNode {
  readonly node: string;
  readonly outcome: OutcomeCode;
  readonly message: string;
  /** When it last answered a run or an audit, if that is known. */
  readonly answeredAt?: string | null | undefined;
}
