import type { FailureCause } from "../../model/node/failure-cause.ts";
import { mergeDrains } from "../../model/observed/drain.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import { findAwaitingItem } from "../../plan/data/awaiting-cause.ts";
import { isRotationReleased } from "../../plan/record/overridden-gate.ts";
import { countSignals } from "../../plan/rollout/holder.ts";
import { resultsBefore, type StageResult, stageResults } from "../../plan/stages/tested-patches.ts";
import { hasWindowClosed } from "../../plan/waves/holds.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { Unit } from "../../units/contract.ts";
import { isReturningRole } from "../../units/unit-predicates.ts";
import type { CompanionRequest } from "../visit/companion-visit.ts";
import { type AppliedVisit, lateCheckBaselineOf } from "../visit/late-failures.ts";
import {
  type ApplyAttemptContext,
  begunMarker,
  isUnfinishedAttempt,
  nodeStartedEvent,
  type VisitResult,
  visitKind,
} from "../visit/markers.ts";
import type { NodeCheckResult } from "../visit/node-check.ts";
import type { AnnouncedWave, WavePlan } from "./announce-wave.ts";
import type { UndoneDrain } from "./drains.ts";
import type { WaveContext, WitnessedWave } from "./rollout-run.ts";
import { WaveDrains } from "./wave-drains.ts";
import { WaveMoves } from "./wave-moves.ts";
import { neighborsOfWave } from "./wave-neighbors.ts";
import { WaveResults } from "./wave-results.ts";

/**
 * The first wave of one unit's plan. It checks all nodes of the wave, records the ones that will change as `begun`, and
 * then applies and verifies those that `runWaves` hands to it.
 */
export class RunningWave implements WitnessedWave {
  readonly unit: Unit;
  readonly context: WaveContext;
  readonly changing: string[] = [];
  readonly changes: AppliedVisit[] = [];
  readonly interruptedRuns = new Set<string>();
  readonly #plan: WavePlan;
  readonly #announced: AnnouncedWave;
  readonly #results: WaveResults;
  readonly #moves: WaveMoves;
  readonly #plannedAt: Date;
  readonly #neighborsOn: ReturnType<typeof neighborsOfWave>;
  readonly #drains: WaveDrains | undefined;
  readonly #applied: AppliedVisit[] = [];
  readonly #drainWarnings = new Map<string, string>();
  /** The push in progress. Only one runs at a time. */
  #push: Promise<boolean> | null = null;
  /** Whether an operator has sent a signal, or the time window has closed, since the wave was planned. */
  #isOutdated = false;
  #stageResults: readonly StageResult[] | undefined;

  constructor(plan: WavePlan, announced: AnnouncedWave, context: WaveContext) {
    this.unit = plan.unit;
    this.#plan = plan;
    this.#announced = announced;
    this.context = context;
    this.#plannedAt = context.run.clock.now();
    this.#neighborsOn = neighborsOfWave(plan.unit.id, announced.nodes, context);
    this.#drains = context.drains && new WaveDrains(plan.unit, context.drains, context.onNode);
    this.#moves = new WaveMoves(plan.unit, context);
    this.#results = new WaveResults(plan, context);
  }

  /** Whether the wave starts no further node: after a signal, too many failures, or a node that was not put back. */
  get isHeld(): boolean {
    return this.#isOutdated || this.#results.stopsWave || this.#drains?.hasNodeLeftOut === true;
  }

  get hasFailed(): boolean {
    return this.#results.hasFailed;
  }

  get nodes(): readonly string[] {
    return this.#announced.nodes;
  }

  get guard(): WitnessedWave["guard"] {
    const { unit } = this;
    if (unit.kind === "action" && unit.action !== "restart" && unit.action !== "reboot") return "none";

    const isRollback = isReturningRole(unit) || this.#targets().some((target) => visitKind(unit, target, false).undoes);
    return isRollback || this.#replacesLeakedSecret() ? "named" : "judged";
  }

