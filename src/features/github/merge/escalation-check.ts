import { MergeHistory, WITHOUT_GITHUB } from "../../../engine/releases/merge-history.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { UnreviewedHold } from "../../../model/observed/node-record.ts";
import {
  type Escalation,
  findEscalations,
  firstRunEscalations,
  seriousEscalations,
} from "../../../plan/document/escalation.ts";
import { mergeReviewedPlans, unreviewedBaseline } from "../../../plan/document/reviewed-plan.ts";
import { readAdmittedWork } from "../../plans/admitted-work.ts";
import type { PlanDifference } from "../../plans/document/plan-diff.ts";
import { diffPlans } from "../../plans/document/plan-diff.ts";
import { type PlanCommits, recomputePlan } from "../../plans/recomputed-plan.ts";
import type { CheckedMerge } from "../../rollouts/reconcile/reconcile-options.ts";
import { findUnreviewedCombinations } from "./combined-results.ts";
import { allowDirectPushes } from "./direct-pushes.ts";
import { type MergeEvidence, recheckUnread } from "./recheck-unread.ts";
import { type ReviewPorts, type Reviews, reviewsOf } from "./reviews.ts";
import { listUnreadMerges, selectReadPlans, selectReviewedPlans } from "./unread-merges.ts";
import { findUnreviewedHold } from "./unreviewed-hold.ts";

/** The result of comparing what a merge would do with the plans that were reviewed. */
export interface EscalationCheck {
  /** What the comparison was based on. `nothing-new` means that an earlier run already started on this content. */
  readonly kind: "nothing-new" | "first-run" | "reviewed" | "partly-reviewed" | "not-reviewed" | "not-known";
  readonly escalations: readonly Escalation[];
  /** What `github.direct_pushes` has to do with the escalations, if anything. */
  readonly remedy?: string;
  /** Other differences from the reviewed plans. It is empty unless every change has a reviewed plan. */
  readonly moved: readonly PlanDifference[];
  readonly pullRequests: Reviews["pullRequests"];
  /** Human-readable notes on what was compared. */
  readonly notes: readonly string[];
  /** The plan for this run, ignoring `observed-live`, or null if no comparison was needed. */
  readonly fresh: PlanDocument | null;
  /** The commits that `fresh` was made from. */
  readonly commits: PlanCommits | null;
  /** The units to hold for the escalations, or null if there are none, or if they stop the whole run. */
  readonly hold: UnreviewedHold | null;
}

const NONE = { escalations: [], moved: [], pullRequests: [], notes: [], fresh: null, commits: null, hold: null };

/**
 * Compares this run's plan with the reviewed plans. Work left over from the last reconciled commit counts as reviewed,
 * unless it is held. Unreviewed commits are escalations only for removals, restarts and new access; if GitHub is
 * unreachable, restarts are allowed too, within the limits of `github.direct_pushes` if that is set.
 */
export async function checkEscalation(ports: ReviewPorts, merge: CheckedMerge): Promise<EscalationCheck> {
  const { recorded, lineage, commit, observedState } = merge;
  const held = recorded?.unreviewed;
  if (recorded !== null && lineage.same && held === undefined) return { ...NONE, kind: "nothing-new" };

  const base = held !== undefined && (await ports.repository.lineage(commit, held.since)).descends ? held.since : null;
  const commits = { merge: commit, base, observed: observedState.commit };
  const fresh = await recomputePlan(ports, commits);
  if ("gone" in fresh) throw new Error(fresh.gone);

  if (recorded === null) {
    const notes = ["this is the first run: there is no reviewed plan to compare with"];
    const escalations = firstRunEscalations(fresh);
    return { ...NONE, kind: "first-run", escalations, notes, fresh, commits };
  }

  const since = base ?? recorded.commit;
  const reviews = await reviewsOf(ports, since, merge);
  const unread = await listUnreadMerges(ports, merge, reviews, since);
  const evidence = { fresh, reviews, unread, admitted: await readAdmittedWork(ports, observedState, commit) };

  const recheck = await recheckUnread(ports, merge, evidence);
  const compared = await compareWithReviews(ports, merge, evidence, recheck.passed);
  const found = [...recheck.escalations, ...compared.escalations];
  const escalations =
    compared.kind === "reviewed" || held === undefined
      ? found
      : [...found, ...(await stillUnreviewed(ports, merge, held, found))];

  const excess = { since, commits: reviews.commits, escalations };
  const hold = escalations.length === 0 ? null : await findUnreviewedHold(ports, merge, excess);
  return {
    ...compared,
    escalations,
    pullRequests: reviews.pullRequests,
    notes: notesOf(reviews),
    fresh,
    commits,
    hold,
  };
}

