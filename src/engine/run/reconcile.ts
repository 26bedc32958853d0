import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import type { ReadyUnitPlan } from "../../plan/fleet/attempts.ts";
import { readyUnitPlans } from "../../plan/fleet/attempts.ts";
import { companionsOf } from "../../plan/fleet/companions.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { groupRollbackSignals } from "../../plan/groups/groups.ts";
import { countSignals } from "../../plan/rollout/holder.ts";
import { withUpgradePaths } from "../../plan/upgrades/recorded-paths.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import { RepairQueue } from "../deployed/repair-queue.ts";
import { runRepairWaves } from "../deployed/repair-wave.ts";
import type { RunContext } from "../node/run-context.ts";
import { shouldShardWave, startShardedWave } from "../shards/sharded-wave.ts";
import type { NodeCheckResult } from "../visit/node-check.ts";
import { updateRecordedHealth } from "../witnesses/recorded-health.ts";
import { Witnesses } from "../witnesses/witnesses.ts";
import { deleteAbandonedRollbacks } from "./abandoned-rollbacks.ts";
import { listRepeatedDrains } from "./drains.ts";
import { runPlans, selectJointPlans } from "./joint-waves.ts";
import { logMergedTrials } from "./merged-trials.ts";
import type { ReconcileRequest } from "./reconcile-request.ts";
import type { ReconcileResult, RunHistory } from "./reconcile-result.ts";
import { reconcileResult } from "./reconcile-result.ts";
import type { DrainContext, FinishedVisit, RolloutRun } from "./rollout-run.ts";
import { RunDrains } from "./run-drains.ts";
import { logRunEnd, logRunStart } from "./run-log.ts";
import { RunPlans } from "./run-plans.ts";
import type { FlushPlace } from "./run-recorder.ts";
import { StopCheck } from "./stop-check.ts";
import { endSupersededRollouts } from "./superseded.ts";
import { WaveCompanions } from "./wave-companions.ts";

/**
 * Applies every unit that is due, wave by wave, and plans again from observed state after each wave. A run may stop at
 * any point, and the next one continues it. Failures of nodes are part of the result, so only bugs and broken adapters
 * throw.
 */
export async function reconcile(request: ReconcileRequest, run: RunContext): Promise<ReconcileResult> {
  return new Reconciliation(request, run).run();
}

class Reconciliation {
  #request: ReconcileRequest;
  readonly #run: RunContext;
  readonly #plans: RunPlans;
  readonly #stopCheck: StopCheck;
  readonly #history: RunHistory;

