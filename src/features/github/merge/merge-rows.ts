import { abbreviateList } from "../../../kit/text.ts";
import { rolloutId } from "../../../model/unit.ts";
import { allowedSignals } from "../../../plan/fleet/allowed-signals.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { unitAdvice } from "../../../plan/fleet/unit-advice.ts";
import { summarizeUnitAfterRun } from "../../../plan/fleet/unit-after.ts";
import { unitStatus } from "../../../plan/fleet/unit-status.ts";
import type { Rollout } from "../../../plan/rollout/rollout.ts";
import { describeSchedule } from "../../../plan/rounds/describe-schedule.ts";
import { roundOf } from "../../../units/unit-predicates.ts";
import type { RolloutIssueView } from "./merge-issues.ts";
import type { MergeRow } from "./merge-summary.ts";

/** Builds a unit's row in the summary of a merge run. */
export function mergeSummaryRow(plan: UnitPlan): MergeRow {
  const { unit, standing, applied, targets, detail: status, advice, escapes } = summarizeUnitAfterRun(plan);
  const waves = plan.rollout === null ? { wave: null, waves: 0, failed: [] } : wavesOf(plan.rollout);
  const { quotedNodes = [], isUnknown } = unitStatus(plan);

  // The row names changed secrets, because they can start a rollout that no commit explains.
  const causes = plan.cells
    .filter((cell) => cell.state === "pending")
    .filter(({ node, reason }) => reason === "secret-changed" && !quotedNodes.includes(node))
    .map((cell) => cell.detail);

  // New values of a role's variables arrive in the same rollout, and are another change.
  const remarks = [...(plan.rollout?.stopped ?? [])].filter(([, { spec }]) => spec === plan.unit.spec);
  const stopped = [...Map.groupBy(remarks, ([, { message }]) => message)].map(
    ([text, own]) => `on ${abbreviateList(own.map(([node]) => node))}, ${text}`,
  );
  const detail = [status, ...new Set(causes), ...stopped].filter(Boolean).join("; ");

  return {
    unit,
    standing,
    applied,
    targets,
    detail,
    advice,
    quotedNodes,
    schedule: describeSchedule(plan),
    steps: unitAdvice(plan).steps,
    escapes,
    packageLists: plan.packageLists,
    ...waves,
    // The detail names the nodes whose result is unknown.
    ...(isUnknown && { isUnknown, failed: [] }),
  };
}

function wavesOf(rollout: Rollout): Pick<MergeRow, "wave" | "waves" | "failed"> {
  const { nodes, wave, waves, failures } = rollout;
  const failed = [...nodes.values()].filter(({ state }) => state === "failed");
  return {
    wave: Math.max(1, wave),
    waves: waves.length,
    failed: failed.map(({ node, outcome, message }) => ({
      node,
      outcome: outcome ?? "failed",
      message,
      cause: failures.get(node)?.cause,
    })),
  };
}

/**
 * Returns the content of a unit's tracking issue, or null if its current version has no rollout. A round has an issue even
 * then, since no pull request shows it.
 */
export function rolloutView(plan: UnitPlan, run: string | null): RolloutIssueView | null {
  const { unit, rollout } = plan;
  const round = roundOf(unit);
  if (rollout === null && round === null) return null;

  const row = mergeSummaryRow(plan);
  return {
    ...row,
    id: rolloutId(unit.id, unit.digest),
    title:
      round === null || round.number === 0
        ? `Rollout of ${unit.id}${rollout === null ? "" : `, generation ${rollout.generation}`}`
        : `Round ${round.number} of ${unit.id}`,
    start: rollout,
    run,
    signals: rollout === null ? [] : allowedSignals(rollout, row),
    wavesOf: rollout?.waves ?? [],
  };
}
