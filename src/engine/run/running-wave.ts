import { inParallelByGroup } from "../../kit/in-parallel-by-group.ts";
import { isFinalOutcome, OUTCOMES, type OutcomeCode } from "../../model/node/node-outcome.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutEventBody, RolloutTarget } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import { describeSecretChange, rotatedSecrets } from "../../observed/recorded-items.ts";
import { stopsWholeRollout } from "../../plan/fleet/next-round.ts";
import { visitKey } from "../../plan/fleet/planner.ts";
import { ALL_AT_ONCE, waveConcurrency } from "../../plan/fleet/wave-concurrency.ts";
import { stopsRestart } from "../../plan/restart/plan-restart.ts";
import { countSignals, isOnHold } from "../../plan/rollout/holder.ts";
import { Availability } from "../../plan/stages/availability.ts";
import {
  describePatchExceptions,
  resultsBefore,
  type StageResult,
  stageResults,
} from "../../plan/stages/tested-patches.ts";
import type { NodeTraits } from "../../strategies/contract.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit } from "../../units/contract.ts";
import { redactSecretsDeep } from "../node/masked.ts";
import { type ApplyAttemptContext, begunMarker, nodeStartedEvent, type VisitResult } from "../visit/markers.ts";
import type { NodeCheck } from "../visit/node-check.ts";
import { savedCopiesEvent, withSavedCopies } from "../visit/reported-copies.ts";
import type { AppliedVisit } from "../visit/visits.ts";
import type { AnnouncedWave, WavePlan } from "./announce-wave.ts";
import { drainMarkerEntries, drainNode, restoreDrainedNode } from "./drains.ts";
import type { WaveContext } from "./rollout-run.ts";

/** During a long wave, progress is pushed and signals are read at this interval. */
const RECORD_EVERY_MS = 60_000;

/**
 * Runs the first wave of a unit's plan. It checks all nodes of the wave, records the ones that will change as `begun`,
 * and then applies and verifies them. The caller plans the next wave again.
 */
export class RunningWave {
  readonly unit: Unit;
  readonly #plan: WavePlan;
  readonly #announced: AnnouncedWave;
  readonly #context: WaveContext;
  readonly #id: string;
  /** Each node's marker from before this wave replaced it with `begun`. */
  readonly #earlierMarkers = new Map<string, Marker | undefined>();
  /** The nodes that this wave has taken out of service. A `begun` marker only announces that. */
  readonly #drainedNodes = new Set<string>();
  readonly #canaries: AppliedVisit[] = [];
  /**
   * Visits that changed nothing. They are recorded at the end of the wave, once it is known whether the verification
   * can fail at all.
   */
  readonly #alreadyTrue: { readonly node: string; readonly done: VisitResult }[] = [];
  readonly #failed: NodeTraits[] = [];
  readonly #succeeded: NodeTraits[] = [];
  /** The push in progress. Only one runs at a time. */
  #push: Promise<boolean> | null = null;
  /** Whether the wave starts no further node, because of an operator's signal or too many failures. */
  isHeld = false;
  /** Whether any node of the wave failed. */
  hasFailed = false;
  /** Whether an operator has sent a signal since the wave was planned. */
  #isOutdated = false;
  #stageResults: readonly StageResult[] | undefined;

  constructor(plan: WavePlan, announced: AnnouncedWave, context: WaveContext) {
    this.unit = plan.unit;
    this.#plan = plan;
    this.#announced = announced;
    this.#context = context;
    this.#id = rolloutId(plan.unit.id, plan.unit.digest);
  }

