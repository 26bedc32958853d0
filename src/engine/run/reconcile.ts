import type { DesiredState } from "../../desired/desired-state.ts";
import type { DriftReport } from "../../model/node/drift-report.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { rolloutId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { ReadyUnitPlan } from "../../plan/fleet/attempts.ts";
import { attemptedWaves } from "../../plan/fleet/attempts.ts";
import { companionsOf } from "../../plan/fleet/companions.ts";
import type { FleetPlan, NextUnitAction, PlanOptions, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { finishedParcels, planFleet, visitKey } from "../../plan/fleet/planner.ts";
import { type ReconciledUnit, summarizeUnitAfterRun, unfinishedNodes } from "../../plan/fleet/unit-after.ts";
import { groupRollbackSignals } from "../../plan/groups/groups.ts";
import { countSignals } from "../../plan/rollout/holder.ts";
import { type RolloutSummary, summarizeRollout } from "../../plan/rollout/summarize-rollout.ts";
import type { EarlierCommits } from "../deployed/deployed-fleet.ts";
import { RepairQueue } from "../deployed/repair-queue.ts";
import { runRepairWave } from "../deployed/repair-wave.ts";
import type { RunContext } from "../node/run-context.ts";
import { endExpiredRestarts } from "../restart/end-restarts.ts";
import { shouldShardWave, startShardedWave, type WaveShardSet } from "../shards/sharded-wave.ts";
import type { NodeCheck } from "../visit/node-check.ts";
import type { Visits } from "../visit/visits.ts";
import { restoreDrainedNode } from "./drains.ts";
import { runWaves, selectJointPlans } from "./joint-waves.ts";
import type { FinishedVisit, RolloutRun } from "./rollout-run.ts";
import type { RunRecorder } from "./run-recorder.ts";
import { type RunStopReason, StopCheck } from "./stop-check.ts";
import { endSupersededRollouts, endUndeclaredRollouts } from "./superseded.ts";
import { WaveCompanions } from "./wave-companions.ts";

export type Planner = (state: DesiredState, observedState: ObservedState, now: Date, options: PlanOptions) => FleetPlan;

export interface ReconcileRequest {
  readonly state: DesiredState;
  /** The commit of main, or null for unmerged files, which never end a rollout of main. */
  readonly commit: string | null;
  readonly actor: string;
  /** The recorder that this run opened while it held the fleet lock. */
  readonly recorder: RunRecorder;
  readonly visits: Visits;
  /** Reads the versions that waiting nodes have. Without it, those nodes are not repaired. */
  readonly commits?: EarlierCommits;
  /** The time limit of the run in milliseconds, or null for no limit. */
  readonly budgetMs: number | null;
  /**
   * Selects the nodes and units, and whether drift is repaired. The default is the whole fleet, with `drift.heal` from
   * fleet.yaml.
   */
  readonly options?: PlanOptions;
  /** Replaces `planFleet`, for a run whose work is not declared in the repository. */
  readonly planner?: Planner;
  /** Nodes to check before planning, so that the plan knows what changed on them. */
  readonly checkFirst?: readonly string[];
  /** Secret references without a value in this run. Units that use one of them wait. */
  readonly missingSecrets: ReadonlySet<string>;
  /** Whether the run records its commit as reconciled. A merge run does, and a run over selected nodes does not. */
  readonly marksReconciled: boolean;
  /** A note for the message of the commit that records the start of the run. */
  readonly remark?: string | null;
  /** Returns true once the process has been asked to stop, for example by SIGINT. */
  readonly interrupted?: () => boolean;
  /** Checks that an operator overrode, by unit. They are recorded with the unit's rollout. */
  readonly overrides?: RolloutRun["overrides"];
  readonly reviews?: RolloutRun["reviews"];
  /**
   * Hands the first wave of more than `size` nodes to other jobs, and ends the run there. Without it, this process
   * applies every wave.
   */
  readonly shards?: { readonly size: number; readonly take: (wave: WaveShardSet) => void };
  /**
   * The visits that the jobs of a sharded wave made. When this is set, the run only records their results and starts
   * nothing.
   */
  readonly done?: readonly FinishedVisit[];
}

export interface ReconcileResult {
  readonly run_id: string;
  readonly generation: number;
  readonly commit: string | null;
  /** The status of every unit, in the order of the run. */
  readonly units: readonly ReconciledUnit[];
  /** The waves and node states of each rollout that this run worked on. */
  readonly courses: readonly RolloutSummary[];
  readonly outcomes: readonly (NodeOutcome & { readonly unit: string })[];
  /** Those of the outcomes that come from restoring a deployed version. */
  readonly repairs: readonly NodeOutcome[];
  readonly reports: readonly DriftReport[];
  /** Why the run ended early, or null if it finished. */
  readonly stopped: RunStopReason | null;
  /** The nodes on which each unit is still due. */
  readonly unfinished: readonly { readonly unit: string; readonly nodes: readonly string[] }[];
  /** Nodes that the run tried to reach and that did not answer. */
  readonly silent: readonly string[];
  /** Nodes that were changed although the change could not be recorded. The next run checks them again. */
  readonly unrecorded: readonly string[];
  /** Why heartbeats and reports could not be pushed, or null if they were. */
  readonly unpublished: { readonly code: string; readonly message: string } | null;
  readonly damaged: RunRecorder["observedState"]["damaged"];
}

/**
 * Applies every unit that is due, wave by wave, and plans again from observed state after each wave. A run may stop at
 * any point, and the next one continues it. Failures of nodes are part of the result, so only bugs and broken adapters
 * throw.
 */
export async function reconcile(request: ReconcileRequest, run: RunContext): Promise<ReconcileResult> {
  return new Reconciliation(request, run).run();
}

class Reconciliation {
  readonly #request: ReconcileRequest;
  readonly #run: RunContext;
  readonly #planner: Planner;
  readonly #stopCheck: StopCheck;
  readonly #startedAt: Date;
  readonly #visits: FinishedVisit[];
  /**
   * The {@link visitKey} of each unit and node visited so far. No pair is visited twice, which guarantees that the run
   * ends.
   */
  readonly #visited = new Set<string>();
  readonly #startedUnits: Set<string>;
  /** The nodes that stay out of service for a later visit of this run. Its end puts back those that got none. */
  readonly #leftDrained = new Set<string>();
  readonly #unreachable = new Set<string>();
  /** Whether this run records its commit as reconciled. */
  #marksReconciled = false;
  readonly #isNewGeneration: boolean;
  #finishedParcels: ReadonlySet<string> = new Set();
  #cachedPlan: { readonly key: string; readonly plan: FleetPlan } | null = null;

  constructor(request: ReconcileRequest, run: RunContext) {
    const { budgetMs, interrupted = () => false, done = [] } = request;
    this.#request = request;
    this.#planner = request.planner ?? planFleet;
    this.#isNewGeneration = request.recorder.observedState.reconciled?.generation !== request.state.fleet.generation;
    this.#visits = [...done];
    this.#startedUnits = new Set(done.map(({ unit }) => unit));
    this.#run = run;
    this.#startedAt = run.clock.now();
    const deadline = budgetMs === null ? null : new Date(run.clock.now().getTime() + budgetMs);
    this.#stopCheck = new StopCheck({ clock: run.clock, deadline, lock: run.lock ?? null, interrupted });
  }

  async run(): Promise<ReconcileResult> {
    const { recorder, done, shards } = this.#request;
    const isRecorded = await this.#recordStart();
    if (isRecorded && done === undefined) await this.#applyEverythingDue();
    else await this.#recordEnd();
    // The lock is released with this push, unless the jobs of a sharded wave may still need it.
    return this.#result(await recorder.publish(shards === undefined));
  }

  /** Records the commit as reconciled, and ends the rollouts that main has replaced. Returns false if the push failed. */
  async #recordStart(): Promise<boolean> {
    const { recorder, state, commit, marksReconciled, remark, reviews = [], checkFirst = [], done } = this.#request;
    // No later run checks these nodes once the commit is recorded, so a run that stops early leaves both steps to the next one.
    const hasChecked = done === undefined ? await this.#checkNodes(checkFirst) : checkFirst.length === 0;
    this.#marksReconciled = marksReconciled && hasChecked;
    if (state.parcels.size > 0) this.#finishedParcels = finishedParcels(this.#plan());
    const before = recorder.revision;
    if (this.#marksReconciled) this.#markReconciled(reviews);
    if (this.#marksReconciled && this.#isNewGeneration) recorder.allowRepairs();
    if (commit !== null) {
      const { units, ownerless } = this.#plan();
      for (const plan of units) endSupersededRollouts(plan, recorder);
      endUndeclaredRollouts(ownerless, recorder);
      endExpiredRestarts(recorder, this.#startedAt);
    }
    if (recorder.revision === before) return true;
    const note = remark ? ` (${remark})` : "";
    return this.#pushObservedState(`chore(reconcile): generation ${state.fleet.generation} starts${note}`);
  }

  /** Runs all due rollouts. The final push may fetch a signal that an operator sent during the last wave, and then the run continues. */
  async #applyEverythingDue(): Promise<void> {
    const repairs = new RepairQueue(this.#request.options?.isExplicit ? [] : this.#plan().units);
    await this.#checkNodes([...new Set(this.#plan().units.flatMap(({ unread }) => unread))]);
    for (;;) {
      await this.#restoreDrained();
      const isFinished = await this.#runRollouts(repairs);
      const signalsBefore = this.#signalCount;
      await this.#recordEnd();
      if (!isFinished || this.#stopCheck.stop !== null || this.#signalCount === signalsBefore) return;
    }
  }

  /**
   * Marks finished rollouts as completed, pushes the final board, and deletes the rollback scripts that are no longer
   * needed.
   */
  async #recordEnd(): Promise<void> {
    const { recorder, state, reviews = [] } = this.#request;
    for (const { unit, next, rollout } of this.#plan(new Set()).units) {
      const isLogged =
        recorder.observedState.rollouts.get(rolloutId(unit.id, unit.digest))?.at(-1)?.event === "completed";
      if (this.#startedUnits.has(unit.id) && next.kind === "nothing" && rollout?.state === "completed" && !isLogged)
        recorder.append(unit.id, unit.digest, { event: "completed" });
    }
    if (
      this.#marksReconciled &&
      reviews.length > 0 &&
      !this.#fleetStatus().units.some(({ next }) => YET_TO_BEGIN.has(next.kind))
    )
      this.#markReconciled([]);
    // After the lock is lost, observed state belongs to another run.
    const holdsLock = this.#stopCheck.stop?.reason !== "lock-lost";
    await Promise.all([
      holdsLock && this.#pushObservedState(`chore(reconcile): generation ${state.fleet.generation} ends`),
      this.#request.visits.forgetRollbacks(this.#run),
    ]);
  }

  get #signalCount(): number {
    return countSignals(this.#request.recorder.observedState, this.#run.runId);
  }

  /** Records the commit as reconciled. `reviews` are kept for rollouts that only a later run starts. */
  #markReconciled(reviews: RolloutRun["reviews"]): void {
    const { recorder, state, commit, missingSecrets } = this.#request;
    if (commit === null) return;
    const { generation } = state.fleet;
    const merged = reviews.length === 0 ? {} : { pull_requests: [...reviews] };
    recorder.reconciled({ v: 1, generation, commit, missing_secrets: [...missingSecrets].sort(), ...merged });
  }

  /** Puts back the healthy nodes that an earlier run left out of service, except those that this run changes again. */
  async #restoreDrained(only?: ReadonlySet<string>): Promise<void> {
    const { state, recorder } = this.#request;
    for (const { name: node } of state.nodes) {
      const marker = recorder.observedState.states.get(node)?.markers.find(({ drained }) => drained !== undefined);
      if (marker === undefined || only?.has(node) === false || !(await this.#stopCheck.mayContinue())) continue;
      if (
        this.#plan().units.some((plan) => plan.unit.id === marker.unit && attemptedWaves(plan).flat().includes(node))
      ) {
        this.#leftDrained.add(node);
        continue;
      }
      const message = await restoreDrainedNode(node, { ...this.#request, run: this.#run });
      if (message !== null)
        this.#visits.push({ unit: marker.unit, outcome: { node, outcome: "failed", message }, reports: [] });
    }
  }

  /** Checks the nodes and records what they report. Returns false if the run has to stop first. */
  async #checkNodes(names: readonly string[]): Promise<boolean> {
    if (names.length === 0) return true;
    if (!(await this.#stopCheck.mayContinue())) return false;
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

  /** Runs waves until nothing is due. Returns false if the run has to end while work remains. */
  async #runRollouts(repairs: RepairQueue): Promise<boolean> {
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
      visited: this.#visited,
      canaries: new Map(),
      stopCheck: this.#stopCheck,
      run: this.#run,
      staysDrained: (node: string, unit: string): boolean => {
        const stays = repairs.hasInstall(this.#plan().units, node, unit);
        if (stays) this.#leftDrained.add(node);
        else this.#leftDrained.delete(node);
        return stays;
      },
      onNode: (visit: FinishedVisit): void => void this.#visits.push(visit),
    };
    this.#announceNodes();
    for (;;) {
      const { units } = this.#plan();
      if (this.#rollBackGroups(units)) continue;
      const rolloutRun = { ...context, drains: context, signalCount: this.#signalCount };
      const hasRepaired = await this.#repairNext(repairs, units, rolloutRun);
      if (hasRepaired && this.#stopCheck.stop !== null) return false;
      if (hasRepaired) continue;
      const plans = this.#selectNextPlans(units);
      if (plans.length === 0) break;
      const end = await this.#applyPlans(plans, rolloutRun);
      if (end === "handed-out" || this.#stopCheck.stop !== null) return false;
      if (end === "unreachable") for (const plan of plans) await this.#skipUnreachableCandidates(plan);
    }
    await this.#restoreDrained(this.#leftDrained);
    return true;
  }

  /** Logs the rollbacks that failed upgrade groups call for. Returns whether there were any. */
  #rollBackGroups(units: readonly UnitPlan[]): boolean {
    const { state, commit, recorder } = this.#request;
    // An unmerged group must not roll back rollouts of main.
    const signals = commit === null ? [] : groupRollbackSignals(units);
    for (const { unit, digest, event } of signals) {
      recorder.append(unit, digest, event);
      // A rollback visits the nodes a second time.
      for (const { name } of state.nodes) this.#visited.delete(visitKey(unit, name));
    }
    return signals.length > 0;
  }

  /** Runs the next wave of repairs. Returns false if none is due before the next rollout. */
  async #repairNext(repairs: RepairQueue, units: readonly UnitPlan[], context: RolloutRun): Promise<boolean> {
    const { commits, options } = this.#request;
    const plan = repairs.next(units);
    if (plan === undefined || commits === undefined) return false;
    // Units that were not selected also have to be compared at their deployed versions.
    const all =
      options?.units === undefined
        ? units
        : planFleet(context.state, context.recorder.observedState, this.#run.clock.now()).units;
    const others = all.filter(({ unit }) => unit.id !== plan.unit.id);
    const nodes = await runRepairWave(plan, [plan, ...others], commits, context);
    repairs.finish(plan, nodes);
    await this.#checkNodes(nodes);
    return true;
  }

  async #applyPlans(
    plans: readonly ReadyUnitPlan[],
    context: RolloutRun,
  ): Promise<"ended" | "unreachable" | "handed-out"> {
    const { shards } = this.#request;
    const [first] = plans;
    if (first === undefined) return "ended";
    const units = this.#unlimitedPlan().units;
    const companions = companionsOf(units.find(({ unit }) => unit.id === first.unit.id) ?? first, units, {
      state: context.state,
      observedState: context.recorder.observedState,
    });
    // The jobs of a sharded wave apply one unit, so they cannot bring a related role along.
    const isSharded =
      shards !== undefined &&
      !companions.some(({ isRelated }) => isRelated) &&
      shouldShardWave(first, shards.size, context.state);
    if (!isSharded) {
      const due = new Set(units.flatMap(({ unit, next }) => (next.kind === "start" ? unit.id : [])));
      const own = new WaveCompanions(first.unit.id, companions, due, context);
      const withCompanions = companions.length === 0 ? context : { ...context, applyCompanion: own.apply.bind(own) };
      return (await runWaves(plans, withCompanions)) ? "ended" : "unreachable";
    }
    const wave = await startShardedWave(first, shards.size, context);
    if (wave === null) return "ended";
    shards.take(wave);
    return "handed-out";
  }

  /** Selects the units whose waves run next, and ends the rollouts of their earlier versions. */
  #selectNextPlans(units: readonly UnitPlan[]): readonly ReadyUnitPlan[] {
    const { recorder, commit } = this.#request;
    const plans = selectJointPlans(units, recorder);
    for (const plan of plans) {
      this.#startedUnits.add(plan.unit.id);
      if (commit !== null) endSupersededRollouts(plan, recorder);
    }
    return plans;
  }

  /**
   * Checks the next candidates in parallel after a canary was unreachable. Otherwise a site that is down would cost one
   * timeout for each node.
   */
  async #skipUnreachableCandidates({ unit }: UnitPlan): Promise<void> {
    const next = this.#plan().units.find((plan) => plan.unit.id === unit.id)?.next;
    const names = next?.kind === "start" ? next.waves.flat().slice(0, this.#run.parallel) : [];
    const checks = await this.#request.visits.check(names, this.#run);
    // The reports also count for the other units on those nodes.
    for (const { node, newReport } of checks) if (newReport !== null) this.#request.recorder.report(node, newReport);
    for (const check of checks.filter(isUnreachable)) {
      this.#visited.add(visitKey(unit.id, check.node));
      this.#request.recorder.heartbeat(check.outcome);
      this.#visits.push({ unit: unit.id, outcome: check.outcome, reports: [] });
    }
  }

  #announceNodes(): void {
    const nodes = this.#plan().units.flatMap(({ next }) =>
      next.kind === "start" ? next.targets.map(({ node }) => node) : [],
    );
    if (nodes.length > 0) this.#run.progress.event({ kind: "begin", task: "reconcile", nodes });
  }

  /**
   * Plans the fleet from the current observed state. With an empty `visited`, the plan shows what the next run would
   * do.
   */
  #plan(visited: ReadonlySet<string> = this.#visited): FleetPlan {
    const { state, recorder, missingSecrets, options = { heal: state.fleet.drift.heal } } = this.#request;
    const now = this.#run.clock.now();
    // Planning a large fleet takes about a second, so the plan is reused until one of its inputs changes.
    const key = [recorder.revision, visited.size, Math.floor(now.getTime() / 1000)].join(" ");
    if (this.#cachedPlan?.key !== key)
      this.#cachedPlan = {
        key,
        plan: this.#planner(state, recorder.observedState, now, {
          startedAt: this.#startedAt,
          ...options,
          missingSecrets,
          visited,
          finished: this.#finishedParcels,
          isNewGeneration: this.#isNewGeneration,
        }),
      };
    return this.#cachedPlan.plan;
  }

  /** Plans as if all nodes were selected, since a role that follows another one waits for the nodes that are not. */
  #unlimitedPlan(): FleetPlan {
    const { state, recorder, missingSecrets, options } = this.#request;
    if (options?.nodes === undefined) return this.#plan();
    const { nodes: _nodes, ...everywhere } = options;
    const wanted = { ...everywhere, missingSecrets, visited: this.#visited, startedAt: this.#startedAt };
    return this.#planner(state, recorder.observedState, this.#run.clock.now(), wanted);
  }

  /** Computes the status of each unit on all of its nodes, even if the run was limited to some of them. */
  #fleetStatus(): FleetPlan {
    const { state, recorder, missingSecrets, options = { heal: state.fleet.drift.heal } } = this.#request;
    const { nodes, isExplicit: _isExplicit, ...asked } = options;
    // Drift that `apply NODE` leaves behind is not due: the next `reconcile` would not repair it.
    const everywhere = nodes === undefined ? options : { ...asked, heal: state.fleet.drift.heal };
    const wanted = {
      ...everywhere,
      missingSecrets,
      assumesStillUnreachable: true,
      respectsHours: true,
      startedAt: this.#startedAt,
    };
    return this.#planner(state, recorder.observedState, this.#run.clock.now(), wanted);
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
      units: this.#fleetStatus().units.map(summarizeUnitAfterRun),
      courses: plan.units.flatMap(({ unit, rollout }) =>
        rollout !== null && this.#startedUnits.has(unit.id) ? [summarizeRollout(rollout)] : [],
      ),
      outcomes: this.#visits.map(({ unit, outcome }) => ({ unit, ...outcome })),
      repairs: this.#visits.flatMap(({ isRepair, outcome }) => (isRepair ? outcome : [])),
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

const YET_TO_BEGIN: ReadonlySet<NextUnitAction["kind"]> = new Set(["start", "waiting", "out-of-hours"]);

function isUnreachable(check: NodeCheck): check is NodeCheck & { readonly outcome: NodeOutcome } {
  return check.outcome !== null;
}
