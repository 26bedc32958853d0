import { readDraft } from "../../../desired/draft.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { parseUnit, unitId } from "../../../model/unit.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import { planOfUnits } from "../../../plan/document/reviewed-plan.ts";
import { needsPerson } from "../../../plan/unattended/needs-person.ts";
import { buildRecordPath, listBuildsOf, MERGED_BY_RELEASE, readBuildRecords } from "../../release/build-records.ts";
import type { CheckedMerge } from "../../rollout/reconcile-options.ts";
import { recomputePlan } from "../plan/recomputed-plan.ts";
import type { ReviewPorts } from "./reviews.ts";

/** The largest count that git accepts. Unlike reviews, marks cost no request to GitHub. */
const ALL_COMMITS = 2 ** 31 - 1;

/** Judges the builds that `release` has merged again, because a rollback may have come between its verdict and this run. */
export async function findUnreadBuilds(
  ports: ReviewPorts,
  { commit: head, recorded, observedState }: CheckedMerge,
  fresh: PlanDocument,
  since: string,
): Promise<readonly Escalation[]> {
  const { repository, history } = ports;
  const unjudged = new Map(await readBuildRecords(repository, head));
  if (unjudged.size === 0) return [];

  const escalations: Escalation[] = [];
  for (const commit of await history.changes(since, head, ALL_COMMITS)) {
    const merge = await history.commit(commit);
    const [build] = merge?.body === MERGED_BY_RELEASE ? await listBuildsOf(repository, commit) : [];
    const newest = build && unjudged.get(buildRecordPath(build));
    if (merge === undefined || newest === undefined) continue;
    unjudged.delete(buildRecordPath(newest));

    const unit = unitId("role", newest.role);
    const wasAdmitted =
      recorded !== null &&
      !recorded.unreviewed?.units.includes(unit) &&
      (await repository.lineage(recorded.commit, commit)).descends;
    if (wasAdmitted || !changesNodes(fresh, unit)) continue;

    // The run's own plan also has what people have merged meanwhile.
    const plan = await recomputePlan(ports, { base: merge.firstParent, merge: commit, observed: observedState.commit });
    const change = { units: [unit], reviewedRollback: newest.rollback };
    for (const { message } of needsPerson("gone" in plan ? fresh : plan, observedState, change))
      escalations.push({ code: "risk", unit, nodes: [], subject: "", text: `a release needs a person: ${message}` });
  }
  return escalations;
}

function changesNodes({ units }: PlanDocument, wanted: string): boolean {
  return units.some(
    ({ unit, held, groups }) => unit === wanted && !held && groups.some(({ items }) => items.length > 0),
  );
}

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
