import { inTurns } from "../../kit/in-turns.ts";
import { hasEnded, OUTCOMES, type OutcomeCode } from "../../model/node/node-outcome.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutEventBody, RolloutTarget } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import { rotatedSecrets, secretChange } from "../../observed/recorded-items.ts";
import { holdsAll } from "../../plan/fleet/next-round.ts";
import { visitKey } from "../../plan/fleet/planner.ts";
import { turnsOf } from "../../plan/fleet/turns.ts";
import { countSignals, isOnHold } from "../../plan/rollout/holder.ts";
import { Availability } from "../../plan/stages/availability.ts";
import type { Kin } from "../../strategies/contract.ts";
import { strategy } from "../../strategies/index.ts";
import type { Unit } from "../../units/contract.ts";
import { withoutSecrets } from "../node/masked.ts";
import { begunMarker, startedEvent, type TargetAttempt, type VisitResult } from "../visit/markers.ts";
import type { NodeCheck } from "../visit/node-check.ts";
import { copiesEvent, withCopies } from "../visit/reported-copies.ts";
import type { Applied } from "../visit/visits.ts";
import type { AnnouncedWave, WavePlan } from "./announce-wave.ts";
import { drain, restore } from "./drains.ts";
import type { WaveRun } from "./rollout-run.ts";

/** A long wave is recorded meanwhile, and signals are read, every so many milliseconds (DESIGN §3.4). */
const RECORD_EVERY_MS = 60_000;

/**
 * The first wave of a unit's plan (DESIGN §3.4): all of it is read, what will be changed is recorded as begun, then it is changed
 * and read again. What comes after is planned anew.
 */
export class RunningWave {
  readonly unit: Unit;
  readonly #plan: WavePlan;
  readonly #announced: AnnouncedWave;
  readonly #context: WaveRun;
  readonly #id: string;
  /** Markers as they stood before they said `begun`. */
  readonly #before = new Map<string, Marker | undefined>();
  readonly #canaries: Applied[] = [];
  /** What was true before anything ran, until the wave tells whether that shows anything. */
  readonly #alreadyTrue: { readonly node: string; readonly done: VisitResult }[] = [];
  readonly #failed: Kin[] = [];
  readonly #proved: Kin[] = [];
  /** A push that is on its way: there is one at a time. */
  #recording: Promise<boolean> | null = null;
  /** No further node begins: an operator said so, or too many have failed. */
  isHeld = false;
  /** Some node was not brought to where it should be. */
  hasFailed = false;
  /** Operators have said something since it was planned. */
  #isOutdated = false;

  constructor(plan: WavePlan, announced: AnnouncedWave, context: WaveRun) {
    this.unit = plan.unit;
    this.#plan = plan;
    this.#announced = announced;
    this.#context = context;
    this.#id = rolloutId(plan.unit.id, plan.unit.digest);
  }

