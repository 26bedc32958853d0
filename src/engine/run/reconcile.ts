import type { DesiredState } from "../../desired/desired-state.ts";
import type { DriftReport } from "../../model/node/drift-report.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { rolloutId } from "../../model/unit.ts";
import type { StartingPlan } from "../../plan/fleet/attempts.ts";
import { attemptsOf } from "../../plan/fleet/attempts.ts";
import type { FleetPlan, PlanOptions, UnitNext, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { finishedParcels, planFleet, visitKey } from "../../plan/fleet/planner.ts";
import { type ReconciledUnit, unfinishedNodes, unitAfter } from "../../plan/fleet/unit-after.ts";
import { groupsRolledBack } from "../../plan/groups/groups.ts";
import { countSignals } from "../../plan/rollout/holder.ts";
import { courseOf, type UnitCourse } from "../../plan/rollout/progress.ts";
import type { RunContext } from "../node/run-context.ts";
import { type HandedWave, handOut, isForOthers } from "../shards/hand-out.ts";
import type { NodeCheck } from "../visit/node-check.ts";
import type { Visits } from "../visit/visits.ts";
import { restore } from "./drains.ts";
import { runWaves, together } from "./joint-waves.ts";
import type { RolloutRun, Visit } from "./rollout-run.ts";
import type { RunRecorder } from "./run-recorder.ts";
import { type Stop, StopCheck } from "./stop-check.ts";
import { endOwnerless, endSuperseded } from "./superseded.ts";

export interface ReconcileRequest {
  readonly state: DesiredState;
  /** Of main; null: what is carried out was never merged, and ends no rollout of main. */
  readonly commit: string | null;
  readonly actor: string;
  /** Opened by the same run, under the lock. */
  readonly recorder: RunRecorder;
  readonly visits: Visits;
  /** Milliseconds; null: as long as it takes. */
  readonly budgetMs: number | null;
  /** What the run is about, and whether drift on nodes is repaired; left out: all, as `drift.heal` says. */
  readonly options?: PlanOptions;
  /** Read before anything is planned: what changed on them is known then. */
  readonly checkFirst?: readonly string[];
  /** References that this run has no value for: what names them waits. */
  readonly missingSecrets: ReadonlySet<string>;
  /** The merge run sets what is reconciled (DESIGN §3.1); a run over chosen nodes does not. */
  readonly marksReconciled: boolean;
  /** For the record, beside its beginning; null or left out: nothing. */
  readonly remark?: string | null;
  /** Somebody asked this process to end. */
  readonly interrupted?: () => boolean;
  /** Gates that were bypassed for a unit before this run: recorded with the waves that it forms. */
  readonly overrides?: RolloutRun["overrides"];
  readonly reviews?: RolloutRun["reviews"];
  /** Waves of more nodes than `size` are for other processes: the run ends with the first. Left out: it carries out all itself. */
  readonly shards?: { readonly size: number; readonly take: (wave: HandedWave) => void };
  /** What other processes of this run did: this one brings it to an end, and begins nothing. Left out: it carries out what is due. */
  readonly done?: readonly Visit[];
}

export interface ReconcileResult {
  readonly run_id: string;
  readonly generation: number;
  readonly commit: string | null;
  /** In the order of the run. */
  readonly units: readonly ReconciledUnit[];
  /** Of the rollouts that the run was at work on. */
  readonly courses: readonly UnitCourse[];
  readonly outcomes: readonly (NodeOutcome & { readonly unit: string })[];
  readonly reports: readonly DriftReport[];
  /** Why the run ended before it was finished; null: it was. */
  readonly stopped: Stop | null;
  /** Nodes that are due and were not brought to an end, by unit. */
  readonly unfinished: readonly { readonly unit: string; readonly nodes: readonly string[] }[];
  /** Nodes that did not answer and were due, or were to be read. */
  readonly silent: readonly string[];
  /** Nodes that were changed without a record of it: the next run reads them again. */
  readonly unrecorded: readonly string[];
  /** Why heartbeats and reports could not be published; null: they were. */
  readonly unpublished: { readonly code: string; readonly message: string } | null;
  readonly damaged: RunRecorder["observedState"]["damaged"];
}

/**
 * The merge run (DESIGN §3.4, §5): all that is due, unit by unit, each in its waves, planned anew from the record after each.
 * Resumable: a run that stops anywhere is continued by the next one. Exceptions are bugs and broken adapters.
 */
export async function reconcile(request: ReconcileRequest, run: RunContext): Promise<ReconcileResult> {
  return new Reconciliation(request, run).run();
}

class Reconciliation {
  readonly #request: ReconcileRequest;
  readonly #run: RunContext;
  readonly #stopCheck: StopCheck;
  readonly #startedAt: Date;
  readonly #visits: Visit[];
  /** {@link visitKey}: each is visited once in a run, so that it ends. */
  readonly #visited = new Set<string>();
  readonly #atWork: Set<string>;
  readonly #unreachable = new Set<string>();
  /** Whether this run says that it began what main asks for. */
  #marks = false;
  readonly #isFirstRun: boolean;
  #finished: ReadonlySet<string> = new Set();
  #planned: { readonly of: string; readonly plan: FleetPlan } | null = null;

  constructor(request: ReconcileRequest, run: RunContext) {
    const { budgetMs, interrupted = () => false, done = [] } = request;
    this.#request = request;
    this.#isFirstRun = request.recorder.observedState.reconciled?.generation !== request.state.fleet.generation;
    this.#visits = [...done];
    this.#atWork = new Set(done.map(({ unit }) => unit));
    this.#run = run;
    this.#startedAt = run.clock.now();
    const deadline = budgetMs === null ? null : new Date(run.clock.now().getTime() + budgetMs);
    this.#stopCheck = new StopCheck({ clock: run.clock, deadline, lock: run.lock ?? null, interrupted });
  }

  async run(): Promise<ReconcileResult> {
    const { recorder, state, commit, marksReconciled, remark, reviews = [], checkFirst = [], done } = this.#request;
    const { generation } = state.fleet;
    // Nobody looks again at what a merge changed once it is marked: a run that ends before leaves both to the next one.
    const hasLooked = done === undefined ? await this.#checkNodes(checkFirst) : checkFirst.length === 0;
    this.#marks = marksReconciled && hasLooked;
    if (state.parcels.size > 0) this.#finished = finishedParcels(this.#plan());
    const before = recorder.revision;
    if (this.#marks) this.#markReconciled(reviews);
    if (commit !== null) {
      const { units, ownerless } = this.#plan();
      for (const plan of units) endSuperseded(plan, recorder);
      endOwnerless(ownerless, recorder);
    }
    const isRecorded =
      recorder.revision === before ||
      (await this.#pushObservedState(
        `chore(reconcile): generation ${generation} starts${remark ? ` (${remark})` : ""}`,
      ));
    const mayBegin = isRecorded && done === undefined;
    if (mayBegin) await this.#checkNodes([...new Set(this.#plan().units.flatMap(({ unread }) => unread))]);
    // What operators said during the last wave comes with its record.
    while (await this.#finishDueRollouts(mayBegin));
    // Other processes of this run may have to get the lock.
    return this.#result(await recorder.publish(this.#request.shards === undefined));
  }

  /** All that is due, and the end of it; true: operators have said something meanwhile. */
  async #finishDueRollouts(mayBegin: boolean): Promise<boolean> {
    const { recorder, state, reviews = [] } = this.#request;
    if (mayBegin) await this.#restoreDrained();
    const isThrough = mayBegin && (await this.#runRollouts());
    for (const { unit, next, rollout } of this.#plan(new Set()).units) {
      const isSaid =
        recorder.observedState.rollouts.get(rolloutId(unit.id, unit.digest))?.at(-1)?.event === "completed";
      if (this.#atWork.has(unit.id) && next.kind === "nothing" && rollout?.state === "completed" && !isSaid)
        recorder.append(unit.id, unit.digest, { event: "completed" });
    }
    if (this.#marks && reviews.length > 0 && !this.#status().units.some(({ next }) => YET_TO_BEGIN.has(next.kind)))
      this.#markReconciled([]);
    // Once more, with the last board; after a lost lock the record is another run's.
    const isOurs = this.#stopCheck.stop?.reason !== "lock-lost";
    const signalCount = this.#signalCount;
    await Promise.all([
      isOurs && this.#pushObservedState(`chore(reconcile): generation ${state.fleet.generation} ends`),
      this.#request.visits.forgetRollbacks(this.#run),
    ]);
    return isThrough && this.#stopCheck.stop === null && this.#signalCount !== signalCount;
  }

  get #signalCount(): number {
    return countSignals(this.#request.recorder.observedState, this.#run.runId);
  }

  /** `reviews`: of what it asks for, for whatever begins in a later run. */
  #markReconciled(reviews: RolloutRun["reviews"]): void {
    const { recorder, state, commit, missingSecrets } = this.#request;
    if (commit === null) return;
    const { generation } = state.fleet;
    const merged = reviews.length === 0 ? {} : { pull_requests: [...reviews] };
    recorder.reconciled({ v: 1, generation, commit, missing_secrets: [...missingSecrets].sort(), ...merged });
  }

  /** Puts back the healthy nodes that an earlier run left out of service, except those that this run changes again. */
  async #restoreDrained(): Promise<void> {
    const { state, recorder } = this.#request;
    for (const { name: node } of state.nodes) {
      const marker = recorder.observedState.states.get(node)?.markers.find(({ drained }) => drained !== undefined);
      if (marker === undefined || !(await this.#stopCheck.mayGoOn())) continue;
      if (this.#plan().units.some((plan) => plan.unit.id === marker.unit && attemptsOf(plan).flat().includes(node)))
        continue;
      const message = await restore(node, { ...this.#request, run: this.#run });
      if (message !== null)
        this.#visits.push({ unit: marker.unit, outcome: { node, outcome: "failed", message }, reports: [] });
    }
  }

  /** False: the run ends before it. */
  async #checkNodes(names: readonly string[]): Promise<boolean> {
    if (names.length === 0) return true;
    if (!(await this.#stopCheck.mayGoOn())) return false;
    this.#run.progress.event({ kind: "begin", task: "check", nodes: names });
    const { recorder, visits } = this.#request;
    const checks = await visits.check(names, this.#run);
    for (const check of checks) {
      const { node, outcome } = check;
      recorder.recordCheck(check);
      if (outcome !== null && !OUTCOMES[outcome.outcome].observed) this.#unreachable.add(node);
    }
    return true;
  }

  /** False: the run ends here, whatever is due. */
  async #runRollouts(): Promise<boolean> {
    const { state, commit, actor, visits, recorder, overrides = new Map(), reviews = [] } = this.#request;
    const onNode = (visit: Visit): void => void this.#visits.push(visit);
    const shared = { visited: this.#visited, canaries: new Map(), stopCheck: this.#stopCheck, run: this.#run, onNode };
    const context = { state, commit, actor, visits, recorder, overrides, reviews, read: new Set<string>(), ...shared };
    this.#begin();
    for (;;) {
      const { units } = this.#plan();
      // A group that was never merged has no say over rollouts of main.
      const back = commit === null ? [] : groupsRolledBack(units);
      for (const { unit, digest, event } of back) {
        recorder.append(unit, digest, event);
        // Going back is another visit.
        for (const { name } of state.nodes) this.#visited.delete(visitKey(unit, name));
      }
      if (back.length > 0) continue;
      const plans = this.#starting(units);
      if (plans.length === 0) return true;
      const end = await this.#applyPlans(plans, { ...context, drains: context, signalCount: this.#signalCount });
      if (end === "handed-out" || this.#stopCheck.stop !== null) return false;
      if (end === "silent") for (const plan of plans) await this.#findAnswering(plan);
    }
  }

  async #applyPlans(plans: readonly StartingPlan[], context: RolloutRun): Promise<"ended" | "silent" | "handed-out"> {
    const { shards } = this.#request;
    const [first] = plans;
    if (shards === undefined || first === undefined || !isForOthers(first, shards.size, context.state))
      return (await runWaves(plans, context)) ? "ended" : "silent";
    const wave = await handOut(first, shards.size, context);
    if (wave === null) return "ended";
    shards.take(wave);
    return "handed-out";
  }

  /** Whose waves are next; earlier versions of them end. */
  #starting(units: readonly UnitPlan[]): readonly StartingPlan[] {
    const { recorder, commit } = this.#request;
    const plans = together(units, recorder);
    for (const plan of plans) {
      this.#atWork.add(plan.unit.id);
      if (commit !== null) endSuperseded(plan, recorder);
    }
    return plans;
  }

  /** A canary is silent: the next ones are looked at side by side, else a dead site costs a time-out a node. A look harms nothing. */
  async #findAnswering({ unit }: UnitPlan): Promise<void> {
    const next = this.#plan().units.find((plan) => plan.unit.id === unit.id)?.next;
    const names = next?.kind === "start" ? next.waves.flat().slice(0, this.#run.parallel) : [];
    const checks = await this.#request.visits.check(names, this.#run);
    // What was read counts, also for units that this is not about.
    for (const { node, newReport } of checks) if (newReport !== null) this.#request.recorder.report(node, newReport);
    for (const check of checks.filter(isUnreachable)) {
      this.#visited.add(visitKey(unit.id, check.node));
      this.#request.recorder.heartbeat(check.outcome);
      this.#visits.push({ unit: unit.id, outcome: check.outcome, reports: [] });
    }
  }

  #begin(): void {
    const nodes = this.#plan().units.flatMap(({ next }) =>
      next.kind === "start" ? next.targets.map(({ node }) => node) : [],
    );
    if (nodes.length > 0) this.#run.progress.event({ kind: "begin", task: "reconcile", nodes });
  }

  /** `visited`: none, for what the next run would do. */
  #plan(visited: ReadonlySet<string> = this.#visited): FleetPlan {
    const { state, recorder, missingSecrets, options = { heal: state.fleet.drift.heal } } = this.#request;
    const now = this.#run.clock.now();
    // Of a large fleet it takes a second, and a run asks several times while nothing happens.
    const of = [recorder.revision, visited.size, Math.floor(now.getTime() / 1000)].join(" ");
    if (this.#planned?.of !== of)
      this.#planned = {
        of,
        plan: planFleet(state, recorder.observedState, now, {
          startedAt: this.#startedAt,
          ...options,
          missingSecrets,
          visited,
          finished: this.#finished,
          isFirstRun: this.#isFirstRun,
        }),
      };
    return this.#planned.plan;
  }

  /** How units stand now, on all of their nodes, whichever were asked for. */
  #status(): FleetPlan {
    const { state, recorder, missingSecrets, options = { heal: state.fleet.drift.heal } } = this.#request;
    const { nodes, isExplicit: _isExplicit, ...asked } = options;
    // Drift that `apply NODE` leaves behind is not due: the next `reconcile` would not repair it.
    const everywhere = nodes === undefined ? options : { ...asked, heal: state.fleet.drift.heal };
    const wanted = { ...everywhere, missingSecrets, silentStay: true, keepsHours: true, startedAt: this.#startedAt };
    return planFleet(state, recorder.observedState, this.#run.clock.now(), wanted);
  }

  async #pushObservedState(message: string): Promise<boolean> {
    return this.#stopCheck.recorded(await this.#request.recorder.flush(message));
  }

  #result(published: Awaited<ReturnType<RunRecorder["publish"]>>): ReconcileResult {
    const { state, commit, recorder } = this.#request;
    const plan = this.#plan(new Set());
    const unreachable = this.#visits.filter(({ outcome }) => !OUTCOMES[outcome.outcome].observed);
    return {
      run_id: this.#run.runId,
      generation: state.fleet.generation,
      commit,
      units: this.#status().units.map(unitAfter),
      courses: plan.units.flatMap(({ unit, rollout }) =>
        rollout !== null && this.#atWork.has(unit.id) ? [courseOf(rollout)] : [],
      ),
      outcomes: this.#visits.map(({ unit, outcome }) => ({ unit, ...outcome })),
      reports: this.#visits.flatMap(({ reports }) => reports),
      stopped: this.#stopCheck.stop,
      unfinished: plan.units.flatMap(unfinishedNodes),
      silent: [...new Set([...this.#unreachable, ...unreachable.map(({ outcome }) => outcome.node)])].sort(),
      unrecorded: recorder.unrecorded(),
      unpublished: published.kind === "failed" ? { code: published.code, message: published.message } : null,
      damaged: recorder.observedState.damaged,
    };
  }
}

const YET_TO_BEGIN: ReadonlySet<UnitNext["kind"]> = new Set(["start", "waiting", "out-of-hours"]);

function isUnreachable(check: NodeCheck): check is NodeCheck & { readonly outcome: NodeOutcome } {
  return check.outcome !== null;
}
