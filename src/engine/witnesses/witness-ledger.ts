import { stableJson } from "../../kit/stable-json.ts";
import type { RolloutEvent, RolloutTarget } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import { isMarkedDown } from "../../plan/status/down-verdict.ts";
import type { Witness } from "../../plan/witnesses/witness.ts";
import {
  findLeftBroken,
  isRecordedIn,
  isWaived,
  lastWitnessesEvent,
  listWitnessesEventsOfRun,
  type WitnessesEvent,
  witnessesEvent,
} from "../../plan/witnesses/witness-log.ts";
import type { Unit } from "../../units/contract.ts";
import type { DrainContext, WitnessedWave } from "../run/rollout-run.ts";
import { rolesToCheck } from "../visit/check-cache.ts";
import type { WitnessPanel } from "./witness-panel.ts";

/** Records in a rollout's log which checks count or have failed, and reads what earlier runs have recorded. */
export class WitnessLedger {
  readonly #context: () => DrainContext;
  readonly #panel: WitnessPanel;

  constructor(context: () => DrainContext, panel: WitnessPanel) {
    this.#context = context;
    this.#panel = panel;
  }

  isWaived(unit: Unit, witness: Witness): boolean {
    return isWaived(this.#logOf(unit), unit, witness);
  }

  record(unit: Unit, witnesses: readonly Witness[], haveFailed: boolean): void {
    const event = witnessesEvent(unit, witnesses, haveFailed);
    const { checks = {}, have_failed = false } = lastWitnessesEvent(this.#logOf(unit), unit) ?? {};
    const isLogged = have_failed === haveFailed && stableJson(checks) === stableJson(event.checks);
    if (!isLogged) this.#context().recorder.append(unit.id, unit.digest, event);
  }

  /** Records that checks pass again which an earlier version of the unit has left broken. */
  noteRecovered(unit: Unit): void {
    const passing = this.#panel.listCounting().filter((witness) => this.#panel.wasSteady(witness));
    const { rollouts } = this.#context().recorder.observedState;
    if (findLeftBroken(rollouts, unit, passing).checks.length > 0) this.record(unit, passing, false);
  }

  #logOf({ id, digest }: Unit): readonly RolloutEvent[] {
    return this.#context().recorder.observedState.rollouts.get(rolloutId(id, digest)) ?? [];
  }

  /** Lists the checks that count although they may fail already: those that the rollout has broken, or has not read since. */
  listOwed(unit: Unit, inherited: readonly WitnessesEvent[]): readonly Witness[] {
    const log = this.#logOf(unit);
    const last = lastWitnessesEvent(log, unit);
    const events = last?.have_failed ? [last, ...inherited] : inherited;
    if (events.length === 0) return [];

    const recorded = this.#panel.list().filter((witness) => events.some((event) => isRecordedIn(event, witness)));
    return recorded.filter((witness) => !isWaived(log, unit, witness));
  }

  /** Returns the checks that counted in the killed waves which this one finishes. They cannot pass before its last node. */
  listInheritedEvents({ unit, nodes, interruptedRuns }: WitnessedWave): readonly WitnessesEvent[] {
    if (interruptedRuns.size === 0) return [];

    const { recorder } = this.#context();
    const others = this.#listLiveTargets(unit).filter(({ node }) => !nodes.includes(node));
    const markers = others.flatMap(({ node }) => recorder.markerOn(node, unit.id) ?? []);
    const goesOn = (run: string): boolean => markers.some(({ result, run_id }) => result === "begun" && run_id === run);
    const finished = [...interruptedRuns].filter((run) => !goesOn(run));
    return finished.flatMap((run) => listWitnessesEventsOfRun(recorder.observedState.rollouts, unit, run));
  }

  /** Lists the checks that an earlier version has left broken, unless this one has yet to change a node that got it. */
  async listLeftBroken(unit: Unit): Promise<readonly Witness[]> {
    const { recorder, visits, run } = this.#context();
    const { checks, nodes } = findLeftBroken(recorder.observedState.rollouts, unit, this.#panel.list());
    const broken = checks.filter((witness) => !this.isWaived(unit, witness));
    if (broken.length === 0) return [];

    const targets = this.#listLiveTargets(unit).filter(({ node }) => nodes.has(node));
    const names = targets.map(({ node }) => node);
    await visits.checks.check(names, run, rolesToCheck(unit));
    return targets.some((target) => visits.hasSteps(unit, target, undefined)) ? [] : broken;
  }

  #listLiveTargets({ targets }: Unit): readonly RolloutTarget[] {
    const { state, recorder, run } = this.#context();
    const down = state.nodes.filter((node) => isMarkedDown(node, recorder.observedState, run.clock.now()));
    return targets.filter(({ node }) => !down.some(({ name }) => name === node));
  }
}
