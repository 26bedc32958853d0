import { type CheckResult, checkNodes } from "../engine/run/check.ts";
import { type NodeOutcome, OUTCOMES } from "../model/node/node-outcome.ts";
import { downStatus } from "../plan/status/down-verdict.ts";
import { type ExcludedFinding, withoutExcludedFindings } from "../plan/status/excluded-findings.ts";
import { withKnownApplied } from "./known-applied.ts";
import type { Ports } from "./ports.ts";
import type { SelectedFleet } from "./selected-fleet.ts";
import type { Selection } from "./selectors.ts";

/**
 * Checks the nodes for `check`. Declined, claimed, ignored and observe-only differences are not
 * drift. An unreachable node that is marked down is skipped unless it was named.
 */
export async function checkSelectedNodes(
  fleet: SelectedFleet,
  { store }: Pick<Ports, "store">,
  { nodes: named, diff, preview }: Pick<Selection, "nodes"> & { readonly diff: boolean; readonly preview?: boolean },
): Promise<CheckResult & { readonly aside: readonly ExcludedFinding[] }> {
  const { state, works, run } = await withKnownApplied(fleet, store(fleet.state.fleet.observedBranch));
  const result = withoutExcludedFindings(await checkNodes(works, run, { diff, preview }), state, run.clock.now());
  const outcomes = result.outcomes.map((outcome): NodeOutcome => {
    const node = works.find((work) => work.node.name === outcome.node)?.node;
    if (node === undefined || node.down === null || OUTCOMES[outcome.outcome].observed) return outcome;
    const isNamed = [node.name, ...node.aliases].some((name) => named.includes(name));
    if (isNamed || downStatus(node.down, undefined, run.clock.now()).standing !== "down") return outcome;
    return { node: node.name, outcome: "skipped", message: `marked down: "${node.down.reason}"` };
  });
  return { ...result, outcomes };
}
