import { stageOf } from "../../desired/stage-of.ts";
import type { WitnessFinding } from "../../model/node/witness-finding.ts";
import type { ReadyUnitPlan } from "../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import {
  findDueCures,
  findUnpromotedCure,
  hasOnlyRemoteCures,
  listComingCures,
  mayCure,
} from "../../plan/witnesses/cures.ts";
import { type Witness, witnessKey } from "../../plan/witnesses/witness.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import type { Unit } from "../../units/contract.ts";
import { healthCheckPasses } from "../node/health-expectation.ts";
import type { DrainContext, DrainVerdict, WaveWitnesses, WitnessedWave } from "../run/rollout-run.ts";
import type { RunPlans } from "../run/run-plans.ts";
import { DrainWitnesses } from "./drain-witnesses.ts";
import { findFailingWitnesses } from "./failing-witnesses.ts";
import { Guesses } from "./guesses.ts";
import { describeSeconds, findingOf, type Incident, nameWitnesses, witnessFailure } from "./incident.ts";
import { leaveUnjudged, whyWavesStay } from "./undo-waves.ts";
import { failChange } from "./verdict.ts";
import { WitnessLedger } from "./witness-ledger.ts";
import { WitnessPanel } from "./witness-panel.ts";
import { isFailing, type Reading, WitnessReader } from "./witness-reader.ts";

/** Reads the health checks of the whole fleet around the waves of a run, and judges a change after which they fail. */
export class Witnesses implements WaveWitnesses {
  readonly findings: WitnessFinding[] = [];
  readonly #context: () => DrainContext;
  readonly #plans: RunPlans;
  readonly #reader: WitnessReader;
  readonly #panel: WitnessPanel;
  readonly #ledger: WitnessLedger;
  readonly #drained: DrainWitnesses;
  /** Whether the checks have been read since the last change that they did not guard. */
  #hasBaseline = false;
  #hasUnguardedChange = false;
  /** The waves that a verdict may still roll back, oldest first, each with the units whose wave it was part of. */
  #history: { readonly wave: WitnessedWave; readonly leaders: readonly Unit[] }[] = [];
  #running: readonly WitnessedWave[] = [];
  #incident: Incident | null = null;
  /** The running waves that a drain has stopped, with the checks that it broke. */
  readonly #stoppedByDrain = new Map<WitnessedWave, readonly Witness[]>();
  #awaitingCure: readonly Witness[] = [];
  /** The checks that failed after the last wave without counting, so that they have guarded nothing. */
  #uncounted: readonly Witness[] = [];
  /** The checks whose nodes were silent before the change, until that has been reported. */
  #unread: readonly Reading[] = [];
  readonly #wasSteady = (witness: Witness): boolean => this.#panel.wasSteady(witness);

  constructor(context: () => DrainContext, plans: RunPlans) {
    this.#context = context;
    this.#plans = plans;
    this.#reader = new WitnessReader(context);
    this.#panel = new WitnessPanel(context, this.#reader);
    this.#ledger = new WitnessLedger(context, this.#panel);
    this.#drained = new DrainWitnesses(this.#panel, this.#reader);
  }

  get hasIncident(): boolean {
    return this.#incident !== null;
  }