  /** False: no node of it answered. */
  async run(): Promise<boolean> {
    const able = await this.open();
    if (able === null) return true;
    const begun = new Set<string>();
    if (await this.record("starts")) {
      this.applySignals();
      await inTurns(
        able,
        turnsOf([this.unit], this.#context.run.parallel, (node) => this.#context.visits.interrupts([this.unit], node)),
        async (target) => {
          if (this.isHeld || !(await this.#context.stopCheck.mayGoOn())) return;
          begun.add(target.node);
          await this.visit(target);
          await this.recordMeanwhile([this]);
        },
      );
      await this.readAgain();
    }
    this.close(able.filter(({ node }) => !begun.has(node)));
    // What went well goes along with what the run records next, before it touches another node.
    if (this.hasFailed) await this.record("ends");
    return able.length > 0;
  }

  /** Reads its nodes and says which will be changed, for the record; null: nothing begins. */
  async open(): Promise<readonly RolloutTarget[] | null> {
    const { stopCheck, visits, run } = this.#context;
    if (!(await stopCheck.mayGoOn())) {
      this.close([]);
      await this.record("ends");
      return null;
    }
    const checks = await visits.lookFor(this.unit, this.#announced.nodes, run);
    const nodeChecks = new Map(checks.map((check) => [check.node, check]));
    const able = this.#targets().filter(({ node }) => !this.#isLeft(nodeChecks.get(node)));
    const names = able.map(({ node }) => node);
    await visits.prepare(this.unit, names, run);
    const changing = able.filter((target) => visits.hasSteps(this.unit, target));
    this.#begin(changing, ({ node }) => nodeChecks.get(node)?.machineId ?? null);
    return able;
  }

  /**
   * Other processes read its nodes and change them: until they have told which machines these are and what became of them, all count as
   * begun. False: it is held, or could not be recorded, and nothing begins.
   */
  async openForOthers(): Promise<boolean> {
    const { stopCheck } = this.#context;
    // They know nothing of earlier canaries, so that these are read before the wave instead of after it.
    await this.readAgain();
    const targets = this.#targets();
    if (!this.isHeld && (await stopCheck.mayGoOn())) {
      this.#begin(targets, () => null);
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

  /** A node that may not be visited: it is silent, or not the machine that it should be. */
  #isLeft(check: NodeCheck | undefined): boolean {
    if (check === undefined || check.outcome === null) return false;
    this.#settle(check.node, { outcome: check.outcome, marker: null, newReport: null, drift: [] });
    return true;
  }

  /** Recorded before the first step, of each node on which there is one (DESIGN §3.4). */
  #begin(targets: readonly RolloutTarget[], machineOn: (target: RolloutTarget) => string | null): void {
    const { recorder, run, state, drains } = this.#context;
    const { unit } = this.#plan;
    const nodes = new Map(state.nodes.map((node) => [node.name, node]));
    const availability = drains && new Availability(state, drains.recorder.observedState);
    for (const target of targets) {
      const node = nodes.get(target.node);
      if (node === undefined) continue;
      const visited = { unit, target, node, machineId: machineOn(target), at: run.clock.now(), run };
      const before = recorder.markerOn(target.node, unit.id);
      this.#before.set(target.node, before);
      const marker = begunMarker(before, visited);
      const drained = [
        ...new Set([
          ...(marker.drained ?? []),
          ...(availability?.drained(unit, node.name) ?? []).map(({ name }) => name),
        ]),
      ];
      recorder.mark(target.node, drained.length === 0 ? marker : { ...marker, drained });
      this.#append(startedEvent(target.node, marker));
    }
  }

  async visit(target: RolloutTarget): Promise<void> {
    const attempt = this.attemptOn(target);
    const { visits, run, onNode, drains } = this.#context;
    const { node } = target;
    const { marker } = attempt;
    const failure =
      drains && marker?.drained && this.#before.has(node) ? await drain(node, marker.drained, drains) : null;
    if (marker !== undefined && failure !== null) {
      const outcome = { node, outcome: "failed", message: failure.message } as const;
      run.progress.event({ kind: "finished", node, outcome: outcome.outcome });
      this.#settle(node, {
        outcome,
        marker: failure.isUndone ? null : { ...marker, result: "differs" },
        newReport: null,
        drift: [],
      });
      return;
    }
    this.visited(target, attempt, await visits.apply(this.unit, target, attempt, run));
    const message = drains && marker?.drained ? await restore(node, drains) : null;
    if (message === null) return;
    // Each further node would stay out of service too.
    this.isHeld = true;
    onNode({ unit: this.unit.id, outcome: { node, outcome: "failed", message }, reports: [] });
  }

  /** `waves`: all that share its visits. */
  async recordMeanwhile(waves: readonly RunningWave[], others = ""): Promise<void> {
    const { run, recorder } = this.#context;
    if (run.clock.now().getTime() - recorder.flushedAt.getTime() < RECORD_EVERY_MS) return;
    if (!(await this.record("continues", others))) return;
    for (const wave of waves) wave.isHeld ||= isOnHold(wave.unit.id, recorder.observedState);
  }

  attemptOn({ node }: RolloutTarget): TargetAttempt {
    const { commit, recorder } = this.#context;
    const { unit, proved } = this.#plan;
    const marker = recorder.markerOn(node, unit.id);
    return {
      commit,
      marker,
      earlier: this.#before.has(node) ? this.#before.get(node) : marker,
      othersFollow: recorder.mayAnswer(this.#plan.next.waves.slice(1).flat()),
      isCanary: this.#plan.next.strategy === "canary" && proved.length < (unit.policy.batch?.canaries ?? 0),
    };
  }

  visited(target: RolloutTarget, attempt: TargetAttempt, done: VisitResult): void {
    if (this.#mayShowNothing(done)) {
      this.#alreadyTrue.push({ node: target.node, done });
      return;
    }
    this.#settle(target.node, done);
    const isCanary = attempt.othersFollow && this.unit.pace.interrupts && target.action === "converge";
    if (isCanary && done.isUnhealthy !== true && this.#before.has(target.node) && done.marker?.result === "converged")
      this.#canaries.push({ target, attempt, rollback: done.rollback ?? null });
  }

  /** As long as no node was seen without it, what was there before would pass for proof (DESIGN §3.3). */
  #mayShowNothing({ marker }: VisitResult): boolean {
    const { unit, rollout } = this.#plan;
    if (!unit.mustFailFirst || this.#isProved || rollout?.acceptsAlreadyTrue === true) return false;
    return marker?.result === "converged" && marker.proved?.grade === "already-true";
  }

  get #isProved(): boolean {
    return this.#plan.proved.length + this.#proved.length > 0;
  }

  #settleAlreadyTrue(): void {
    const isShown = this.#isProved;
    for (const { node, done } of this.#alreadyTrue) {
      const message = "verify already passed before apply, so it does not show that apply works";
      const outcome = { node, outcome: "inconclusive", message } as const;
      this.#settle(node, isShown ? done : { ...done, outcome, marker: null });
    }
  }

  /** Canaries of earlier waves, as many as one look reads: what they proved may not have lasted. */
  async readAgain(alreadyRead = new Set<string>()): Promise<void> {
    this.#settleAlreadyTrue();
    const { canaries, stopCheck, visits, run } = this.#context;
    // Who was taken back meanwhile is to have something else now.
    const asked = new Set(this.unit.targets.map(({ digest }) => digest));
    const earlier = (canaries.get(this.unit.id) ?? []).filter(({ target }) => asked.has(target.digest));
    canaries.set(this.unit.id, [...earlier, ...this.#canaries].slice(0, run.parallel));
    if (earlier.length === 0 || !(await stopCheck.mayGoOn())) return;
    for (const one of await visits.differing(this.unit, earlier, run, alreadyRead)) this.#settle(one.outcome.node, one);
  }

  #settle(node: string, { outcome, marker, newReport, drift, saved = [] }: VisitResult): void {
    const { recorder, onNode, run } = this.#context;
    const { unit } = this.#plan;
    if (marker !== null) recorder.mark(node, marker, marker.machine_id);
    else if (!OUTCOMES[outcome.outcome].open) this.#unbegin(node);
    if (newReport !== null) recorder.report(node, newReport);
    recorder.heartbeat(outcome);
    const isApplied = marker?.result === "converged" || marker?.result === "released";
    const rotated = isApplied ? rotatedSecrets(drift.flatMap(({ items }) => items)).slice(0, 5) : [];
    // An event of its own would raise the stored format on fleets that use no new feature.
    if (rotated.length > 0)
      this.#append({
        event: "drift-found",
        node,
        items: rotated.map((one) => secretChange(one).slice(0, 200)),
        more: 0,
      });
    const copies = withoutSecrets(saved, (text) => run.secrets.redact(text));
    if (copies.length > 0) this.#append(copiesEvent(node, copies));
    if (isApplied) this.#append({ event: "node-succeeded", node, grade: marker.proved?.grade ?? "already-true" });
    else this.#append({ event: "node-failed", node, outcome: outcome.outcome, message: outcome.message });
    this.hasFailed ||= !isApplied;
    this.#count(node, isApplied, outcome.outcome);
    onNode({ unit: unit.id, outcome: withCopies(outcome, copies), reports: drift });
  }

  /** No step can have reached it: it was read and differs (DESIGN §3.4). */
  #unbegin(node: string): void {
    const { recorder, run } = this.#context;
    const marker = recorder.markerOn(node, this.unit.id);
    if (marker?.result !== "begun" || marker.run_id !== run.runId) return;
    recorder.mark(node, this.#before.get(node) ?? { ...marker, result: "released" });
  }

  /** A change that harms every machine must not reach the rest of its wave. */
  #count(node: string, isApplied: boolean, outcome: OutcomeCode): void {
    const { unit, proved, processes = 1 } = this.#plan;
    const kin = unit.targets.find((target) => target.node === node);
    if (kin === undefined || this.#plan.rollout?.forced === true) return;
    if (isApplied) this.#proved.push(kin);
    else if (hasEnded(outcome)) this.#failed.push(kin);
    const { holds, byShare = false } = strategy(unit.strategy);
    const isLeft = (one: Kin) => this.#plan.next.waves[0]?.includes(one.node) === true && !this.#failed.includes(one);
    const everywhere = (own: readonly Kin[]) => Array.from({ length: processes }, () => own).flat();
    const others = () => [...proved, ...everywhere(byShare ? unit.targets.filter(isLeft) : this.#proved)];
    this.isHeld ||=
      holdsAll(outcome, unit) ||
      (this.#failed.length > 0 && holds(everywhere(this.#failed), others(), unit.policy) === "threshold");
  }

  /** `postponed`: begun on the record, and not visited. */
  close(postponed: readonly RolloutTarget[]): void {
    const { visits, recorder, run, visited } = this.#context;
    const { stop } = this.#context.stopCheck;
    if (stop?.reason === "lock-lost") return;
    for (const { node } of postponed) {
      this.#unbegin(node);
      if (this.#isOutdated) visited.delete(visitKey(this.unit.id, node));
      const { newReport } = visits.lastLook(node, run);
      if (newReport !== null) recorder.report(node, newReport);
      this.#append({ event: "node-postponed", node });
    }
    if (stop?.reason === "unrecorded") return;
    if (stop !== null) this.#append({ event: "run-ended", reason: stop.reason });
    else if (postponed.length === 0 && this.#isThrough()) this.#append({ event: "completed" });
  }

  /** All that should have it do: said in the same push as the last of them. */
  #isThrough(): boolean {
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

  /** What this wave does, with `others`; false: it could not be recorded, and the run stops. */
  async record(what: string, others = ""): Promise<boolean> {
    const { recorder, stopCheck } = this.#context;
    if (stopCheck.stop?.reason === "lock-lost" || stopCheck.stop?.reason === "unrecorded") return false;
    while (this.#recording !== null) await this.#recording;
    const flushed = recorder.flush(`chore(rollout): ${this.#id}: wave ${this.#announced.number}${others} ${what}`);
    this.#recording = flushed.then((answer) => stopCheck.recorded(answer));
    try {
      return await this.#recording;
    } finally {
      this.#recording = null;
    }
  }

  /** Before its first node: any word may change what is due, so that nothing begins, and the run plans anew. */
  applySignals(): void {
    const { recorder, run, signalCount } = this.#context;
    this.#isOutdated = countSignals(recorder.observedState, run.runId) !== signalCount;
    this.isHeld ||= this.#isOutdated;
  }
}