  /** Runs the whole wave. Returns false if none of its nodes answered. */
  async run(): Promise<boolean> {
    const reachable = await this.open();
    if (reachable === null) return true;
    const begun = new Set<string>();
    if (await this.record("starts")) {
      this.applySignals();
      const { run, visits } = this.#context;
      await inParallelByGroup(
        reachable,
        this.#plan.next.together
          ? ALL_AT_ONCE
          : waveConcurrency([this.unit], run.parallel, (node) => visits.interrupts([this.unit], node)),
        async (target) => {
          if (this.isHeld || !(await this.#context.stopCheck.mayContinue())) return;
          begun.add(target.node);
          await this.visit(target);
          await this.recordMeanwhile([this]);
        },
      );
      await this.recheckCanaries();
    }
    this.close(reachable.filter(({ node }) => !begun.has(node)));
    // Successes need no push of their own, because the run pushes again before it changes another node.
    if (this.hasFailed) await this.record("ends");
    return reachable.length > 0;
  }

  /**
   * Checks the wave's nodes, and marks those that will change as `begun`. Returns the nodes that can be visited, or
   * null if the run has to stop.
   */
  async open(): Promise<readonly RolloutTarget[] | null> {
    const { stopCheck, visits, run } = this.#context;
    if (!(await stopCheck.mayContinue())) {
      this.close([]);
      await this.record("ends");
      return null;
    }
    const checks = await visits.checkForUnit(this.unit, this.#announced.nodes, run);
    const nodeChecks = new Map(checks.map((check) => [check.node, check]));
    const reachable = this.#targets().filter(({ node }) => !this.#failIfUnusable(nodeChecks.get(node)));
    if (this.#plan.next.together && reachable.length < checks.length) return [];
    const names = reachable.map(({ node }) => node);
    await visits.uploadPayloads(this.unit, names, run);
    const changing = reachable.filter((target) => visits.hasSteps(this.unit, target));
    this.#markBegun(changing, ({ node }) => nodeChecks.get(node)?.machineId ?? null);
    return reachable;
  }

  /**
   * Opens a wave that other jobs will apply. Every node is marked as `begun`, because only those jobs learn which nodes
   * change. Returns false, and starts nothing, if the wave is held or could not be recorded.
   */
  async openForOthers(): Promise<boolean> {
    const { stopCheck } = this.#context;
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

  #targets(): readonly RolloutTarget[] {
    const names = new Set(this.#announced.nodes);
    return this.#plan.next.targets.filter(({ node }) => names.has(node));
  }

  /** Records a node as failed if it is unreachable or is the wrong machine. Returns whether it did. */
  #failIfUnusable(check: NodeCheck | undefined): boolean {
    if (check === undefined || check.outcome === null) return false;
    this.#recordResult(check.node, { outcome: check.outcome, marker: null, newReport: null, drift: [] });
    return true;
  }

  /** Marks the nodes as `begun` before their first step, so that an interrupted run leaves a trace. */
  #markBegun(targets: readonly RolloutTarget[], machineOn: (target: RolloutTarget) => string | null): void {
    const { recorder, run, state, drains, visits } = this.#context;
    const { unit } = this.#plan;
    const nodes = new Map(state.nodes.map((node) => [node.name, node]));
    const availability = drains && new Availability(state, drains.recorder.observedState);
    for (const target of targets) {
      const node = nodes.get(target.node);
      if (node === undefined) continue;
      const visited = { unit, target, node, machineId: machineOn(target), at: run.clock.now(), run };
      const before = recorder.markerOn(target.node, unit.id);
      this.#earlierMarkers.set(target.node, before);
      // What was verified on a replaced machine must not make an interrupted first install look like a later change.
      const kept = before && this.#plan.next.together ? { ...before, proved: null } : before;
      const marker = { ...begunMarker(kept, visited), ...visits.noteBeforeVisit(target, before) };
      const drained = [
        ...new Set([
          ...(marker.drained ?? []),
          ...(availability ? drainMarkerEntries(node.name, availability.drained(unit, node.name), availability) : []),
        ]),
      ];
      recorder.mark(target.node, drained.length === 0 ? marker : { ...marker, drained });
      this.#append(nodeStartedEvent(target.node, marker));
    }
  }

  async visit(target: RolloutTarget): Promise<void> {
    const { visits, run, onNode, drains, applyCompanion, staysDrained, recorder } = this.#context;
    const { node } = target;
    let isDrained = recorder.markerOn(node, this.unit.id)?.drained !== undefined;
    const attempt: ApplyAttemptContext = {
      ...this.attemptOn(target),
      applyCompanion:
        applyCompanion &&
        ((request) => {
          // A companion may drain the node too, and leaves it to this visit to put it back.
          isDrained = true;
          return applyCompanion(node, request);
        }),
    };
    const failure = await this.#drain(node, attempt);
    if (failure !== null) return this.#recordResult(node, failure);
    this.recordVisit(target, attempt, await visits.apply(this.unit, target, attempt, run));
    const isRestored = isDrained && staysDrained?.(node, this.unit.id) !== true;
    const message = drains && isRestored ? await restoreDrainedNode(node, drains) : null;
    if (message === null) return;
    // The wave stops, because every further node would stay out of service too.
    this.isHeld = true;
    onNode({ unit: this.unit.id, outcome: { node, outcome: "failed", message }, reports: [] });
  }

  /** Takes the node out of service if its marker asks for that. Returns the failed result if that is not possible. */
  async #drain(node: string, { marker }: ApplyAttemptContext): Promise<VisitResult | null> {
    const { drains, run } = this.#context;
    if (!drains || !marker?.drained || !this.#earlierMarkers.has(node)) return null;
    const failure = await drainNode(node, marker.drained, drains);
    if (failure === null) {
      this.#drainedNodes.add(node);
      return null;
    }
    const outcome = { node, outcome: "failed", message: failure.message } as const;
    run.progress.event({ kind: "finished", node, outcome: outcome.outcome });
    return { outcome, marker: failure.isUndone ? null : { ...marker, result: "differs" }, newReport: null, drift: [] };
  }

  /**
   * Applies the unit to one node in the middle of another role's visit, whose `requiredChecks` it has to cure. Returns
   * null if nothing was tried.
   */
  async runAsCompanion(target: RolloutTarget, requiredChecks: ReadonlySet<string>): Promise<VisitResult | null> {
    const { visits, run, recorder, applyCompanion } = this.#context;
    const { node } = target;
    if (!visits.hasSteps(this.unit, target) && recorder.markerOn(node, this.unit.id)?.result !== "begun") return null;
    this.#markBegun([target], () => visits.latestCheck(node, run).machineId);
    const attempt: ApplyAttemptContext = {
      ...this.attemptOn(target),
      requiredChecks,
      applyCompanion: applyCompanion && ((request) => applyCompanion(node, request)),
    };
    if (!(await this.record("continues"))) {
      this.close([target]);
      return null;
    }
    const done = (await this.#drain(node, attempt)) ?? (await visits.apply(this.unit, target, attempt, run));
    // Checks that failed before this role was applied say nothing against it, so only the first role counts as failed.
    const isBlameless = done.outcome.outcome === "rolled-back" && done.isHealthFailure === true;
    if (isBlameless) this.#recordRolledBackCompanion(node, done);
    else this.#recordResult(node, done);
    this.close([]);
    return done;
  }

  #recordRolledBackCompanion(node: string, { marker, newReport, saved = [] }: VisitResult): void {
    const { recorder, run } = this.#context;
    const earlier = this.#earlierMarkers.get(node);
    // An interrupted attempt has been rolled back as well, so the node has its last verified version again.
    const restored =
      earlier?.result === "begun" && earlier.proved
        ? { ...earlier, result: "converged" as const, digest: earlier.proved.digest }
        : earlier;
    if (restored !== undefined)
      recorder.mark(node, { ...restored, ...(marker?.drained && { drained: marker.drained }) });
    if (newReport !== null) recorder.report(node, newReport);
    const copies = redactSecretsDeep(saved, (text) => run.secrets.redact(text));
    if (copies.length > 0) this.#append(savedCopiesEvent(node, copies));
    this.#append({ event: "node-postponed", node });
  }

  /** Pushes progress if the interval has passed, and holds each of `waves` that an operator has stopped meanwhile. */
  async recordMeanwhile(waves: readonly RunningWave[], others = ""): Promise<void> {
    const { run, recorder } = this.#context;
    if (run.clock.now().getTime() - recorder.flushedAt.getTime() < RECORD_EVERY_MS) return;
    if (!(await this.record("continues", others))) return;
    for (const wave of waves) wave.isHeld ||= isOnHold(wave.unit.id, recorder.observedState);
    // A restart obeys the pauses of other units, which only its planner knows.
    if (this.unit.restart !== undefined) this.applySignals();
  }

  attemptOn({ node }: RolloutTarget): ApplyAttemptContext {
    const { commit, recorder, state } = this.#context;
    const { unit, proved } = this.#plan;
    const marker = recorder.markerOn(node, unit.id);
    this.#stageResults ??=
      this.#plan.stageResults ?? stageResults(unit, state, (name, id) => recorder.markerOn(name, id));
    return {
      commit,
      earlierResults: resultsBefore(node, this.#stageResults, state),
      marker,
      earlier: this.#earlierMarkers.has(node) ? this.#earlierMarkers.get(node) : marker,
      othersFollow: recorder.mayAnswer(this.#plan.next.waves.slice(1).flat()),
      isCanary: this.#plan.next.strategy === "canary" && proved.length < (unit.policy.batch?.canaries ?? 0),
    };
  }

  recordVisit(target: RolloutTarget, attempt: ApplyAttemptContext, done: VisitResult): void {
    if (this.#isInconclusive(done)) {
      this.#alreadyTrue.push({ node: target.node, done });
      return;
    }
    this.#recordResult(target.node, done);
    const isCanary = attempt.othersFollow && this.unit.pace.interrupts && target.action === "converge";
    if (
      isCanary &&
      done.isUnhealthy !== true &&
      this.#earlierMarkers.has(target.node) &&
      done.marker?.result === "converged"
    )
      this.#canaries.push({ target, attempt, rollback: done.rollback ?? null, withheld: done.withheld });
  }

  /**
   * Returns whether the visit's success is still inconclusive. Until the unit has changed some node, a `verify` that
   * passes may be one that always passes.
   */
  #isInconclusive({ marker }: VisitResult): boolean {
    const { unit, rollout } = this.#plan;
    if (!unit.mustFailFirst || this.#hasAnySuccess || rollout?.acceptsAlreadyTrue === true) return false;
    return marker?.result === "converged" && marker.proved?.grade === "already-true";
  }

  get #hasAnySuccess(): boolean {
    return this.#plan.proved.length + this.#succeeded.length > 0;
  }

  #recordAlreadyTrue(): void {
    const canVerifyFail = this.#hasAnySuccess;
    for (const { node, done } of this.#alreadyTrue) {
      const message = "verify already passed before apply, so it does not show that apply works";
      const outcome = { node, outcome: "inconclusive", message } as const;
      this.#recordResult(node, canVerifyFail ? done : { ...done, outcome, marker: null });
    }
  }

  /**
   * Checks the canaries of earlier waves again, because a service can fail some time after its health wait. At most
   * `parallel` nodes are checked.
   */
  async recheckCanaries(alreadyRead = new Set<string>()): Promise<void> {
    this.#recordAlreadyTrue();
    const { canaries, stopCheck, visits, run } = this.#context;
    // Canaries that were rolled back meanwhile should no longer have this version.
    const asked = new Set(this.unit.targets.map(({ digest }) => digest));
    const earlier = (canaries.get(this.unit.id) ?? []).filter(({ target }) => asked.has(target.digest));
    canaries.set(this.unit.id, [...earlier, ...this.#canaries].slice(0, run.parallel));
    if (earlier.length === 0 || !(await stopCheck.mayContinue())) return;
    for (const one of await visits.recheckAndRollBack(this.unit, earlier, run, alreadyRead))
      this.#recordResult(one.outcome.node, one);
  }

  #recordResult(node: string, { outcome, marker, newReport, drift, saved = [] }: VisitResult): void {
    const { recorder, onNode, run } = this.#context;
    const { unit } = this.#plan;
    if (marker !== null) recorder.mark(node, marker, marker.machine_id);
    else if (!OUTCOMES[outcome.outcome].open) this.#unmarkBegun(node);
    if (newReport !== null) recorder.report(node, newReport);
    recorder.heartbeat(outcome);
    const isApplied = marker?.result === "converged" || marker?.result === "released";
    const rotated = isApplied ? rotatedSecrets(drift.flatMap(({ items }) => items)).slice(0, 5) : [];
    // A new kind of event would increase the stored format on fleets that use no new feature.
    if (rotated.length > 0)
      this.#append({
        event: "drift-found",
        node,
        items: rotated.map((one) => describeSecretChange(one).slice(0, 200)),
        more: 0,
      });
    const copies = redactSecretsDeep(saved, (text) => run.secrets.redact(text));
    if (copies.length > 0) this.#append(savedCopiesEvent(node, copies));
    if (isApplied) this.#append({ event: "node-succeeded", node, grade: marker.proved?.grade ?? "already-true" });
    else this.#append({ event: "node-failed", node, outcome: outcome.outcome, message: outcome.message });
    this.hasFailed ||= !isApplied;
    this.#countResult(node, isApplied, outcome.outcome);
    const exceptions = isApplied ? describePatchExceptions(marker.proved?.patch) : [];
    const message = [outcome.message, ...exceptions].filter(Boolean).join("; ");
    onNode({ unit: unit.id, outcome: withSavedCopies({ ...outcome, message }, copies), reports: drift });
  }

  /** Restores the marker of a node that was marked as `begun` and that no step has reached. */
  #unmarkBegun(node: string): void {
    const { recorder, run } = this.#context;
    const marker = recorder.markerOn(node, this.unit.id);
    if (marker?.result !== "begun" || marker.run_id !== run.runId) return;
    const { drained, ...undrained } = marker;
    const restored = this.#earlierMarkers.get(node) ?? { ...undrained, result: "released" };
    recorder.mark(node, drained && this.#drainedNodes.has(node) ? { ...restored, drained } : restored);
  }

  /**
   * Counts the result, and holds the wave at the failure threshold, so that a harmful change does not reach the
   * remaining nodes.
   */
  #countResult(node: string, isApplied: boolean, outcome: OutcomeCode): void {
    const { unit, proved, processes = 1 } = this.#plan;
    const kin = unit.targets.find((target) => target.node === node);
    if (kin === undefined || this.#plan.rollout?.forced === true) return;
    if (isApplied) this.#succeeded.push(kin);
    else if (isFinalOutcome(outcome)) this.#failed.push(kin);
    const { holds, byShare = false } = strategy(unit.strategy);
    const isRemaining = (one: NodeTraits) =>
      this.#plan.next.waves[0]?.includes(one.node) === true && !this.#failed.includes(one);
    const everywhere = (own: readonly NodeTraits[]) => Array.from({ length: processes }, () => own).flat();
    const others = () => [...proved, ...everywhere(byShare ? unit.targets.filter(isRemaining) : this.#succeeded)];
    this.isHeld ||=
      stopsWholeRollout(outcome, unit) ||
      (unit.restart !== undefined && stopsRestart(outcome)) ||
      (this.#failed.length > 0 && holds(everywhere(this.#failed), others(), unit.policy) === "threshold");
  }

  /** Ends the wave. `postponed` are the nodes that were marked as `begun` and then not visited. */
  close(postponed: readonly RolloutTarget[]): void {
    const { visits, recorder, run, visited } = this.#context;
    const { stop } = this.#context.stopCheck;
    if (stop?.reason === "lock-lost") return;
    for (const { node } of postponed) {
      this.#unmarkBegun(node);
      if (this.#isOutdated) visited.delete(visitKey(this.unit.id, node));
      const { newReport } = visits.latestCheck(node, run);
      if (newReport !== null) recorder.report(node, newReport);
      this.#append({ event: "node-postponed", node });
    }
    if (stop?.reason === "unrecorded") return;
    if (stop !== null) this.#append({ event: "run-ended", reason: stop.reason });
    else if (postponed.length === 0 && this.#isComplete()) this.#append({ event: "completed" });
  }

  /**
   * Returns whether every target now has the unit, so that `completed` is pushed together with the last node's result.
   */
  #isComplete(): boolean {
    const { recorder } = this.#context;
    const isApplied = ({ node, digest, action }: RolloutTarget) => {
      const marker = recorder.markerOn(node, this.unit.id);
      return marker?.digest === digest && marker.result === (action === "release" ? "released" : "converged");
    };
    return this.#plan.next.waves.length === 1 && this.unit.targets.every(isApplied);
  }

  #append(event: RolloutEventBody): void {
    this.#context.recorder.append(this.unit.id, this.unit.digest, event);
  }

  /**
   * Pushes the wave's events, with `what` and `others` in the commit message. Returns false if the push failed, which
   * stops the run.
   */
  async record(what: string, others = ""): Promise<boolean> {
    const { recorder, stopCheck } = this.#context;
    if (stopCheck.stop?.reason === "lock-lost" || stopCheck.stop?.reason === "unrecorded") return false;
    while (this.#push !== null) await this.#push;
    const flushed = recorder.flush(`chore(rollout): ${this.#id}: wave ${this.#announced.number}${others} ${what}`);
    this.#push = flushed.then((answer) => stopCheck.recorded(answer));
    try {
      return await this.#push;
    } finally {
      this.#push = null;
    }
  }

  /**
   * Holds the wave before its first node if an operator has sent a signal. Any signal can change what is due, so the
   * run plans again.
   */
  applySignals(): void {
    const { recorder, run, signalCount } = this.#context;
    this.#isOutdated = countSignals(recorder.observedState, run.runId) !== signalCount;
    this.isHeld ||= this.#isOutdated;
  }
}
