import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import type { Advice } from "../../../model/next-step.ts";
import { OUTCOMES } from "../../../model/node/node-outcome.ts";
import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { type FailingCheck, listFailingChecks } from "../../../output/nodes/failing-checks.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";

export type RunEnd = Pick<ReconcileResult, "witnesses" | "outcomes">;

/** What is wrong with the service at the end of a run, and is in no row of a merge's status. */
export interface RunFindings {
  readonly failing: readonly FailingCheck[];
  /** The nodes that the run has tried to put back in service, and that are still out. */
  readonly unreturned: readonly { readonly node: string; readonly message: string; readonly advice: Advice }[];
}

const MAX_LINES = 5;

/** `own` are those of the `plans` that have a row. */
export function readRunFindings(
  { witnesses, outcomes }: RunEnd,
  plans: readonly UnitPlan[],
  own: readonly UnitPlan[],
): RunFindings {
  const isShown = (node: string): boolean => own.some(({ drained }) => drained.some((drain) => drain.node === node));
  const drains = plans.flatMap(({ drained }) => drained).filter(({ node }) => !isShown(node));

  const unreturned = [...new Map(drains.map(({ node, advice }) => [node, advice]))].flatMap(([node, advice]) => {
    const failure = outcomes.findLast((outcome) => outcome.node === node && isFailedReturn(outcome));
    return failure === undefined ? [] : { node, message: failure.message, advice };
  });
  return { failing: listFailingChecks(witnesses), unreturned };
}

function isFailedReturn({ outcome, cause }: RunEnd["outcomes"][number]): boolean {
  return !OUTCOMES[outcome].good && (cause?.kind === "witness" || cause?.kind === "drain");
}

/** Returns the part of a headline that names the nodes which stay out of service, or null if there are none. */
export function describeUnreturned(findings: RunFindings | undefined): string | null {
  const nodes = findings?.unreturned.map(({ node }) => node) ?? [];
  return nodes.length === 0 ? null : `${markdownCode(formatNodeNames(nodes))} did not return to service`;
}

export function runFindingLines(findings: RunFindings | undefined): readonly string[] {
  const { failing = [], unreturned = [] } = findings ?? {};
  const lines = [
    ...unreturned.map(({ node, message, advice }) => {
      const next = advice.length === 0 ? "" : ` **next:** ${markdownAdvice(advice)}`;
      return `- **Out of service:** ${markdownCode(node)}: ${markdownText(truncateText(message, 400))}.${next}`;
    }),
    ...failing.map(
      ({ unit, check, nodes }) =>
        `- **Failing now:** ${markdownCode(truncateText(check, 200))} of ${markdownCode(unit)} on ${markdownCode(formatNodeNames(nodes))}`,
    ),
  ];
  return lines.length > MAX_LINES ? [...lines.slice(0, MAX_LINES), `- and ${lines.length - MAX_LINES} more`] : lines;
}
