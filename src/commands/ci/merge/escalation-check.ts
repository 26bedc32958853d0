import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { type Escalation, findEscalations } from "../../../plan/document/escalation.ts";
import type { PlanDifference } from "../../../plan/document/plan-diff.ts";
import { diffPlans } from "../../../plan/document/plan-diff.ts";
import { mergeReviewedPlans, unreviewedBaseline } from "../../../plan/document/reviewed-plan.ts";
import type { CheckedMerge } from "../../rollout/reconcile-options.ts";
import { recomputePlan } from "../plan/recomputed-plan.ts";
import { findUnreviewedCombinations } from "./combined-results.ts";
import { type ReviewPorts, type Reviews, reviewsOf } from "./reviews.ts";

/** The result of comparing what a merge would do with the plans that were reviewed. */
export interface EscalationCheck {
  /** What the comparison was based on. `nothing-new` means that an earlier run already started on this content. */
  readonly kind: "nothing-new" | "first-run" | "reviewed" | "partly-reviewed" | "not-reviewed" | "not-known";
  readonly escalations: readonly Escalation[];
  /** Other differences from the reviewed plans. It is empty unless every change has a reviewed plan. */
  readonly moved: readonly PlanDifference[];
  readonly pullRequests: Reviews["pullRequests"];
  /** Human-readable notes on what was compared. */
  readonly notes: readonly string[];
  /** The plan for this run, ignoring `observed-live`, or null if no comparison was needed. */
  readonly fresh: PlanDocument | null;
}

const NONE = { escalations: [], moved: [], pullRequests: [], notes: [], fresh: null };

/**
 * Compares this run's plan with the reviewed plans. Work left over from the last reconciled commit counts as reviewed.
 * Unreviewed commits stop the run only for removals, restarts and new access; if GitHub is unreachable, restarts are
 * allowed too.
 */
export async function checkEscalation(ports: ReviewPorts, merge: CheckedMerge): Promise<EscalationCheck> {
  const { recorded, lineage, commit, branch, observedState } = merge;
  if (recorded !== null && lineage.same) return { ...NONE, kind: "nothing-new" };
  const observed = observedState.commit;
  const fresh = await recomputePlan(ports, { merge: commit, base: null, observed });
  if ("gone" in fresh) throw new Error(fresh.gone);
  if (recorded === null) {
    const notes = ["this is the first run: there is no reviewed plan to compare with"];
    return {
      ...NONE,
      kind: "first-run",
      escalations: seriousEscalations({ ...unreviewedBaseline(fresh), trust: fresh.trust }, fresh),
      notes,
      fresh,
    };
  }
  const settled = await recomputePlan(ports, { merge: recorded.commit, base: null, observed });
  const before = "gone" in settled ? [] : [settled];
  const reviews = await reviewsOf(ports, recorded.commit, commit, branch.replace(/^origin\//, ""));
  const { plans, pullRequests } = reviews;
  const notes = notesOf(reviews);
  if (reviews.unreachable !== null) {
    const known = mergeReviewedPlans([unreviewedBaseline(fresh), ...before]) ?? fresh;
    const found = findEscalations(known, fresh).filter(({ code }) => code === "destructive" || code === "trust");
    return { ...NONE, kind: "not-known", escalations: found, notes, fresh };
  }
  const whole = reviews.unknown.length === 0 && plans.length > 0;
  const seen =
    mergeReviewedPlans(whole ? [...plans, ...before] : [...plans, unreviewedBaseline(fresh), ...before]) ?? fresh;
  const shown = [...plans.flatMap(({ head }) => head.commit ?? []), recorded.commit];
  const combined = whole ? await findUnreviewedCombinations(ports.repository, merge.state, fresh, shown) : [];
  return {
    kind: whole ? "reviewed" : plans.length > 0 ? "partly-reviewed" : "not-reviewed",
    escalations: whole ? [...findEscalations(seen, fresh), ...combined] : seriousEscalations(seen, fresh),
    moved: whole ? diffPlans(seen, fresh).filter(({ code }) => code !== "gone") : [],
    pullRequests,
    notes,
    fresh,
  };
}

function seriousEscalations(seen: PlanDocument, fresh: PlanDocument): readonly Escalation[] {
  return findEscalations(seen, fresh).filter(
    ({ code }) => code === "destructive" || code === "restart" || code === "trust",
  );
}

function notesOf({ unknown, unreachable }: Reviews): readonly string[] {
  if (unreachable !== null) {
    return [`the reviewed plan could not be read (${unreachable}): only removals and changes of access stop this run`];
  }
  return [...unknown.map(({ commit, why }) => `${commit.slice(0, 12)} was not reviewed: ${why}`)];
}
