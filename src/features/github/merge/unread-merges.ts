import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { unitId } from "../../../model/unit.ts";
import { planOfUnits } from "../../../plan/document/reviewed-plan.ts";
import { isHarmlessInItself } from "../../../plan/unattended/unattended-verdict.ts";
import { ALL_COMMITS } from "../../../ports/history.ts";
import { recomputePlan } from "../../plans/recomputed-plan.ts";
import { type BuildRecord, findUnreadBuild, readBuildRecords } from "../../releases/build-records.ts";
import type { CheckedMerge } from "../../rollouts/reconcile/reconcile-options.ts";
import { isSameLogin } from "../plan/unattended-status.ts";
import type { ReviewPorts, Reviews } from "./reviews.ts";

/** A merge by `release`, or by a bot of `github.unattended`. No person has read its plan. */
export interface UnreadMerge {
  /** The commit of main that it was merged into, which may be newer than the base of its posted plan. */
  readonly parent: string;
  readonly commit: string;
  readonly pullRequest: number | null;
  /** The roles that it is meant to change. */
  readonly units: readonly string[];
  /** Null for a bot's update. */
  readonly build: BuildRecord | null;
}

/** Lists the unread merges after the commit `since`, oldest first. */
export async function listUnreadMerges(
  ports: ReviewPorts,
  main: CheckedMerge,
  reviews: Reviews,
  since: string,
): Promise<readonly UnreadMerge[]> {
  const { repository, history } = ports;
  const hasBots = (main.state.fleet.github?.unattended ?? []).length > 0;
  if (!hasBots && (await readBuildRecords(repository, main.commit)).size === 0) return [];

  const listed = reviews.commits ?? [];
  const merges: UnreadMerge[] = [];
  for (const commit of await history.changes(since, main.commit, ALL_COMMITS)) {
    // A rebase puts several commits of one pull request on main.
    const pullRequest = listed.find((entry) => entry.commit === commit)?.pullRequest ?? null;
    const own = pullRequest === null ? [{ commit }] : listed.filter((entry) => entry.pullRequest === pullRequest);
    const parent = (await history.commit(own.at(-1)?.commit ?? commit))?.firstParent;
    if (!parent || own[0]?.commit !== commit) continue;

    const merge = { parent, commit, pullRequest };
    const build = await findUnreadBuild(ports, commit);
    if (build !== undefined) {
      merges.push({ ...merge, units: [unitId("role", build.role)], build });
      continue;
    }

    const images = hasBots ? (await findUnreadPlan(ports, main, reviews, merge))?.unattended?.images : undefined;
    if (images !== undefined)
      merges.push({ ...merge, units: [...new Set(images.map(({ unit }) => unit))], build: null });
  }
  return merges.reverse();
}

/** Returns the plan of a merge if a bot may have made it on a green status. */
async function findUnreadPlan(
  ports: ReviewPorts,
  { state, observedState }: CheckedMerge,
  reviews: Reviews,
  { parent, commit, pullRequest }: Omit<UnreadMerge, "units" | "build">,
): Promise<PlanDocument | null> {
  // Without its pull request, any commit that only updates images may be a bot's.
  if (reviews.unreachable !== null || reviews.commits === null) {
    const plan = await recomputePlan(ports, { base: parent, merge: commit, observed: observedState.commit });
    return "gone" in plan || !isHarmlessInItself(plan.unattended) ? null : plan;
  }

  const pull = reviews.pullRequests.find(({ number }) => number === pullRequest);
  const plan = pull && reviews.plans.get(pull.number);
  if (pull === undefined || plan === undefined || !isHarmlessInItself(plan.unattended)) return null;
  if (!state.fleet.github?.unattended?.some((author) => isSameLogin(author, pull.author))) return null;
  if (plan.unattended?.safe) return plan;

  // The status is set after the plan is stored, so the bot may still have seen a green one.
  const answer = await ports.forge?.pullRequest(pull.number);
  if (answer?.kind !== "ok") return plan;
  return answer.value.authorType === "bot" && answer.value.mergedBy === pull.author ? plan : null;
}

/** Returns the plans that count as reviewed, newest first. Work that an unread plan merely lists does not count. */
export function selectReviewedPlans({ plans }: Reviews, unread: readonly UnreadMerge[]): readonly PlanDocument[] {
  return [...plans].map(([number, plan]) => {
    const merge = unread.find(({ pullRequest }) => pullRequest === number);
    return merge === undefined ? plan : planOfUnits(plan, (unit) => merge.units.includes(unit));
  });
}

/** Returns the plans that people have read, by the numbers of their pull requests. */
export function selectReadPlans({ plans }: Reviews, unread: readonly UnreadMerge[]): Reviews["plans"] {
  return new Map([...plans].filter(([number]) => !unread.some(({ pullRequest }) => pullRequest === number)));
}
