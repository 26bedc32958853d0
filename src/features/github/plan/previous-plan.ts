import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { History } from "../../../ports/history.ts";
import { decisionKey } from "../../plans/comment/decisions.ts";
import type { PreviousPlan } from "../../plans/comment/frame.ts";
import type { PlanMark } from "../../plans/comment/plan-mark.ts";
import { diffPlans, diffTrust } from "../../plans/document/plan-diff.ts";
import { type RecomputePorts, recomputePlan } from "../../plans/recomputed-plan.ts";

/**
 * Compares the current plan with the one that the comment showed before. Both are recomputed from commits, so that node
 * reachability cannot cause differences.
 */
export async function compareWithPreviousPlan(
  ports: RecomputePorts & { readonly history: Pick<History, "merged"> },
  before: PlanMark,
  now: Omit<PlanMark, "digest">,
  shown: PlanDocument,
): Promise<PreviousPlan> {
  // The merge commit of the earlier plan may have existed only on its runner.
  const canMerge = before.base !== null && (await ports.commits.fetch(before.head));
  const merge = (canMerge && (await ports.history.merged(before.base, before.head))) || before.merge;
  const old = await recomputePlan(ports, { ...before, merge });
  if ("gone" in old) return { kind: "gone", head: before.head, why: old.gone };

  const fresh = await recomputePlan(ports, now);
  if ("gone" in fresh) return { kind: "gone", head: before.head, why: fresh.gone };

  const known = new Set(old.decisions.map(decisionKey));
  const news = new Set(fresh.decisions.map(decisionKey).filter((key) => !known.has(key)));
  const changes = diffPlans(old, fresh);
  const trust = diffTrust(old, fresh);
  if (changes.length + trust.length + news.size === 0) return { kind: "same", head: before.head };

  return {
    kind: "moved",
    head: { from: before.head, to: now.head },
    base: { from: before.base, to: now.base },
    observed: { from: before.observed, to: now.observed },
    moved: changes,
    trust,
    seen: new Set(shown.decisions.map(decisionKey).filter((key) => !news.has(key))),
  };
}
