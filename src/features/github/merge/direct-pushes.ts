import { readDraft } from "../../../desired/draft.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { parseUnit } from "../../../model/unit.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import { planOfUnits } from "../../../plan/document/reviewed-plan.ts";
import { findUnreviewedTrust } from "../../../plan/trust/unreviewed-trust.ts";
import { needsPerson } from "../../../plan/unattended/needs-person.ts";
import { recomputePlan } from "../../plans/recomputed-plan.ts";
import type { CheckedMerge } from "../../rollouts/reconcile/reconcile-options.ts";
import type { MergeEvidence } from "./recheck-unread.ts";
import type { ReviewPorts } from "./reviews.ts";

interface PushedExcess {
  readonly escalations: readonly Escalation[];
  /** Those of the changed units, if leftover work does not count as reviewed. A rolled-back release leaves its restart over. */
  readonly unshown: readonly Escalation[];
}

/** Drops the escalations of commits without a review that `github.direct_pushes` allows, and says why others stay. */
export async function allowDirectPushes(
  ports: ReviewPorts,
  main: CheckedMerge,
  evidence: MergeEvidence,
  { escalations, unshown }: PushedExcess,
): Promise<{ readonly escalations: readonly Escalation[]; readonly remedy?: string }> {
  const { state, recorded, observedState } = main;
  const { fresh } = evidence;
  const admitted = [...evidence.admitted.plans, ...(await readAdmittedTrust(ports, main, evidence))];

  const all = [...escalations, ...unshown];
  const roles = new Set(all.map(({ unit }) => unit).filter((unit) => parseUnit(unit)?.kind === "role"));
  const verdicts = [...roles].map((unit) => {
    const own = planOfUnits(fresh, (other) => other === unit);
    return { unit, objection: needsPerson(own, observedState, { units: [unit], admitted })[0] };
  });
  const harmless = verdicts.filter(({ objection }) => objection === undefined).map(({ unit }) => unit);

  // A commit must not grant itself the right, but it may withdraw it.
  const before = state.fleet.github?.direct_pushes && recorded ? await ports.repository.at(recorded.commit) : undefined;
  const isAllowed = before !== undefined && readDraft(before).fleet?.value.github?.direct_pushes === "restart";
  const remaining = escalations.filter(({ unit }) => !harmless.includes(unit));
  if (!isAllowed) return { escalations, ...(remaining.length < escalations.length && { remedy: ALLOW_RESTARTS }) };

  const objected = verdicts.filter(({ objection }) => objection !== undefined);
  const missed = objected.map(({ unit }) => unit).filter((unit) => !remaining.some((found) => found.unit === unit));
  const reason = objected[0]?.objection?.message;
  return {
    escalations: [...remaining, ...unshown.filter(({ unit }) => missed.includes(unit))],
    ...(reason !== undefined && { remedy: `github.direct_pushes does not cover this: ${reason}` }),
  };
}

/** During a hold, the run's plan starts before the hold, and so repeats the trust changes that runs have admitted since. */
async function readAdmittedTrust(
  ports: ReviewPorts,
  { recorded, observedState }: CheckedMerge,
  { reviews }: MergeEvidence,
): Promise<readonly PlanDocument[]> {
  if (recorded?.unreviewed === undefined) return [];

  const commits = { base: recorded.unreviewed.since, merge: recorded.commit, observed: observedState.commit };
  const plan = await recomputePlan(ports, commits);
  if ("gone" in plan) return [];

  // A setting of the fleet takes effect at once. Any other change without a review may be the cause of the hold.
  const reviewed = [...reviews.plans.values()].flatMap(({ trust }) => trust);
  const trust = plan.trust.filter(
    (change) => change.code === "setting" || findUnreviewedTrust(reviewed, [change]).length === 0,
  );
  return [{ ...plan, units: [], decisions: [], trust }];
}

const ALLOW_RESTARTS = "to let later pushes restart services, set github.direct_pushes to restart in roster/fleet.yaml";
