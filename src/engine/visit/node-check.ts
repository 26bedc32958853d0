import type { DriftReport } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { NewReport } from "../../observed/merge-report.ts";

/** What a node answered when it was only read. */
export interface NodeCheck {
  readonly node: string;
  readonly machineId: string | null;
  /** Why nothing may be done to it; null: it answered and is the machine that it should be. */
  readonly outcome: NodeOutcome | null;
  readonly newReport: NewReport | null;
  readonly drift: DriftReport | null;
}

/** Of a node that was never asked. */
export function unobservedCheck(node: string): NodeCheck & { readonly outcome: NodeOutcome } {
  const outcome = { node, outcome: "unreachable", message: "not observed" } as const;
  return { node, machineId: null, outcome, newReport: null, drift: null };
}