  /** The operator has accepted that clients fail, and a rollback would make the leaked value valid again. */
  #replacesLeakedSecret(): boolean {
    const { unit } = this;
    const fleet = { observedState: this.context.recorder.observedState, now: this.context.run.clock.now() };
    return unit.secrets.some((secret) => this.nodes.some((node) => isRotationReleased({ unit, node, secret }, fleet)));
  }

  get isRepair(): boolean {
    return this.context.isRepair === true;
  }

  get failures(): WitnessedWave["failures"] {
    return this.#results.failures;
  }

  recordResult(node: string, result: VisitResult): void {
    this.#results.record(node, result);
  }

  recordPostponed(node: string, result: VisitResult): void {
    this.#results.recordRolledBackCompanion(node, result);
  }

  endRollout(): void {
    this.#results.hasFailed = true;
  }

  /** Whether all nodes of the wave start at the same time, whatever the limits on concurrency. */
  get isSimultaneous(): boolean {
    const { together, concurrent } = this.#plan.next;
    return together === true || this.#announced.nodes.every((node) => concurrent?.includes(node));
  }

  drains(node: string): boolean {
    return (this.#drains?.plannedDrains(node).length ?? 0) > 0;
  }

  /**
   * Checks the wave's nodes, and marks those that will change as `begun`. Returns the nodes that can be visited, or
   * null if the run has to stop.
   */
  async open(): Promise<readonly RolloutTarget[] | null> {
    const { stopCheck, visits, recorder, run } = this.context;
    if (!(await stopCheck.mayContinue())) {
      this.close([]);
      await this.record("ends");
      return null;
    }

    const checks = await visits.checks.checkForUnit(this.unit, this.#announced.nodes, run);
    const nodeChecks = new Map(checks.map((check) => [check.node, this.#requireBackup(check)]));
    const usable = this.#targets().filter(({ node }) => !this.#failIfUnusable(nodeChecks.get(node)));
    const reachable = usable.filter((target) => {
      const check = nodeChecks.get(target.node);
      const isPostponed = this.#postponeIfUntouched(target) || this.#postponeIfAwaitingData(target, check);
      return !isPostponed;
    });

    // Nodes that have to start together all wait if one of them is missing.
    if (this.#plan.next.together && reachable.length < checks.length) return [];

    const names = reachable.map(({ node }) => node);
    await visits.uploadPayloads(this.unit, names, run);

    const changing = reachable.filter((target) =>
      visits.hasSteps(this.unit, target, recorder.markerOn(target.node, this.unit.id)),
    );
    const refused = new Set(changing.filter((target) => this.#failIfBelowData(target)));
    const starting = changing.filter((target) => !refused.has(target));
    for (const target of reachable) if (!refused.has(target)) this.#noteChange(target, starting.includes(target));
    this.#markBegun(starting, ({ node }) => nodeChecks.get(node)?.machineId ?? null);
    return reachable.filter((target) => !refused.has(target));
  }

  /**
   * Opens a wave that other jobs will apply. Every node is marked as `begun`, because only those jobs learn which nodes
   * change. Returns false, and starts nothing, if the wave is held or could not be recorded.
   */
  async openForOthers(): Promise<boolean> {
    const { stopCheck } = this.context;
    // The other jobs know nothing about earlier canaries, so those are checked before the wave instead of after it.
    await this.recheckCanaries();

    const targets = this.#targets();
    if (!this.isHeld && (await stopCheck.mayContinue())) {
      this.#markBegun(targets, () => null);
      const isRecorded = await this.record("starts");
      this.applySignals();
      if (isRecorded && !this.isHeld) return true;
    }

    this.close(targets);
    await this.record("ends");
    return false;
  }

  #noteChange({ node, digest }: RolloutTarget, hasSteps: boolean): void {
    const earlier = this.context.recorder.markerOn(node, this.unit.id);
    if (hasSteps || isUnfinishedAttempt(earlier, digest)) this.changing.push(node);
    if (earlier?.result === "begun") this.interruptedRuns.add(earlier.run_id);
  }

  #targets(): readonly RolloutTarget[] {
    const names = new Set(this.#announced.nodes);
    return this.#plan.next.targets.filter(({ node }) => names.has(node));
  }

  /** A node that begins to wait for a backup that comes later gets another turn in this run. */
  #requireBackup(check: NodeCheckResult): NodeCheckResult {
    const { visits, visited, run } = this.context;
    const required = visits.requireBackup(this.unit, check, run);
    const beginsToWait = required !== check && findAwaitingItem(this.unit.id, required.newReport?.report);
    if (beginsToWait) visited.delete(visitKey(this.unit.id, check.node));
    return required;
  }

  /** Records a node as failed if it is unreachable or is the wrong machine. Returns whether it did. */
  #failIfUnusable(check: NodeCheckResult | undefined): boolean {
    if (check === undefined || check.outcome === null) return false;
    this.#results.record(check.node, { outcome: check.outcome, marker: null, newReport: null, drift: [] });
    return true;
  }

  /** Records a node as failed if the release must not start on its data. Returns whether it did. */
  #failIfBelowData(target: RolloutTarget): boolean {
    const outcome = this.#moves.findRefusal(target);
    if (outcome === null) return false;

    const { visits, run } = this.context;
    const { node, newReport } = visits.checks.latest(target.node, run);
    run.progress.event({ kind: "finished", node, outcome: outcome.outcome });
    this.#results.record(node, { outcome, marker: null, newReport, drift: [] });
    return true;
  }

  /** Closes the visit that a killed run had only announced, if the unit is held now. Returns whether it did. */
  #postponeIfUntouched(target: RolloutTarget): boolean {
    const { visits, recorder } = this.context;
    if (!this.#plan.next.finishes?.onlyIfBegun.includes(target.node)) return false;
    if (visits.hasBegun(this.unit, target, recorder.markerOn(target.node, this.unit.id))) return false;
    this.#postpone(target.node);
    return true;
  }

  /** Records only the report of a node on which the unit waits for data. The next plan leaves that node out. */
  #postponeIfAwaitingData({ node, action }: RolloutTarget, check: NodeCheckResult | undefined): boolean {
    if (action !== "converge" || !findAwaitingItem(this.unit.id, check?.newReport?.report)) return false;
    this.#postpone(node);
    return true;
  }

  #postpone(node: string): void {
    const { visits, recorder, run } = this.context;
    const { newReport } = visits.checks.latest(node, run);
    if (newReport !== null) recorder.report(node, newReport);
    this.#results.append({ event: "node-postponed", node });
  }

  /** Marks the nodes as `begun` before their first step, so that an interrupted run leaves a trace. */
  #markBegun(targets: readonly RolloutTarget[], machineOn: (target: RolloutTarget) => string | null): void {
    const { recorder, run, state, visits } = this.context;
    const { unit } = this.#plan;
    const nodes = new Map(state.nodes.map((node) => [node.name, node]));
    const names = targets.map(({ node }) => node);
    this.#drains?.plan(names, nodes);

    for (const target of targets) {
      const node = nodes.get(target.node);
      if (node === undefined) continue;

      const visited = { unit, target, node, machineId: machineOn(target), at: run.clock.now(), run };
      const before = recorder.markerOn(target.node, unit.id);
      this.#results.earlierMarkers.set(target.node, before);

      // What was verified on a replaced machine must not make an interrupted first install look like a later change.
      const kept = before && this.#plan.next.together ? { ...before, proved: null } : before;
      const record = this.#moves.beginRecord(target);
      const marker = {
        ...begunMarker(kept, visited),
        ...visits.noteBeforeVisit(target, before),
        ...(record && { record }),
      };

      const plannedDrains = this.#drains?.plannedDrains(target.node) ?? [];
      const drained = mergeDrains([...(marker.drained ?? []), ...plannedDrains]);
      recorder.mark(target.node, drained.length === 0 ? marker : { ...marker, drained });
      this.#results.append(nodeStartedEvent(target.node, marker));
    }
  }

  async visit(target: RolloutTarget): Promise<void> {
    const { node } = target;
    const attempt = this.#attemptWithCompanions(target);

    const failure = await this.#prepareAndDrain(target, attempt);
    const result = failure ?? (await this.#apply(target, attempt));
    if (failure === null) this.recordVisit(target, attempt, result);
    else this.#results.record(node, result);

    await this.#drains?.finish(node, attempt.earlier, failure === null);
    if (this.drains(node)) await this.#rereadFailingChecks(node, result);
  }

  /** A check of the site can fail merely because the node was drained when its visit read it. */
  async #rereadFailingChecks(node: string, { newReport }: VisitResult): Promise<void> {
    const { visits, recorder, run } = this.context;
    if (!newReport?.report.items.some(({ resource }) => isHealthCheck(resource))) return;

    visits.checks.forget([node]);
    const [check] = await visits.checks.check([node], run);
    if (check?.newReport) recorder.report(node, check.newReport);
  }

  async #apply(target: RolloutTarget, attempt: ApplyAttemptContext): Promise<VisitResult> {
    const { visits, run } = this.context;
    const warnings = this.#moves.listWarnings(target).concat(this.#drainWarnings.get(target.node) ?? []);
    const done = await visits.apply(this.unit, target, attempt, run);
    if (warnings.length === 0 || done.outcome.outcome !== "converged") return done;

    const message = [...warnings, done.outcome.message].filter(Boolean).join("; ");
    return { ...done, outcome: { ...done.outcome, message } };
  }

  #attemptWithCompanions(target: RolloutTarget): ApplyAttemptContext {
    const { applyCompanion, findCompanions } = this.context;
    return {
      ...this.attemptOn(target),
      applyCompanion: applyCompanion && ((request) => applyCompanion(target.node, request)),
      findCompanions: findCompanions && (() => findCompanions(target.node)),
    };
  }

  /** Prepares the visit, and takes the node out of service if a role asks for that. Returns the result if either fails. */
  async #prepareAndDrain(target: RolloutTarget, { marker }: ApplyAttemptContext): Promise<VisitResult | null> {
    const { visits, run } = this.context;
    const { node } = target;
    const unprepared = await visits.prepare(this.unit, target, run);
    if (unprepared !== null) return unprepared;
    if (!this.#drains || marker === undefined || !this.drains(node)) return null;

    const failure = (await this.#drains.takeOut(node)) ?? (await this.#judgeDrain(node, this.#drains));
    if (failure === null) {
      this.#results.drainedNodes.add(node);
      return null;
    }

    const outcome = { node, outcome: "failed", message: failure.message, cause: failure.cause } as const;
    run.progress.event({ kind: "finished", node, outcome: outcome.outcome });
    return { outcome, marker: failure.isUndone ? null : { ...marker, result: "differs" }, newReport: null, drift: [] };
  }

  /** Puts a drained node back if the service does not survive without it, and returns that failure. */
  async #judgeDrain(node: string, drains: WaveDrains): Promise<(UndoneDrain & { cause: FailureCause }) | null> {
    // The plan states the interruption of a wave that has all nodes of a role.
    if (!drains.hasSubstitute(node, this.changing)) return null;

    const verdict = await this.context.witnesses?.afterDrain(this);
    if (!verdict) return null;
    if (!verdict.stops) {
      this.#drainWarnings.set(node, verdict.message);
      return null;
    }

    const reason = `${verdict.message}, so the other nodes do not serve without it`;
    return { ...(await drains.undo(node, reason)), cause: { kind: "witness" } };
  }

  /**
   * Applies the unit to one node in the middle of another role's visit, whose checks it has to cure. Returns
   * null if nothing was tried.
   */
  async runAsCompanion(target: RolloutTarget, request: CompanionRequest): Promise<VisitResult | null> {
    const { visits, run, recorder } = this.context;
    const { node } = target;
    const earlier = recorder.markerOn(node, this.unit.id);
    if (!visits.hasSteps(this.unit, target, earlier) && earlier?.result !== "begun") return null;
    if (this.#moves.findRefusal(target) !== null) return null;

    this.#noteChange(target, true);
    this.context.witnesses?.join(this);
    this.#markBegun([target], () => visits.checks.latest(node, run).machineId);
    const attempt = { ...this.#attemptWithCompanions(target), asCompanion: request };
    if (!(await this.record("continues"))) {
      this.close([target]);
      return null;
    }

    const failure = await this.#prepareAndDrain(target, attempt);
    const done = failure ?? (await this.#apply(target, attempt));

    // Checks that failed before this role was applied say nothing against it, so only the first role counts as failed.
    const isBlameless = done.outcome.outcome === "rolled-back" && done.isHealthFailure === true;
    if (isBlameless) this.#results.recordRolledBackCompanion(node, done);
    else this.#results.record(node, done);
    if (done.marker?.result === "converged") this.changes.push(this.#appliedVisit(target, attempt, done));
    this.close([]);
    return done;
  }

  attemptOn(target: RolloutTarget): ApplyAttemptContext {
    const { node } = target;
    const { commit, recorder, state } = this.context;
    const { unit, proved } = this.#plan;
    const marker = recorder.markerOn(node, unit.id);
    const isBegun = this.#results.earlierMarkers.has(node);
    this.#stageResults ??=
      this.#plan.stageResults ?? stageResults(unit, state, (name, id) => recorder.markerOn(name, id));

    return {
      commit,
      earlierResults: resultsBefore(node, this.#stageResults, state),
      marker,
      neighbors: this.#neighborsOn(node),
      record: isBegun ? marker?.record : this.#moves.beginRecord(target),
      earlier: isBegun ? this.#results.earlierMarkers.get(node) : marker,
      acceptsSilence: this.#plan.rollout?.acceptsSilence === true,
      othersFollow: recorder.mayAnswer(this.#plan.next.waves.slice(1).flat()),
      isCanary: this.#plan.next.strategy === "canary" && proved.length < (unit.policy.batch?.canaries ?? 0),
    };
  }

  recordVisit(target: RolloutTarget, attempt: ApplyAttemptContext, done: VisitResult): void {
    if (!this.#results.recordIfConclusive(target.node, done)) return;

    const { node, action } = target;
    const isApplied = done.marker?.result === "converged" || done.marker?.result === "released";
    if (!isApplied || !this.changing.includes(node)) return;

    const visit = this.#appliedVisit(target, attempt, done);
    this.changes.push(visit);

    const isChanged = action === "converge" && this.#results.earlierMarkers.has(node);
    if (isChanged && !done.isUnhealthy && this.unit.pace.interrupts) this.#applied.push(visit);
  }

  #appliedVisit(target: RolloutTarget, attempt: ApplyAttemptContext, done: VisitResult): AppliedVisit {
    const { visits, run } = this.context;
    const { rollback = null, withheld, isolation = null } = done;
    return { target, attempt, rollback, withheld, isolation, ...lateCheckBaselineOf(target.node, visits.checks, run) };
  }

  /**
   * Checks up to `parallel` nodes of earlier waves again, because a service can fail some time after its health wait. If
   * one has, all nodes that this run has changed are checked.
   */
  async recheckCanaries(alreadyRead = new Set<string>()): Promise<void> {
    this.#results.recordAlreadyTrue();
    const { appliedVisits, stopCheck, visits, run } = this.context;
    const { id } = this.unit;

    // Nodes that were rolled back meanwhile should no longer have this version.
    const asked = new Set(this.unit.targets.map(({ digest }) => digest));
    const earlier = (appliedVisits.get(id) ?? []).filter(({ target }) => asked.has(target.digest));
    const applied = [...earlier, ...this.#applied];
    appliedVisits.set(id, applied);

    const canaries = earlier.filter(({ attempt }) => attempt.othersFollow).slice(0, run.parallel);
    const mayContinue = (): Promise<boolean> => stopCheck.mayContinue();
    if (canaries.length === 0 || !(await mayContinue())) return;

    const results = await visits.recheckAndRollBack(this.unit, { canaries, applied, alreadyRead, mayContinue }, run);
    for (const result of results) this.#results.record(result.outcome.node, result);

    const failed = new Set(results.map(({ outcome }) => outcome.node));
    const stillApplied = applied.filter(({ target }) => !failed.has(target.node));
    appliedVisits.set(id, stillApplied);
  }

  /** Ends the wave. `postponed` are the nodes that were marked as `begun` and then not visited. */
  close(postponed: readonly RolloutTarget[]): void {
    const { visited } = this.context;
    const { stop } = this.context.stopCheck;
    if (stop?.reason === "lock-lost") return;

    for (const { node } of postponed) {
      this.#results.unmarkBegun(node);
      if (this.#isOutdated) visited.delete(visitKey(this.unit.id, node));
      this.#postpone(node);
    }
    if (stop?.reason === "unrecorded") return;

    if (stop !== null) this.#results.append({ event: "run-ended", reason: stop.reason });
    else if (postponed.length === 0 && this.#isComplete()) this.#results.append({ event: "completed" });
  }

  /**
   * Returns whether every target now has the unit, so that `completed` is pushed together with the last node's result.
   */
  #isComplete(): boolean {
    const { recorder } = this.context;
    const isApplied = ({ node, digest, action }: RolloutTarget) => {
      const marker = recorder.markerOn(node, this.unit.id);
      return marker?.digest === digest && marker.result === (action === "release" ? "released" : "converged");
    };
    return this.#plan.next.waves.length === 1 && this.unit.targets.every(isApplied);
  }

  /**
   * Pushes the wave's events, with `what` and `others` in the commit message. Returns false if the push failed, which
   * stops the run.
   */
  async record(what: string, others = ""): Promise<boolean> {
    const { recorder, stopCheck } = this.context;
    if (stopCheck.stop?.reason === "lock-lost" || stopCheck.stop?.reason === "unrecorded") return false;

    while (this.#push !== null) await this.#push;
    const flushed = recorder.flush(
      `chore(rollout): ${rolloutId(this.unit.id, this.unit.digest)}: wave ${this.#announced.number}${others} ${what}`,
      what === "ends" ? "any" : "interim",
    );
    this.#push = flushed.then((answer) => stopCheck.recorded(answer));

    try {
      return await this.#push;
    } finally {
      this.#push = null;
    }
  }

  /**
   * Holds the wave if an operator has sent a signal, or its time window has closed. Either can change what is due, so the
   * run plans again.
   */
  applySignals(): void {
    const { recorder, run, signalCount } = this.context;
    this.#isOutdated ||= countSignals(recorder.observedState, run.runId) !== signalCount;
    this.#isOutdated ||= hasWindowClosed(this.unit, this.#plannedAt, run.clock.now());
  }
}
