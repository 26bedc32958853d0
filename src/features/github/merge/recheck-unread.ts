import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { unitId } from "../../../model/unit.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import { planOfUnits } from "../../../plan/document/reviewed-plan.ts";
import { needsPerson } from "../../../plan/unattended/needs-person.ts";
import { describeBlock } from "../../../plan/unattended/unattended-verdict.ts";
import type { AdmittedWork } from "../../plans/admitted-work.ts";
import { recomputePlan } from "../../plans/recomputed-plan.ts";
import { BuildHistory } from "../../releases/build-history.ts";
import type { BuildRecord } from "../../releases/build-records.ts";
import { isProposedAfter, listRolledBackParts } from "../../releases/rolled-back-builds.ts";
import type { CheckedMerge } from "../../rollouts/reconcile/reconcile-options.ts";
import type { ReviewPorts, Reviews } from "./reviews.ts";
import { selectReadPlans, type UnreadMerge } from "./unread-merges.ts";

/** What a merge run knows about the commits that it judges. */
export interface MergeEvidence {
  /** The plan of this run. */
  readonly fresh: PlanDocument;
  readonly reviews: Reviews;
  readonly unread: readonly UnreadMerge[];
  readonly admitted: AdmittedWork;
}

export interface Recheck {
  readonly escalations: readonly Escalation[];
  /** The plans that need no person, each limited to its own roles. */
  readonly passed: readonly PlanDocument[];
}

/** Repeats the verdict of each unread merge, because a rollback, an audit or another merge may have come after it. */
export async function recheckUnread(ports: ReviewPorts, main: CheckedMerge, evidence: MergeEvidence): Promise<Recheck> {
  const { fresh, unread } = evidence;
  const escalations: Escalation[] = [];
  const passed: PlanDocument[] = [];

  for (const merge of unread) {
    const { parent, commit, build } = merge;
    const units = await findDueUnits(ports, main, fresh, merge);
    if (units.length === 0) continue;

    // The run's own plan also has what people have merged meanwhile.
    const own = await recomputePlan(ports, { base: parent, merge: commit, observed: main.observedState.commit });
    const plan = "gone" in own ? fresh : own;
    const reasons =
      build === null
        ? recheckUpdate(merge, plan, evidence)
        : await recheckBuild(ports, main, { ...merge, build }, plan, evidence);
    // A later merge has taken its place, and is judged instead.
    if (reasons === null) continue;

    if (reasons.length === 0) passed.push(planOfUnits(plan, (unit) => units.includes(unit)));
    for (const reason of reasons) {
      const text = `${build === null ? "an unattended update" : "a release"} needs a person: ${reason}`;
      escalations.push(...units.map((unit): Escalation => ({ code: "risk", unit, nodes: [], subject: "", text })));
    }
  }
  return { escalations, passed };
}

/** Returns the roles of a merge that this run would change, and that no earlier run has admitted. */
async function findDueUnits(
  { repository }: ReviewPorts,
  { recorded }: CheckedMerge,
  fresh: PlanDocument,
  { commit, units }: UnreadMerge,
): Promise<readonly string[]> {
  const wasJudged = recorded !== null && (await repository.lineage(recorded.commit, commit)).descends;
  return fresh.units
    .filter(({ unit, held, groups }) => units.includes(unit) && !held && groups.some(({ items }) => items.length > 0))
    .map(({ unit }) => unit)
    .filter((unit) => !wasJudged || recorded.unreviewed?.units.includes(unit));
}

function recheckUpdate(
  merge: UnreadMerge,
  plan: PlanDocument,
  { reviews, unread }: MergeEvidence,
): readonly string[] | null {
  // Whoever has merged a later change of the same roles has read a plan with this update, or with its replacement.
  const numbers = reviews.pullRequests.map(({ number }) => number);
  const later = merge.pullRequest === null ? [] : numbers.slice(0, numbers.indexOf(merge.pullRequest));
  const readPlans = selectReadPlans(reviews, unread);
  const shown = later.flatMap((number) => readPlans.get(number)?.units ?? []).filter(({ unrelated }) => !unrelated);
  if (merge.units.every((wanted) => shown.some(({ unit }) => unit === wanted))) return null;

  // Later merges make the counters of this commit look stale. The run has checked those of main itself.
  const blocks = plan.blocks.map(describeBlock);
  const reasons = plan.unattended?.obstacles.map(({ message }) => message) ?? ["it no longer updates an image"];
  return reasons.filter((reason) => !blocks.includes(reason));
}

async function recheckBuild(
  ports: ReviewPorts,
  { commit: head, observedState }: CheckedMerge,
  { parent, commit, units, build }: UnreadMerge & { readonly build: BuildRecord },
  plan: PlanDocument,
  { admitted }: MergeEvidence,
): Promise<readonly string[] | null> {
  const builds = new BuildHistory(ports, build.application);
  const parts: string[] = [];
  for (const part of build.parts)
    if ((await builds.findDeclared(build.role, head, part))?.mergedIn === commit) parts.push(part);
  if (parts.length === 0) return null;

  const change = { units, reviewedRollbacks: [build.rollback], admitted: admitted.plans };
  const reasons = needsPerson(plan, observedState, change).map(({ message }) => message);
  if (build.sequence === undefined) return reasons;

  // The run lacks the application's history, so it cannot order this build against what the job has not seen.
  const isOvertaken = (await builds.list(build.role, parent)).length >= build.sequence;
  const unjudged = (await listRolledBackParts({ builds, observedState, head }, parts))
    .filter((fault) => !isProposedAfter(build, fault))
    .filter(({ from, to }) => build.commit === from || build.commit !== to)
    .map(({ role }) => `${unitId("role", role)} is rolled back`);
  return [
    ...new Set([...reasons, ...unjudged, ...(isOvertaken ? ["another build was merged after its verdict"] : [])]),
  ];
}