async function compareWithReviews(
  ports: ReviewPorts,
  merge: CheckedMerge,
  evidence: MergeEvidence,
  rechecked: readonly PlanDocument[],
): Promise<Pick<EscalationCheck, "kind" | "escalations" | "remedy" | "moved">> {
  const { state } = merge;
  const { fresh, reviews, unread, admitted } = evidence;
  const { unknown, unreachable } = reviews;
  const plans = selectReviewedPlans(reviews, unread);
  const before = admitted.plans;

  const judgeAsPushes = (escalations: readonly Escalation[]): ReturnType<typeof allowDirectPushes> => {
    const changed = { ...fresh, units: fresh.units.filter(({ unrelated }) => !unrelated) };
    const unshown = seriousEscalations(mergeReviewedPlans([...plans, unreviewedBaseline(fresh)]) ?? fresh, changed);
    return allowDirectPushes(ports, merge, evidence, { escalations, unshown });
  };

  if (unreachable !== null) {
    const known = mergeReviewedPlans([unreviewedBaseline(fresh), ...before]) ?? fresh;
    const found = findEscalations(known, fresh).filter(({ code }) => code === "destructive" || code === "trust");
    const verdict = state.fleet.github?.direct_pushes ? await judgeAsPushes(found) : { escalations: found };
    return { kind: "not-known", ...verdict, moved: [] };
  }
  if (unknown.length > 0 || plans.length === 0) {
    const seen = mergeReviewedPlans([...plans, unreviewedBaseline(fresh), ...before]) ?? fresh;
    const kind = plans.length > 0 ? "partly-reviewed" : "not-reviewed";
    return { kind, ...(await judgeAsPushes(seriousEscalations(seen, fresh))), moved: [] };
  }

  const seen = mergeReviewedPlans([...plans, ...before, ...rechecked]) ?? fresh;
  const read = [...selectReadPlans(reviews, unread).values()];
  const shown = [...read.flatMap(({ head: { commit } }) => (commit === null ? [] : { commit })), ...admitted.commits];
  const combined = await findUnreviewedCombinations(ports.repository, state, fresh, { shown, unread });
  return {
    kind: "reviewed",
    escalations: [...findEscalations(seen, fresh), ...combined],
    moved: diffPlans(seen, fresh).filter(({ code }) => code !== "gone"),
  };
}

/** An incomplete comparison is lenient, so it must not release a held unit that has stayed as it was. */
async function stillUnreviewed(
  ports: ReviewPorts,
  main: CheckedMerge,
  { causes }: UnreviewedHold,
  found: readonly Escalation[],
): Promise<readonly Escalation[]> {
  const history = new MergeHistory({ ...ports, forge: WITHOUT_GITHUB }, main);
  const changed = await history.unitsOf({ before: main.recorded?.commit ?? null, after: main.commit });
  return causes
    .filter((unit) => !changed.includes(unit) && !found.some((escalation) => escalation.unit === unit))
    .map((unit) => ({ code: "unit", unit, nodes: [], subject: "", text: `${unit} still waits for a review` }));
}

function notesOf({ unknown, unreachable }: Reviews): readonly string[] {
  if (unreachable !== null) {
    return [`the reviewed plan could not be read (${unreachable}): only removals and changes of access stop this run`];
  }
  return [...unknown.map(({ commit, why }) => `${commit.slice(0, 12)} was not reviewed: ${why}`)];
}
