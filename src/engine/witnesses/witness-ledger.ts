import { stableJson } from "../../kit/stable-json.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import type { Witness } from "../../plan/witnesses/witness.ts";
import {
  isRecordedIn,
  isWaived,
  lastWitnessesEvent,
  listWitnessesEventsOfRun,
  type WitnessesEvent,
  witnessesEvent,
} from "../../plan/witnesses/witness-log.ts";
import type { Unit } from "../../units/contract.ts";
import type { DrainContext, WitnessedWave } from "../run/rollout-run.ts";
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

  /**
   * Returns what earlier runs have recorded for the changes that a wave replaces. The checks that a change has broken cannot
   * pass while another node still has it.
   */
  listInheritedEvents({ unit, interruptedRuns, failedRuns }: WitnessedWave): readonly WitnessesEvent[] {
    const { recorder } = this.#context();
    const eventsOf = (run: string): readonly WitnessesEvent[] =>
      listWitnessesEventsOfRun(recorder.observedState.rollouts, unit, run);
    const staysElsewhere = (run: string): boolean =>
      unit.targets.some(({ node }) => {
        const marker = recorder.markerOn(node, unit.id);
        return marker?.result === "differs" && marker.run_id === run;
      });

    const failures = [...failedRuns].filter((run) => !staysElsewhere(run)).flatMap(eventsOf);
    return [...[...interruptedRuns].flatMap(eventsOf), ...failures.filter(({ have_failed }) => have_failed)];
  }
}
