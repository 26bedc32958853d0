import { addToGroup } from "../../kit/add-to-group.ts";
import { STORED_FORMAT } from "../../model/observed/stored-format.ts";
import { rolloutId } from "../../model/unit.ts";
import { ledgerEntriesOf, listDataHolders } from "../../plan/data/data-ledger.ts";
import type { NextUnitAction, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { roleRollbacks } from "../../plan/rollback/role-rollback.ts";
import { isRoundOver } from "../../plan/rounds/next-round.ts";
import { hasRules } from "../../plan/waves/role-versions.ts";
import { resourceType } from "../../resources/index.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";
import { dataOf } from "../../units/node-data.ts";
import { isRecurring } from "../../units/unit-predicates.ts";
import { endExpiredActions } from "./end-actions.ts";
import { logMergedTrials } from "./merged-trials.ts";
import type { ReconcileRequest } from "./reconcile-request.ts";
import type { RolloutRun } from "./rollout-run.ts";
import type { RunPlans } from "./run-plans.ts";
import { endSupersededRollouts, endUndeclaredRollouts } from "./superseded.ts";

const YET_TO_BEGIN: ReadonlySet<NextUnitAction["kind"]> = new Set(["start", "waiting", "out-of-hours"]);

/** Notes in observed state what a run begins with: the reconciled commit, and the end of rollouts that main has replaced. */
export function logRunStart(request: ReconcileRequest, plans: RunPlans): void {
  const { recorder, commit, marksReconciled, reviews = [] } = request;
  if (commit === null) return;

  if (marksReconciled) markReconciled(request, reviews);

  logDataHolders(request);
  logRollbackHolds(request, commit);

  const { units, ownerless } = plans.current();
  for (const plan of units) endSupersededRollouts(plan, recorder);
  endUndeclaredRollouts(ownerless, recorder);
  endExpiredActions(recorder, plans.startedAt);
}

/** An operator's action has the deployed versions in place of main's, which say nothing about where data is to be. */
function logDataHolders(request: ReconcileRequest): void {
  const { state, recorder, commit } = request;
  if (commit !== null && state.expectedData !== undefined && !("pinned" in state))
    recorder.setDataLedger(ledgerEntriesOf(listDataHolders(state, recorder.observedState, findImageVolumes(request))));
}

/** Returns whether each stack has volumes that only its images declare. It has none only if all of its nodes show that. */
function findImageVolumes({ state, visits }: ReconcileRequest): ReadonlyMap<string, boolean> {
  const answers = new Map<string, (boolean | null)[]>();
  for (const node of state.nodes) {
    const read = visits.checks.observation(node.name);
    for (const { resource, set } of dataOf(comparedAssignmentsOf(node, state))) {
      const { data } = resourceType(resource.spec.type);
      const answer = read?.kind === "observed" ? data?.hasImageVolumes?.(resource, read.observed.facts) : null;

      // A waiting replica has no containers, so the node that it joins answers for it.
      const isReplica = state.expectedData?.get(node.name)?.get(set.name)?.from?.hasLeft === false;
      if (answer || !isReplica) addToGroup(answers, set.name, answer ?? null);
    }
  }

  const certain = [...answers].filter(([, own]) => own.includes(true) || !own.includes(null));
  return new Map(certain.map(([name, own]) => [name, own.includes(true)]));
}

function logRollbackHolds({ state, recorder }: ReconcileRequest, commit: string): void {
  for (const { unit, log, endedBy, isHolding } of roleRollbacks(state, recorder.observedState).values())
    if (endedBy === null && !isHolding) recorder.append(unit, log, { event: "rollback-ended", commit, reason: null });
}

/** Marks the finished rollouts as completed. `isCutShort` says that the run has not tried everything that was due. */
export function logRunEnd(
  request: ReconcileRequest,
  plans: RunPlans,
  started: ReadonlySet<string>,
  isCutShort: boolean,
): void {
  const { recorder, marksReconciled, reviews = [] } = request;
  const { units } = plans.next();
  for (const { unit, next, rollout } of units) {
    const isLogged =
      recorder.observedState.rollouts.get(rolloutId(unit.id, unit.digest))?.at(-1)?.event === "completed";
    if (started.has(unit.id) && next.kind === "nothing" && rollout?.state === "completed" && !isLogged)
      recorder.append(unit.id, unit.digest, { event: "completed" });
  }

  logDataHolders(request);
  if (!marksReconciled) {
    if (request.commit !== null) recorder.noteRunCommit(request.commit);
    return;
  }

  for (const plan of units) logMergedTrials(plan, request);

  const isOpenRound = ({ unit, cells }: UnitPlan): boolean =>
    isRecurring(unit) && cells.some(({ state }) => state === "pending") && !isRoundOver(unit, recorder.observedState);
  const hasOpenRound = !isCutShort && units.some(isOpenRound);
  if (!hasOpenRound && reviews.length === 0) return;

  const status = plans.status().units;
  for (const plan of hasOpenRound ? status.filter(isOpenRound) : [])
    if (plan.nextRound?.isAfterFinishedRound) recorder.append(plan.unit.id, plan.unit.digest, { event: "completed" });
  if (reviews.length > 0 && !status.some(isYetToBegin)) markReconciled(request, []);
}

function isYetToBegin({ next }: UnitPlan): boolean {
  return (
    YET_TO_BEGIN.has(next.kind) ||
    (next.kind === "stopped" && (next.hold === "freeze" || next.hold === "unreviewed-plan"))
  );
}

/** Records the commit as reconciled. `reviews` are kept for rollouts that only a later run starts. */
function markReconciled(
  { recorder, state, commit, missingSecrets }: ReconcileRequest,
  reviews: RolloutRun["reviews"],
): void {
  if (commit === null) return;

  const { generation } = state.fleet;
  const merged = reviews.length === 0 ? {} : { pull_requests: [...reviews] };
  const before = recorder.observedState.reconciled;
  const unreviewed = before?.unreviewed;

  // A run with nothing to do pushes nothing, so only a new commit notes its rules.
  const hasNewRules = before?.commit !== commit && [...state.roles.values()].some(hasRules);
  const hasHadRules = before?.has_had_rules === true || hasNewRules;

  const missing = [...missingSecrets].sort();
  recorder.reconciled({
    v: STORED_FORMAT,
    generation,
    commit,
    missing_secrets: missing,
    ...merged,
    ...(unreviewed && { unreviewed }),
    ...(hasHadRules && { has_had_rules: true }),
    ...(before?.admitted_commit && { admitted_commit: before.admitted_commit }),
  });
}
