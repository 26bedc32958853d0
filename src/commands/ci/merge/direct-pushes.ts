import { readDraft } from "../../../desired/draft.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { parseUnit } from "../../../model/unit.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import { planOfUnits } from "../../../plan/document/reviewed-plan.ts";
import { needsPerson } from "../../../plan/unattended/needs-person.ts";
import type { CheckedMerge } from "../../rollout/reconcile-options.ts";
import type { ReviewPorts } from "./reviews.ts";

interface PushedExcess {
  readonly escalations: readonly Escalation[];
  /** Those of the changed units, if leftover work does not count as reviewed. A rolled-back release leaves its restart over. */
  readonly unshown: readonly Escalation[];
}

/** Drops the escalations of commits without a review that `github.direct_pushes` allows, and says why others stay. */
export async function allowDirectPushes(
  { repository }: ReviewPorts,
  { state, recorded, observedState }: CheckedMerge,
  fresh: PlanDocument,
  { escalations, unshown }: PushedExcess,
): Promise<{ readonly escalations: readonly Escalation[]; readonly remedy?: string }> {
  const all = [...escalations, ...unshown];
  const roles = new Set(all.map(({ unit }) => unit).filter((unit) => parseUnit(unit)?.kind === "role"));
  const verdicts = [...roles].map((unit) => {
    const own = planOfUnits(fresh, (other) => other === unit);
    return { unit, objection: needsPerson(own, observedState, { units: [unit] })[0] };
  });
  const harmless = verdicts.filter(({ objection }) => objection === undefined).map(({ unit }) => unit);

  // A commit must not grant itself the right, but it may withdraw it.
  const before = state.fleet.github?.direct_pushes && recorded ? await repository.at(recorded.commit) : undefined;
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

const ALLOW_RESTARTS = "to let later pushes restart services, set github.direct_pushes to restart in roster/fleet.yaml";
