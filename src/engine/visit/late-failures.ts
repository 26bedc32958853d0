import { inParallel } from "../../kit/in-parallel.ts";
import type { UnitRollback } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { watchedProcesses, withReplacedProcesses } from "../../model/node/watched-processes.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { declaredService } from "../../resources/declared-services.ts";
import type { Unit } from "../../units/contract.ts";
import { confirmDamage } from "../isolation/confirm-damage.ts";
import { withDamage } from "../isolation/describe-damage.ts";
import type { Isolation } from "../isolation/isolation.ts";
import { withToleratedChecks } from "../node/health-expectation.ts";
import { buildNodeReport } from "../node/node-report.ts";
import { compareWithFacts, driftReport, type ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { type CheckCache, rolesToCheck } from "./check-cache.ts";
import { applySteps } from "./converge-node.ts";
import { withOpening } from "./decide-rollback.ts";
import { outcomeWithoutSteps } from "./determine-node-outcome.ts";
import { type ApplyAttemptContext, finishedVisitMarker, type VisitResult } from "./markers.ts";
import { judgeRollback, rollBackAfterLateFailure } from "./rollback.ts";
import { findLostResources, whyNeverReversed } from "./side-effects.ts";
import { waitFor } from "./waits.ts";

/** The longest time after its verification for which a node is watched. */
const MAX_WATCH_MS = 300_000;
/** A watched node is judged at this interval, so that it is rolled back soon after it fails. */
const WATCH_STEP_MS = 10_000;

/** A successful visit of this run. */
export interface AppliedVisit {
  readonly target: RolloutTarget;
  readonly attempt: ApplyAttemptContext;
  /** The rollback script that is still on the node, or null if there is none. */
  readonly rollback: UnitRollback | null;
  readonly withheld?: string | undefined;
  readonly verifiedAt: Date;
  /** How often each unit or container had been restarted after a crash by then. Those that never were are left out. */
  readonly restarts: ReadonlyMap<string, number>;
  readonly isolation: Isolation | null;
}

export interface LateCheckScope {
  /** The visits that are checked again in any case. */
  readonly canaries: readonly AppliedVisit[];
  /** All successful visits of the rollout in this run, including the canaries. */
  readonly applied: readonly AppliedVisit[];
  /** The nodes that were just checked for another unit. */
  readonly alreadyRead: Set<string>;
  readonly mayContinue: () => Promise<boolean>;
}

/** Returns what a later check of a node is compared with. Call it as soon as the node is verified. */
export function lateCheckBaselineOf(
  node: string,
  cache: CheckCache,
  run: RunContext,
): Pick<AppliedVisit, "verifiedAt" | "restarts"> {
  const observation = cache.observation(node);
  const observed = observation?.kind === "observed" ? observation.observed : null;
  const processes = observed === null ? [] : watchedProcesses(observed.facts);
  const restarts = processes.flatMap(({ key, restarts }) => (restarts === 0 ? [] : [[key, restarts] as const]));
  return { verifiedAt: run.clock.now(), restarts: new Map(restarts) };
}

/** Marks the units and containers that have crashed since a visit, which fail it as they would during its health wait. */
export function withRestartsSince(observed: ObservedNode, { restarts }: AppliedVisit): ObservedNode {
  const { work, facts, startedAt, finishedAt } = observed;
  const marked = withReplacedProcesses(facts, (process) => process.restarts > (restarts.get(process.key) ?? 0));
  return compareWithFacts(work, marked, startedAt, finishedAt);
}

/**
 * Checks the canaries again, rolls back those that have failed since, and returns their results. If there are any, the
 * other nodes may only be younger, so each is watched until it has had the change as long as a failed one.
 */
export async function rollBackLateFailures(
  unit: Unit,
  { canaries, applied, alreadyRead, mayContinue }: LateCheckScope,
  cache: CheckCache,
  run: RunContext,
): Promise<readonly VisitResult[]> {
  const context = { unit, cache, run };
  const ageOf = ({ verifiedAt }: AppliedVisit): number => run.clock.now().getTime() - verifiedAt.getTime();
  cache.forget(nodesOf(canaries).filter((node) => !alreadyRead.has(node)));
  for (const node of nodesOf(canaries)) alreadyRead.add(node);

  const broken = await findFailures(canaries, context);
  if (broken.length === 0) return [];

  const watchMs = Math.min(MAX_WATCH_MS, Math.max(...broken.map(({ visit }) => ageOf(visit))));
  const results = await inParallel(broken, run.parallel, (failure) => rollBack(failure, context));
  let watched = applied.filter((visit) => !broken.some((failure) => failure.visit.target === visit.target));

  // The first pass does not wait, so that no node that has already failed waits for the others.
  const remainingMs = new Map<AppliedVisit, number>();
  while (watched.length > 0 && (await mayContinue())) {
    const passes = await inParallel(watched, run.parallel, async (visit) => {
      const leftMs = Math.min(remainingMs.get(visit) ?? Number.POSITIVE_INFINITY, watchMs - ageOf(visit));
      const waitMs = remainingMs.has(visit) ? Math.min(leftMs, WATCH_STEP_MS) : 0;
      remainingMs.set(visit, leftMs - waitMs);
      const isAnswered = await readAfter(waitMs, visit.target.node, context);
      const [failure] = isAnswered ? await findFailures([visit], context) : [];
      if (failure !== undefined) results.push(await rollBack(failure, context));
      return isAnswered && failure === undefined && leftMs > waitMs ? [visit] : [];
    });
    watched = passes.flat();
  }
  return results;
}

interface Context {
  readonly unit: Unit;
  readonly cache: CheckCache;
  readonly run: RunContext;
}

interface LateFailure extends Pick<VisitResult, "outcome"> {
  readonly visit: AppliedVisit;
  readonly found: ObservedNode;
}

function nodesOf(visits: readonly AppliedVisit[]): readonly string[] {
  return visits.map(({ target }) => target.node);
}

/** Lets a node wait, and makes sure that its next check is from after that. Returns false if it did not answer. */
async function readAfter(waitMs: number, node: string, { unit, cache, run }: Context): Promise<boolean> {
  const before = cache.observedFor(unit, node);
  cache.forget([node]);
  if (waitMs <= 0) return true;
  const waited = before && (await applySteps(before, [], run, waitFor(waitMs)));
  if (waited?.kind === "done") cache.keep(waited.after, run);
  return waited?.kind === "done";
}

/** Judges visits by the latest checks of their nodes. A node that does not answer has not failed. */
async function findFailures(visits: readonly AppliedVisit[], { unit, cache, run }: Context): Promise<LateFailure[]> {
  const checks = await cache.check(nodesOf(visits), run, unit.kind === "patch" ? null : rolesToCheck(unit));
  const answered = visits.filter((_, index) => checks[index]?.outcome === null);
  const failures = await inParallel(answered, run.parallel, async (visit) => {
    const observed = cache.observedFor(unit, visit.target.node);
    if (observed === null) return [];
    const found = withToleratedChecks(withRestartsSince(observed, visit), cache.awaitingCure.get(visit.target.node));
    const judged = await judgeOtherRoles({ visit, found, outcome: outcomeWithoutSteps(found, run) }, run);
    const { outcome } = judged;
    if (outcome.outcome === "converged") return [];
    return { ...judged, outcome: { ...outcome, message: `it was applied, and failed soon after: ${outcome.message}` } };
  });
  return failures.flat();
}

/** Only the services of other roles show that a change has failed late. Their checks are witnesses, and other drift is not its doing. */
async function judgeOtherRoles(own: LateFailure, run: RunContext): Promise<LateFailure> {
  const { visit, found } = own;
  const isolation = isolationOf(visit);
  if (isolation === null || own.outcome.outcome !== "converged") return own;

  const { unit, before } = isolation;
  const counts = (entry: DriftEntry): boolean =>
    declaredService(entry.resource.spec) !== null && !isolation.isDue(entry);
  const first = { ...found, work: { ...found.work, queries: before.work.queries } };
  const damage = await confirmDamage(isolation, first, run, counts);
  const outcome = withDamage(own.outcome, damage, { unit, first }, run);
  const withheld = whyNeverReversed({ unit, target: visit.target }, isolation);
  return { visit: withheld === null ? visit : { ...visit, rollback: null, withheld }, found: damage.after, outcome };
}

/** A visit answers for the other roles until another unit changes the node. */
function isolationOf({ isolation, attempt, verifiedAt }: AppliedVisit): Isolation | null {
  const markers = attempt.neighbors?.markers() ?? [];
  return markers.some(({ at }) => Date.parse(at) > verifiedAt.getTime()) ? null : isolation;
}

/** Rolls back a visit that has succeeded on its node, but has caused this failure elsewhere. */
export async function rollBackVisit(visit: AppliedVisit, failure: NodeOutcome, context: Context): Promise<VisitResult> {
  const { unit, cache, run } = context;
  const { node } = visit.target;
  cache.forget([node]);
  const [check] = await cache.check([node], run, rolesToCheck(unit));
  const found = check?.outcome === null ? cache.observedFor(unit, node) : null;
  if (found !== null) return rollBack({ visit, found, outcome: failure }, context);

  const message = `${failure.message}; the next run judges it again: ${check?.outcome?.message}`;
  return { outcome: { node, outcome: "unknown", message }, marker: null, newReport: null, drift: [] };
}

async function rollBack(
  { visit, found, outcome: died }: LateFailure,
  { unit, cache, run }: Context,
): Promise<VisitResult> {
  const { target, attempt, rollback, withheld } = visit;
  const isolation = isolationOf(visit);
  const work = { ...found.work, queries: (isolation?.before ?? found).work.queries };

  const failure = withOpening(died, found, { unit, digest: target.digest, earlier: attempt.earlier });
  const ended = await rollBackAfterLateFailure(failure, { ...found, work }, { unit, rollback, withheld }, run);
  const { outcome, after } = await judgeRollback(
    ended,
    { unit, isolation: ended.after?.facts === found.facts ? null : isolation },
    run,
  );

  const last = after ?? found;
  const marker = finishedVisitMarker({
    unit,
    target,
    attempt,
    grade: "transition",
    acted: true,
    after: last,
    outcome,
    lost: findLostResources(isolation, last),
    run,
  });

  const whole = cache.forAllUnits(await cache.withRemainingChecks(last, run));
  cache.store(target.node, whole, run);
  const drift = [driftReport(last, run, { dryRun: false, stage: "after" })];
  return { outcome, marker, newReport: buildNodeReport(whole.observed, run.secrets), drift };
}
