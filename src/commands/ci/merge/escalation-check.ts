import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { type Escalation, escalations } from "../../../plan/document/escalation.ts";
import type { Moved } from "../../../plan/document/plan-diff.ts";
import { moved } from "../../../plan/document/plan-diff.ts";
import { unionOfReviews, unseen } from "../../../plan/document/reviewed-plan.ts";
import type { FencedMerge } from "../../rollout/reconcile.ts";
import { recomputedPlan } from "../plan/recomputed-plan.ts";
import { combinedResults } from "./combined-results.ts";
import { type ReviewPorts, type Reviews, reviewsOf } from "./reviews.ts";

/** What a merge would do beyond what people had seen of it. */
export interface EscalationCheck {
  /** How it was measured. `nothing-new`: this content was begun before. */
  readonly kind: "nothing-new" | "first-run" | "reviewed" | "partly-reviewed" | "not-reviewed" | "not-known";
  readonly escalations: readonly Escalation[];
  /** What else is another thing than in the reviewed plans; only where there are any. */
  readonly moved: readonly Moved[];
  readonly pullRequests: Reviews["pullRequests"];
  /** Sentences on what was compared with what. */
  readonly notes: readonly string[];
  /** What this run is about to do, without what only `observed-live` knows; null: it was not asked. */
  readonly fresh: PlanDocument | null;
}

const NONE = { escalations: [], moved: [], pullRequests: [], notes: [], fresh: null };

/**
 * DESIGN §6: the fresh plan against the reviewed ones, all made from recorded commits alone. What the commit that was last
 * begun would go on to do counts as reviewed: it passed here before. Of what nobody reviewed only what takes away, restarts
 * or gives access stops the run; where nobody can say what was reviewed, a restart does not either.
 */
export async function escalationCheck(ports: ReviewPorts, merge: FencedMerge): Promise<EscalationCheck> {
  const { recorded, lineage, commit, branch, observedState } = merge;
  if (recorded !== null && lineage.same) return { ...NONE, kind: "nothing-new" };
  const observed = observedState.commit;
  const fresh = await recomputedPlan(ports, { merge: commit, base: null, observed });
  if ("gone" in fresh) throw new Error(fresh.gone);
  if (recorded === null) {
    const notes = ["this is the first run: there is no reviewed plan to compare with"];
    return {
      ...NONE,
      kind: "first-run",
      escalations: grave({ ...unseen(fresh), trust: fresh.trust }, fresh),
      notes,
      fresh,
    };
  }
  const settled = await recomputedPlan(ports, { merge: recorded.commit, base: null, observed });
  const before = "gone" in settled ? [] : [settled];
  const reviews = await reviewsOf(ports, recorded.commit, commit, branch.replace(/^origin\//, ""));
  const { plans, pullRequests } = reviews;
  const notes = notesOf(reviews);
  if (reviews.unreachable !== null) {
    const known = unionOfReviews([unseen(fresh), ...before]) ?? fresh;
    const found = escalations(known, fresh).filter(({ code }) => code === "destructive" || code === "trust");
    return { ...NONE, kind: "not-known", escalations: found, notes, fresh };
  }
  const whole = reviews.unknown.length === 0 && plans.length > 0;
  const seen = unionOfReviews(whole ? [...plans, ...before] : [...plans, unseen(fresh), ...before]) ?? fresh;
  const shown = [...plans.flatMap(({ head }) => head.commit ?? []), recorded.commit];
  const combined = whole ? await combinedResults(ports.repository, merge.state, fresh, shown) : [];
  return {
    kind: whole ? "reviewed" : plans.length > 0 ? "partly-reviewed" : "not-reviewed",
    escalations: whole ? [...escalations(seen, fresh), ...combined] : grave(seen, fresh),
    moved: whole ? moved(seen, fresh).filter(({ code }) => code !== "gone") : [],
    pullRequests,
    notes,
    fresh,
  };
}

function grave(seen: PlanDocument, fresh: PlanDocument): readonly Escalation[] {
  return escalations(seen, fresh).filter(
    ({ code }) => code === "destructive" || code === "restart" || code === "trust",
  );
}

function notesOf({ unknown, unreachable }: Reviews): readonly string[] {
  if (unreachable !== null) {
    return [`the reviewed plan could not be read (${unreachable}): only removals and changes of access stop this run`];
  }
  return [...unknown.map(({ commit, why }) => `${commit.slice(0, 12)} was not reviewed: ${why}`)];
}
