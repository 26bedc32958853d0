import { OUTCOMES } from "../../model/node/node-outcome.ts";
import { withoutDisprovedWarnings } from "../../strategies/reachability.ts";
import type { Rollout, RolloutNode } from "./rollout.ts";

/** A summary of a rollout's results, wave by wave. */
export interface RolloutSummary {
  readonly unit: string;
  readonly rollout: string;
  readonly round: number;
  readonly waves: readonly (readonly RolloutSummaryNode[])[];
  /** One sentence that explains the choice of the first wave's nodes. */
  readonly canary: string;
  /** Why there was no second canary of another class or OS, or null if there was one or the strategy needs none. */
  readonly second_canary_missing: string | null;
  readonly warnings: readonly string[];
}

export interface RolloutSummaryNode {
  readonly node: string;
  readonly state: RolloutNode["state"];
  /** The outcome of the last attempt, or null if there was none. */
  readonly outcome: RolloutNode["outcome"];
  /** `signal` if an operator skipped the node, or null if it was not skipped. */
  readonly skipped: "signal" | null;
}

/** Returns the warnings from the start of a rollout that still hold. */
export function currentWarnings({ reasons, nodes }: Pick<Rollout, "reasons" | "nodes">): readonly string[] {
  const answered = [...nodes.values()].filter(
    ({ state, outcome }) => state === "succeeded" || (outcome !== null && OUTCOMES[outcome].observed),
  );
  return withoutDisprovedWarnings(
    reasons.warnings,
    answered.map(({ node }) => node),
  );
}

export function summarizeRollout({
  id,
  unit,
  round,
  waves,
  nodes,
  reasons,
  strategy,
  skipped,
}: Rollout): RolloutSummary {
  const { missing, why } = reasons.second_canary;
  const whyMissing = missing && strategy !== "safe" ? why : null;
  return {
    unit,
    rollout: id,
    round,
    waves: waves.map((names) =>
      names.map((node) => {
        const { state = "pending", outcome = null } = nodes.get(node) ?? {};
        return { node, state, outcome, skipped: skipped.has(node) ? "signal" : null };
      }),
    ),
    canary: reasons.canary,
    second_canary_missing: whyMissing,
    warnings: currentWarnings({ reasons, nodes }),
  };
}
