import type { DesiredState } from "../../desired/desired-state.ts";
import { listCrossingDrains } from "../waves/drain-hosts.ts";
import type { TrustFact } from "./trust-facts.ts";

/** Returns the drain commands that a change of an earlier stage runs on nodes whose own changes need an approval. */
export function drainFacts(state: DesiredState): readonly TrustFact[] {
  const { stages } = state.fleet;
  return listCrossingDrains(state)
    .filter(({ nodeStage, hostStage }) =>
      stages.slice(nodeStage + 1, hostStage + 1).some(({ needsApproval }) => needsApproval),
    )
    .flatMap(({ role: { name, drain }, host }) =>
      (["out", "in"] as const).map((key) => ({
        code: "drain",
        node: host,
        subject: `drain.${key} (${name})`,
        value: drain?.[key].trim() ?? "",
      })),
    );
}