  constructor(request: ReconcileRequest, run: RunContext) {
    const { budgetMs, interrupted = () => false, done = [] } = request;
    this.#request = request;
    this.#run = { ...run, drainsOn: (host) => listRepeatedDrains(host, { ...this.#request, run }) };
    this.#plans = new RunPlans(request, run.clock);
    this.#history = {
      visits: [...done],
      startedUnits: new Set(done.map(({ unit }) => unit)),
      unreachable: new Set(),
      witnesses: [],
    };
    const deadline = budgetMs === null ? null : new Date(run.clock.now().getTime() + budgetMs);
    this.#stopCheck = new StopCheck({ clock: run.clock, deadline, lock: run.lock ?? null, interrupted });
  }

  async run(): Promise<ReconcileResult> {
    const { recorder, done, visits } = this.#request;
    this.#request = { ...this.#request, state: withUpgradePaths(this.#request.state, recorder.observedState) };
    visits.checks.followUpgradePaths(recorder.observedState);
    await deleteAbandonedRollbacks(this.#request, this.#run);

    const isRecorded = await this.#recordStart();
    if (isRecorded && done === undefined) await this.#applyEverythingDue();
    else await this.#recordEnd(false);

    const published = await recorder.publish(!this.#isLockNeeded);
    const end = { runId: this.#run.runId, stopped: this.#stopCheck.stop, published };
    return reconcileResult(this.#request, this.#history, this.#plans, end);
  }

  /** Returns false if the push failed. */
  async #recordStart(): Promise<boolean> {
    const { recorder, state, remark, checkFirst = [], done } = this.#request;
    // No later run checks these nodes once the commit is recorded, so a run that stops early leaves both steps to the next one.
    const hasChecked = done === undefined ? await this.#checkNodes(checkFirst) : checkFirst.length === 0;
    if (!hasChecked) this.#request = { ...this.#request, marksReconciled: false };
    this.#plans.noteFinishedParcels();

    const before = recorder.revision;
    logRunStart(this.#request, this.#plans);
    // Every wave pushes before it changes a node, and so does the end of the run. Only a remark needs its own commit.
    if (recorder.revision === before || !remark) return true;
    return this.#push(`chore(reconcile): generation ${state.fleet.generation} starts (${remark})`);
  }

  /** Runs all due rollouts. The final push may fetch a signal that an operator sent during the last wave, and then the run continues. */
  async #applyEverythingDue(): Promise<void> {
    const repairs = new RepairQueue(this.#request.options?.isExplicit ? [] : this.#plans.current().units);
    const drains = new RunDrains({
      request: () => this.#request,
      run: this.#run,
      plans: this.#plans,
      repairs,
      stopCheck: this.#stopCheck,
      checkNode: (node) => this.#checkNodes([node]),
      onNode: (visit) => void this.#history.visits.push(visit),
    });

    const unreadNodes = new Set(this.#plans.current().units.flatMap(({ unread }) => unread));
    await this.#checkNodes([...unreadNodes]);

    if (this.#request.marksReconciled) await drains.takeOutDownNodes();

    const witnesses = new Witnesses(() => drains.context(), this.#plans);
    for (;;) {
      await drains.putBackFinished();
      const isFinished = await this.#runRollouts(repairs, drains, witnesses);
      await witnesses.finish();
      if (this.#stopCheck.stop === null)
        await updateRecordedHealth(witnesses.findings, drains.context(), this.#request.marksReconciled);
      await this.#request.visits.selfChecks.record(this.#run);
      this.#history.witnesses = witnesses.findings;

      const signalsBefore = this.#signalCount;
      await this.#recordEnd(isFinished);

      const hasNewSignal = this.#signalCount !== signalsBefore;
      if (!isFinished || this.#stopCheck.stop !== null || !hasNewSignal) return;
    }
  }

  /** Pushes the final board, and deletes the rollback scripts that are no longer needed. */
  async #recordEnd(isFinished: boolean): Promise<void> {
    const { state, visits } = this.#request;
    const { stop } = this.#stopCheck;
    logRunEnd(this.#request, this.#plans, this.#history.startedUnits, !isFinished || stop !== null);

    const place = this.#isLockNeeded ? "any" : "last";
    await Promise.all([
      // After the lock is lost, observed state belongs to another run.
      stop?.reason !== "lock-lost" && this.#push(`chore(reconcile): generation ${state.fleet.generation} ends`, place),
      visits.forgetRollbacks(this.#run),
    ]);
  }

  /** The jobs of a sharded wave may still need the lock after this process. */
  get #isLockNeeded(): boolean {
    return this.#request.shards !== undefined || this.#request.keepsLock === true;
  }

  async #push(message: string, place?: FlushPlace): Promise<boolean> {
    return this.#stopCheck.recorded(await this.#request.recorder.flush(message, place));
  }

  get #signalCount(): number {
    return countSignals(this.#request.recorder.observedState, this.#run.runId);
  }

  /** Checks the nodes and records what they report. Returns false if the run has to stop first. */
  async #checkNodes(names: readonly string[]): Promise<boolean> {
    if (names.length === 0) return true;
    if (!(await this.#stopCheck.mayContinue())) return false;
    this.#run.progress.event({ kind: "begin", task: "check", nodes: names });

    const { recorder, visits } = this.#request;
    const checks = await visits.checks.check(names, this.#run);
    for (const check of checks) {
      const { node, outcome } = check;
      recorder.recordCheck(check);
      if (outcome !== null && !OUTCOMES[outcome.outcome].observed) this.#history.unreachable.add(node);
    }
    return true;
  }

  /** Runs waves until nothing is due. Returns false if the run has to end while work remains. */
  async #runRollouts(repairs: RepairQueue, drains: RunDrains, witnesses: Witnesses): Promise<boolean> {
    const { state, commit, actor, visits, recorder, overrides = new Map(), reviews = [] } = this.#request;
    const context = {
      state,
      commit,
      actor,
      visits,
      recorder,
      overrides,
      reviews,
      read: new Set<string>(),
      visited: this.#plans.visited,
      appliedVisits: new Map(),
      witnesses,
      stopCheck: this.#stopCheck,
      run: this.#run,
      onNode: (visit: FinishedVisit): void => void this.#history.visits.push(visit),
    };

    this.#announceNodes();
    for (;;) {
      await this.#followUpgradePaths();
      const { units } = this.#plans.current();
      const isPlanOutdated = this.#rollBackGroups(units) || units.some((plan) => logMergedTrials(plan, this.#request));
      if (isPlanOutdated) continue;

      const rolloutRun = {
        ...context,
        state: this.#request.state,
        drains: drains.context(),
        signalCount: this.#signalCount,
      };
      const hasTurn =
        (await this.#cureNext(witnesses, units, rolloutRun)) || (await this.#repairNext(repairs, units, rolloutRun));
      if (hasTurn && this.#stopCheck.stop !== null) return false;
      if (hasTurn) continue;

      const plans = this.#noteStarts(selectJointPlans(units, recorder));
      // A node that comes back lets the others of its role continue.
      if (plans.length === 0 && !(await drains.putBackRemaining())) return true;

      const end = await this.#applyPlans(plans, rolloutRun);
      if (end === "handed-out" || this.#stopCheck.stop !== null) return false;
    }
  }

  /** Checks the nodes again whose next upgrade has changed. What they report may change their path once more. */
  async #followUpgradePaths(): Promise<void> {
    const { recorder, visits } = this.#request;
    await this.#checkNodes(visits.checks.followUpgradePaths(recorder.observedState));
    visits.checks.followUpgradePaths(recorder.observedState);
    this.#request = { ...this.#request, state: withUpgradePaths(this.#request.state, recorder.observedState) };
  }

  /** Logs the rollbacks that failed upgrade groups call for. Returns whether there were any. */
  #rollBackGroups(units: readonly UnitPlan[]): boolean {
    const { state, commit, recorder } = this.#request;
    // An unmerged group must not roll back rollouts of main.
    const signals = commit === null ? [] : groupRollbackSignals(units);
    for (const { unit, digest, event } of signals) {
      recorder.append(unit, digest, event);
      // A rollback visits the nodes a second time.
      for (const { name } of state.nodes) this.#plans.visited.delete(visitKey(unit, name));
    }
    return signals.length > 0;
  }

  /** While checks fail after a change, runs the next wave that may cure them, or judges that change. Returns false if none fail. */
  async #cureNext(witnesses: Witnesses, units: readonly UnitPlan[], context: RolloutRun): Promise<boolean> {
    if (!witnesses.hasIncident) {
      witnesses.forgetFinished(units);
      return false;
    }

    const urgent = await witnesses.selectDuringIncident(units);
    if (urgent !== null) await this.#applyPlans(this.#noteStarts([urgent]), context, false);
    return true;
  }

  /** Runs the next wave of repairs. Returns false if none is due before the next rollout. */
  async #repairNext(
    repairs: RepairQueue,
    units: readonly UnitPlan[],
    context: RolloutRun & { readonly drains: DrainContext },
  ): Promise<boolean> {
    const { commits, options } = this.#request;
    const plans = repairs.next(units, context.state);
    if (plans.length === 0 || commits === undefined) return false;

    const finished = await runRepairWaves(plans, commits, options, context);
    for (const [plan, nodes] of finished) repairs.finish(plan, nodes);
    await this.#checkNodes([...new Set([...finished.values()].flat())]);
    return true;
  }

  async #applyPlans(
    plans: readonly ReadyUnitPlan[],
    context: RolloutRun,
    mayShard = true,
  ): Promise<"ended" | "handed-out"> {
    const shards = mayShard ? this.#request.shards : undefined;
    const [first] = plans;
    if (first === undefined) return "ended";

    const units = this.#plans.onAllNodes().units;
    const fleetWidePlan = units.find(({ unit }) => unit.id === first.unit.id) ?? first;
    const companions = companionsOf(fleetWidePlan, units, {
      state: context.state,
      observedState: context.recorder.observedState,
    });

    // The jobs of a sharded wave apply one unit, so they cannot bring a related role along.
    const hasRelatedRole = companions.some(({ isRelated }) => isRelated);
    const isSharded = shards !== undefined && !hasRelatedRole && shouldShardWave(first, shards.size, context);
    if (!isSharded) {
      const waveCompanions = new WaveCompanions(first.unit.id, companions, readyUnitPlans(units), context);
      const hasAnswer = await runPlans(plans, { ...context, ...waveCompanions.hooks() });
      const isCutOff = !hasAnswer && this.#stopCheck.stop === null;
      if (isCutOff) for (const plan of plans) await this.#skipUnreachableCandidates(plan);
      return "ended";
    }

    const wave = await startShardedWave(first, shards.size, context);
    if (wave === null) return "ended";

    shards.take(wave);
    return "handed-out";
  }

  /** Notes that waves of these units run next, and ends the rollouts of their earlier versions. */
  #noteStarts(plans: readonly ReadyUnitPlan[]): readonly ReadyUnitPlan[] {
    const { recorder, commit } = this.#request;
    for (const plan of plans) {
      this.#history.startedUnits.add(plan.unit.id);
      if (commit !== null) endSupersededRollouts(plan, recorder);
    }
    return plans;
  }

  /**
   * Checks the next candidates in parallel after a canary was unreachable. Otherwise a site that is down would cost one
   * timeout for each node.
   */
  async #skipUnreachableCandidates({ unit }: UnitPlan): Promise<void> {
    const next = this.#plans.current().units.find((plan) => plan.unit.id === unit.id)?.next;
    const names = next?.kind === "start" ? next.waves.flat().slice(0, this.#run.parallel) : [];
    const checks = await this.#request.visits.checks.check(names, this.#run);
    // The reports also count for the other units on those nodes.
    for (const { node, newReport } of checks) if (newReport !== null) this.#request.recorder.report(node, newReport);

    for (const check of checks.filter(isUnreachable)) {
      this.#plans.visited.add(visitKey(unit.id, check.node));
      this.#request.recorder.heartbeat(check.outcome);
      this.#history.visits.push({ unit: unit.id, outcome: check.outcome, reports: [] });
    }
  }

  #announceNodes(): void {
    const actions = this.#plans.current().units.map(({ next }) => next);
    const targets = actions.filter((action) => action.kind === "start").flatMap((action) => action.targets);
    const nodes = targets.map(({ node }) => node);
    if (nodes.length > 0) this.#run.progress.event({ kind: "begin", task: "reconcile", nodes });
  }
}

function isUnreachable(check: NodeCheckResult): check is NodeCheckResult & { readonly outcome: NodeOutcome } {
  return check.outcome !== null;
}