  async admit(wave: WitnessedWave): Promise<boolean> {
    // A wave that a killed run has left must go on, so that it can be rolled back.
    const { recorder } = this.#context();
    const isUnfinished = wave.nodes.some((node) => recorder.markerOn(node, wave.unit.id)?.result === "begun");
    const mayBeRefused = this.#isGuarded(wave) && this.#incident === null && !isUnfinished;
    if (!mayBeRefused) return true;

    const owed = this.#ledger.listOwed(wave.unit, []);
    const broken = owed.length > 0 ? [] : await this.#ledger.listLeftBroken(wave.unit);
    if (owed.length + broken.length === 0) return true;

    const suspects = this.#suspectsOf([wave]);
    const { units } = this.#plans.current();
    const cures = owed.flatMap((witness) => listComingCures(witness, suspects, units));
    if (cures.length > 0 && (await new Guesses(suspects, false, this.#context()).maySpread(units, cures))) return true;

    const open = (await this.#reader.read([...owed, ...broken])).filter(({ result }) => result !== "passes");
    const [node] = wave.nodes;
    if (open.length === 0 || node === undefined) return true;

    const unproved = open.map(({ witness }) => witness);
    if (owed.length === 0) this.#ledger.record(wave.unit, unproved, true);

    const names = nameWitnesses(unproved);
    const state = open.some(isFailing)
      ? "still fails since the last attempt"
      : "failed in the last attempt, and cannot be read now";
    const message = `nothing was changed, because ${names} ${state}`;
    const outcome = { node, outcome: "not-converged", message, cause: { kind: "witness" } } as const;
    wave.recordResult(node, { outcome, marker: null, newReport: null, drift: [] });
    this.findings.push(
      ...open.map((one) => findingOf(one.witness, isFailing(one) ? "failing" : "silent", suspects.units)),
    );
    this.#endRollouts([wave]);
    return false;
  }

  async beforeWaves(all: readonly WitnessedWave[]): Promise<void> {
    const waves = all.filter(({ changing }) => changing.length > 0);
    if (waves.length === 0) return;
    if (!waves.every((wave) => this.#isGuarded(wave))) {
      this.#hasBaseline = false;
      this.#hasUnguardedChange ||= waves.some(({ guard }) => guard === "named");
      return;
    }

    if (!this.#hasBaseline) {
      this.#panel.dismiss(this.#panel.list());
      this.#unread = (await this.#panel.read()).filter(({ result }) => result === "silent");
      this.#hasBaseline = true;
    }
    for (const wave of waves)
      this.#panel.count(this.#ledger.listOwed(wave.unit, this.#ledger.listInheritedEvents(wave)));
    this.#reportUnread(waves);

    const counting = this.#panel.listCounting();
    this.#running = waves;
    for (const wave of waves) this.join(wave);
    for (const { unit } of waves) this.#ledger.record(unit, counting.filter(this.#wasSteady), false);
    if (counting.length === 0) return;

    this.#context().recorder.withholdSuccesses();
    const suspects = this.#suspectsOf(waves);
    const visited = counting.filter(({ node }) => waves.some(({ changing }) => changing.includes(node)));
    const curable = visited.filter((witness) => hasOnlyRemoteCures(witness, suspects, this.#plans.current().units));
    this.#awaitCure([...(this.#incident?.failing ?? []), ...curable]);
  }

  join(wave: WitnessedWave): void {
    if (this.#running.length > 0) this.#history.push({ wave, leaders: this.#running.map(({ unit }) => unit) });
  }

  async afterDrain(wave: WitnessedWave): Promise<DrainVerdict | null> {
    const waves = this.#running;
    const mayHaveFailedBefore =
      this.#incident !== null || waves.some(({ interruptedRuns }) => interruptedRuns.size > 0);
    if (!waves.includes(wave) || mayHaveFailedBefore) return null;

    const broken = await this.#drained.findBroken(waves.flatMap(({ changing }) => changing));
    if (broken.length === 0) return null;

    const suspects = this.#suspectsOf(waves);
    const { units } = this.#plans.current();
    const coming = broken.flatMap((witness) => listComingCures(witness, suspects, units));
    const own = this.#history
      .map((entry) => entry.wave)
      .filter(({ unit }) => suspects.units.some(({ id }) => id === unit.id));
    const guesses = new Guesses(suspects, whyWavesStay(own) !== null, this.#context());
    const isCurable = await guesses.maySpread(units, coming);
    const unexpected = isCurable ? [] : broken.filter((witness) => !this.#mayBreak(wave.unit, witness));
    const stops = unexpected.length > 0 && !waves.some(interruptsUndrainedNode);
    if (stops) {
      this.#ledger.record(wave.unit, unexpected, true);
      this.#endRollouts([wave]);
      this.#stoppedByDrain.set(wave, unexpected);
    }

    if (isCurable) this.#awaitCure([...this.#awaitingCure, ...broken]);
    return { message: `${nameWitnesses(broken)} failed while it was drained`, stops };
  }

  async afterWaves(): Promise<void> {
    const waves = this.#running;
    const { recorder } = this.#context();
    if (waves.length === 0) return;
    this.#running = [];

    const readings = hasLostControl(waves) ? [] : await this.#readAfter(waves);
    const failing = readings.filter(isFailing).map(({ witness }) => witness);
    // While checks fail, the nodes stay unfinished in git, so that the run after a killed one judges the cause.
    if (failing.length === 0) recorder.releaseSuccesses(readings.length === 0);
    this.#awaitCure(failing);
    this.#noteSilence(readings, failing.length === 0 ? [...(this.#incident?.waves ?? []), ...waves] : waves);
    if (failing.length > 0 || this.#incident !== null) this.#noteWaves(waves, failing);
    if (readings.length === 0) this.#closeAsCured();
    else if (failing.length === 0) this.#incident = null;

    // Checks that still fail get the usual verdict.
    const stopped = failing.length === 0 && !hasLostControl(waves) ? [...this.#stoppedByDrain] : [];
    this.#stoppedByDrain.clear();
    for (const [wave, broken] of stopped) await this.#undoBeforeDrain(wave, broken);
    if (readings.length + stopped.length === 0) for (const { unit } of waves) this.#ledger.noteRecovered(unit);

    // The rollbacks of a repair are deleted after its wave, so it cannot wait for a cure.
    if (!waves.some(({ isRepair }) => isRepair)) return;
    await this.#judge();
    this.#history = this.#history.filter(({ wave }) => !wave.isRepair);
  }

  /**
   * Returns the unit whose wave must come next, because checks are failing. If they have no cure left, it judges the
   * change and returns null.
   */
  async selectDuringIncident(plans: readonly UnitPlan[]): Promise<ReadyUnitPlan | null> {
    if (this.#incident === null) return null;

    // One cure may repair several checks, as that of a database's clients repairs the site.
    const { failing, suspects, followers } = this.#incident;
    const cures = failing.flatMap((witness) => findDueCures(witness, { ...suspects, followers }, plans));
    const guesses = new Guesses(suspects, whyWavesStay(this.#listWavesOf(this.#incident)) !== null, this.#context());
    const next = await guesses.selectNext(plans, cures);
    if (next !== undefined) return next;

    await this.#judge();
    return null;
  }

  /** Forgets the waves of units that the run has finished. */
  forgetFinished(plans: readonly UnitPlan[]): void {
    const due = new Set(plans.filter(({ next }) => next.kind === "start").map(({ unit }) => unit.id));
    this.#history = this.#history.filter(({ leaders }) => leaders.some(({ id }) => due.has(id)));
  }

  /** Judges a change whose cure cannot continue, and names the checks that fail without a verdict. */
  async finish(): Promise<void> {
    await this.#judge();
    this.#history = [];
    if (!this.#hasUnguardedChange) this.findings.push(...this.#uncounted.map((one) => findingOf(one, "failing", [])));
    this.#uncounted = [];

    // The commands `rollback` and `restore` consist of several runs, and name them after the last.
    if (!this.#hasUnguardedChange || this.#plans.isOperatorsRecovery) return;

    this.#hasUnguardedChange = false;
    this.findings.push(...(await findFailingWitnesses(this.#context())));
  }

  /** Keeps visits from judging these checks, on any node of their roles. */
  #awaitCure(failing: readonly Witness[]): void {
    this.#awaitingCure = failing;
    const isAlike = (one: Witness): boolean => failing.some(({ unit, id }) => unit === one.unit && id === one.id);
    const byNode = Map.groupBy(failing.length === 0 ? [] : this.#panel.list().filter(isAlike), ({ node }) => node);
    const ids = [...byNode].map(([node, own]) => [node, new Set(own.map(({ id }) => id))] as const);
    this.#context().visits.checks.awaitingCure = new Map(ids);
  }

  #isInIncident(witness: Witness): boolean {
    return this.#incident?.failing.some((other) => witnessKey(other) === witnessKey(witness)) === true;
  }

  #isGuarded({ guard }: WitnessedWave): boolean {
    return guard === "judged" && !this.#plans.isOperatorsRecovery;
  }

  /** Reports the silent nodes that leave a role without a witness in the waves' stage or a later one, so that the run is not green. */
  #reportUnread(waves: readonly WitnessedWave[]): void {
    const [first] = waves;
    if (first === undefined || this.#unread.length === 0) return;

    const { stage } = this.#suspectsOf(waves);
    const placeOf = (witness: Witness): string => `${witness.unit} ${witness.stage}`;
    const covered = new Set(this.#panel.listCounting().map(placeOf));
    const missed = this.#unread.filter(({ witness }) => witness.stage >= stage && !covered.has(placeOf(witness)));
    this.#unread = this.#unread.filter((reading) => !missed.includes(reading));
    this.#reportSilentNodes(missed, first, `its health checks cannot guard the change of ${first.unit.id}`);
  }

  /** Returns the readings of the checks that count, and fail or cannot be read. */
  async #readAfter(waves: readonly WitnessedWave[]): Promise<readonly Reading[]> {
    this.#panel.dismiss(this.#panel.listCounting().filter((witness) => this.#isJudgedByVisit(witness, waves)));

    const all = await this.#panel.read();
    // The visit to a node has reported its own checks.
    const isVisited = ({ node }: Witness): boolean => waves.some(({ changing }) => changing.includes(node));
    const uncounted = all.filter((one) => isFailing(one) && !this.#panel.counts(one));
    this.#uncounted = uncounted.map(({ witness }) => witness).filter((witness) => !isVisited(witness));

    const readings = all.filter((one) => this.#panel.counts(one));
    const silent = readings.filter(({ result }) => result === "silent").map(({ witness }) => witness);
    const final = [
      ...readings.filter(isFailing),
      ...(await this.#reader.read(silent)).filter((one) => one.result !== "passes" && this.#panel.counts(one)),
    ];

    // A cure that replaces a check has repaired only the nodes that it has reached.
    const isExempt = ({ witness }: Reading): boolean =>
      !this.#isInIncident(witness) && waves.some(({ unit }) => this.#mayBreak(unit, witness));
    const exempt = final.filter((one) => isFailing(one) && isExempt(one));
    this.#panel.dismiss(exempt.map(({ witness }) => witness));
    return final.filter((one) => !exempt.includes(one));
  }

  /**
   * A visit has failed for a check of its own node, or has found it exempt, as after somebody stopped the service. It
   * cannot judge a check that fails because the node is drained, that awaits a cure, or that failed by chance just before it.
   */
  #isJudgedByVisit(witness: Witness, waves: readonly WitnessedWave[]): boolean {
    const { node, id } = witness;
    if (this.#isInIncident(witness)) return false;

    return waves.some((wave) => {
      const { changing, changes, failures, context } = wave;
      const expected = changes.find(({ target }) => target.node === node)?.isolation?.before.work.health;
      const awaitsCure = context.visits.checks.awaitingCure.get(node)?.has(id) === true;
      const hasFailedByChance = expected?.passed.has(id) === false && !this.#panel.hasFailed(witness);
      const wasJudgedInService = changing.includes(node) && !wave.drains(node) && !awaitsCure && !hasFailedByChance;
      const last = wasJudgedInService ? context.visits.checks.observation(node) : undefined;
      const hasFailedThere = last?.kind === "observed" && !healthCheckPasses(id, last.observed.facts);
      return failures.has(node) || hasFailedThere;
    });
  }

  /** A change may break a check that it replaces, and one for which an operator has given a reason. */
  #mayBreak(unit: Unit, witness: Witness): boolean {
    const declared = assignmentIn(this.#context().state, witness.unit, witness.node)?.resources ?? [];
    const isReplaced = unit.id === witness.unit && !declared.some(({ spec }) => spec.id === witness.id);
    return isReplaced || this.#ledger.isWaived(unit, witness);
  }

  /** The change may have cut rollcall off, but nothing shows that it is wrong. So it stays, and goes no further in this run. */
  #noteSilence(readings: readonly Reading[], waves: readonly WitnessedWave[]): void {
    const silent = readings.filter(({ result }) => result === "silent");
    const [first] = waves;
    if (silent.length === 0 || first === undefined) return;

    const units = waves.map(({ unit }) => unit);
    const unread = silent.map(({ witness }) => witness);
    this.#panel.dismiss(unread);
    this.findings.push(...silent.map(({ witness }) => findingOf(witness, "silent", units)));
    this.#endRollouts(waves);
    leaveUnjudged(waves, this.#context());
    // A restart or reboot leaves no marker, so only its log can make the repetition wait for these checks.
    for (const unit of units) if (unit.kind === "action") this.#ledger.record(unit, unread, true);

    const finding = `it has not answered since the change of ${first.unit.id}, which its health checks guard`;
    this.#reportSilentNodes(silent, first, finding);
  }

  #reportSilentNodes(silent: readonly Reading[], wave: WitnessedWave, finding: string): void {
    for (const [node, why] of new Map(silent.map(({ witness, message }) => [witness.node, message]))) {
      const outcome = { node, outcome: "unreachable", message: `${finding}: ${why}` } as const;
      this.#context().recorder.heartbeat(outcome);
      wave.context.onNode({ unit: wave.unit.id, outcome, reports: [] });
    }
  }

  #endRollouts(waves: readonly WitnessedWave[]): void {
    for (const wave of waves) {
      wave.endRollout();
      if (!wave.isRepair)
        for (const { node } of wave.unit.targets) this.#plans.visited.add(visitKey(wave.unit.id, node));
    }
  }

  #suspectsOf(waves: readonly WitnessedWave[]): Incident["suspects"] {
    const { state } = this.#context();
    const stageOfNode = (name: string): number => {
      const node = nodeIn(state, name);
      return node === undefined ? 0 : stageOf(node, state.fleet.stages, state.roles);
    };
    const units = waves.map(({ unit }) => unit);
    const stage = stageOfNode(waves[0]?.nodes[0] ?? "");
    return { units, stage, stageOf: stageOfNode };
  }

  #noteWaves(waves: readonly WitnessedWave[], failing: readonly Witness[]): void {
    const { state, visits, run } = this.#context();
    const opened = { suspects: this.#suspectsOf(waves), waves: [], followers: new Set<string>(), failing };
    const before = this.#incident ?? { ...opened, sinceMs: run.clock.now().getTime() };

    const known = new Set(before.failing.map(witnessKey));
    const hasBrokenMore = failing.some((witness) => !known.has(witnessKey(witness)));
    const causes = { ...before.suspects, followers: before.followers };
    const isCure = (unit: Unit): boolean => before.failing.some((witness) => mayCure(unit, witness, causes));
    const joining = waves.filter(({ unit }) => hasBrokenMore || isCure(unit)).map(({ unit }) => unit.id);
    const followers = new Set([...before.followers, ...joining]);
    this.#incident = { ...before, followers, waves: [...before.waves, ...waves] };
    if (failing.length === 0) return;

    this.#incident = { ...this.#incident, failing };
    for (const unit of before.suspects.units) this.#ledger.record(unit, failing, true);
    // A cure must not be held to the health that its node had before the incident.
    visits.checks.forget(state.nodes.map(({ name }) => name));
  }

  #closeAsCured(): void {
    const incident = this.#incident;
    if (incident === null) return;
    this.#incident = null;

    const { suspects, followers, failing, waves, sinceMs } = incident;
    for (const unit of suspects.units)
      this.#ledger.record(unit, this.#panel.listCounting().filter(this.#wasSteady), false);

    const [first] = waves;
    const [node] = first?.changing ?? [];
    if (followers.size === 0 || first === undefined || node === undefined) return;

    const failedMs = this.#context().run.clock.now().getTime() - sinceMs;
    this.findings.push(...failing.map((witness) => findingOf(witness, "cured", suspects.units, failedMs)));
    const duration = `about ${describeSeconds(failedMs)}`;
    const message = `${nameWitnesses(failing)} failed for ${duration}, until the change of ${[...followers].join(", ")}`;
    first.context.onNode({ unit: first.unit.id, outcome: { node, outcome: "converged", message }, reports: [] });
  }

  /** Gives the failing checks their time. If one does not recover, the change has failed. */
  async #judge(): Promise<void> {
    const incident = this.#incident;
    if (incident === null) return;
    if (hasLostControl(incident.waves)) {
      this.#incident = null;
      return;
    }

    const waves = this.#listWavesOf(incident);
    // A service that its own change has killed is not revived, because it would only die again.
    const isUnchanged = ({ unit, node }: Witness): boolean =>
      !waves.some((wave) => wave.unit.id === unit && wave.changing.includes(node));
    const readings = await this.#reader.awaitRecovery(incident.failing, isUnchanged, this.#wasSteady);
    this.#context().recorder.releaseSuccesses(false);
    this.#noteSilence(readings, incident.waves);

    const broken = readings.filter(isFailing);
    const failing = broken.map(({ witness }) => witness);
    if (broken.length > 0) await this.#fail({ ...incident, failing }, waves, broken);
    else if (readings.some(({ result }) => result === "silent")) this.#incident = null;
    else this.#closeAsCured();
    this.#awaitCure([]);
  }

  /** Rolls back the nodes that this run has changed in the stage, because the load balancer may have hidden their failure. */
  async #undoBeforeDrain(wave: WitnessedWave, failing: readonly Witness[]): Promise<void> {
    const suspects = this.#suspectsOf([wave]);
    const sinceMs = this.#context().run.clock.now().getTime();
    const incident = { suspects, waves: [], followers: new Set<string>(), failing, sinceMs };
    const waves = this.#listWavesOf(incident);

    const message = `it broke ${nameWitnesses(failing)} once another node was drained, unless that fault is older`;
    const failure = { outcome: "not-converged", message, cause: { kind: "witness" } } as const;
    await failChange({ incident, waves, failure, context: this.#context, awaitRecovery: async () => [] });

    this.findings.push(...failing.map((witness) => findingOf(witness, "recovered", suspects.units, 0)));

    // The last reading was taken before the rollback.
    this.#hasBaseline = false;
    this.#uncounted = [];
    this.#history = this.#history.filter((entry) => !waves.includes(entry.wave));
  }

  #listWavesOf({ suspects, followers, waves }: Incident): readonly WitnessedWave[] {
    const isInvolved = (unit: Unit): boolean =>
      followers.has(unit.id) || suspects.units.some(({ id, digest }) => id === unit.id && digest === unit.digest);
    const isInScope = (wave: WitnessedWave): boolean =>
      waves.includes(wave) || suspects.stageOf(wave.nodes[0] ?? "") === suspects.stage;
    return this.#history
      .filter(({ wave, leaders }) => leaders.some(isInvolved) && isInScope(wave))
      .map(({ wave }) => wave);
  }

  async #fail(incident: Incident, waves: readonly WitnessedWave[], broken: readonly Reading[]): Promise<void> {
    const { suspects, failing, sinceMs } = incident;
    const { units } = this.#plans.current();
    const [unpromoted] = failing.flatMap((witness) => findUnpromotedCure(witness, suspects, units) ?? []);
    const timeoutMs = Math.max(...broken.map(({ witness }) => this.#reader.timeoutMsOf(witness)));
    this.#incident = null;

    const left = await failChange({
      incident,
      waves,
      failure: witnessFailure(broken, timeoutMs, unpromoted?.unit.id),
      context: this.#context,
      awaitRecovery: async () => {
        const readings = await this.#reader.awaitRecovery(failing, () => true, this.#wasSteady);
        return readings.filter(({ result }) => result !== "passes").map(({ witness }) => witness);
      },
    });

    const failedMs = this.#context().run.clock.now().getTime() - sinceMs;
    for (const witness of failing) {
      const finding = findingOf(witness, "failing", suspects.units);
      this.findings.push(left.includes(witness) ? finding : { ...finding, result: "recovered", failedMs });
    }

    // Unrelated rollouts continue, and are not blamed for these checks.
    this.#hasBaseline = false;
    this.#uncounted = [];
    this.#endRollouts(waves);
    this.#history = this.#history.filter(({ wave }) => !waves.includes(wave));
  }
}

/** Such a change, like the restart of a database, may be why a check fails at the same time. */
function interruptsUndrainedNode(wave: WitnessedWave): boolean {
  return wave.unit.pace.interrupts && wave.changing.some((node) => !wave.drains(node));
}

/** A run that has lost its lock or cannot push changes nothing more. The next one finds the wave unfinished. */
function hasLostControl(waves: readonly WitnessedWave[]): boolean {
  const reason = waves[0]?.context.stopCheck.stop?.reason;
  return reason === "lock-lost" || reason === "unrecorded";
}
