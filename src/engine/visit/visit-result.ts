import { OUTCOMES } from "../../model/node/node-outcome.ts";
import type { NewReport } from "../../observed/merge-report.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { listClosedPorts } from "../node/closed-ports.ts";
import { driftReport } from "../node/observe-node.ts";
import { withWayToOutput } from "../node/program-output.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { finishedVisitMarker, isResumed, type VisitResult, verificationGradeOfVisit } from "./markers.ts";
import type { StartedVisit } from "./side-effects.ts";
import { failAfterUnfinishedVisits } from "./unfinished-visits.ts";

/** What a visit has left on its node, apart from the units that it applied. */
export interface VisitEffects {
  /** The resources of other units that it has broken. */
  readonly lost: readonly DriftEntry[];
  readonly stopped: VisitResult["stopped"];
}

export const NO_EFFECTS: VisitEffects = { lost: [], stopped: undefined };

/** Turns the end of one unit's visit, alone or with others, into its marker and reports. `newReport` is the node's latest. */
export function buildVisitResult(
  { unit, target, attempt, before, run }: Omit<StartedVisit, "isolation">,
  ended: ConvergeResult & VisitEffects,
  newReport: NewReport | null,
): VisitResult {
  const { after, rollbacks, saved = [], withheld, lost, stopped } = ended;
  // The first role's message quotes that of its companion.
  const outcome = attempt.asCompanion ? ended.outcome : withWayToOutput(ended.outcome, unit.id, before.work);
  const isOpen = OUTCOMES[outcome.outcome].open;

  const first = driftReport(before, run, { dryRun: false, stage: "before" });
  if (after === null) {
    const holdsOthers = attempt.othersFollow && isOpen;
    const end = holdsOthers ? failAfterUnfinishedVisits(outcome, attempt.marker, before, { unit, target, run }) : null;
    return { outcome, marker: null, newReport, saved, drift: [first], ...end };
  }

  const grade = verificationGradeOfVisit(before, target, attempt);
  return {
    outcome,
    marker: isOpen
      ? null
      : finishedVisitMarker({ unit, target, attempt, grade, after, outcome, lost, acted: ended.acted, run }),
    newReport,
    rollback: rollbacks[0] ?? null,
    withheld,
    isRestored: ended.undo?.result === "undone" || (!ended.acted && !isResumed(attempt, target)),
    stopped,
    closedPorts: outcome.outcome === "converged" ? listClosedPorts(after) : [],
    saved,
    drift: [first, driftReport(after, run, { dryRun: false, stage: "after" })],
    isUnhealthy: after.entries.some(({ resource }) => isHealthCheck(resource.spec)),
  };
}
