import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { Witness } from "../../plan/witnesses/witness.ts";
import type { DrainContext, WitnessedWave } from "../run/rollout-run.ts";
import type { Incident } from "./incident.ts";
import {
  listMadeChanges,
  settleUndoneNodes,
  type UndoneChange,
  undoChanges,
  unfinishedMarker,
  whyWavesStay,
} from "./undo-waves.ts";

export interface Verdict {
  readonly incident: Incident;
  /** All waves in which this run gave the stage the change or its cure, oldest first. */
  readonly waves: readonly WitnessedWave[];
  readonly failure: Omit<NodeOutcome, "node">;
  readonly context: () => DrainContext;
  /** Gives the checks their time again, and returns those that still fail. */
  readonly awaitRecovery: () => Promise<readonly Witness[]>;
}

/** Fails the suspects' rollouts, and rolls their changes back with the cures, all or none. Returns the checks that still fail. */
export async function failChange(verdict: Verdict): Promise<readonly Witness[]> {
  const { incident, waves, failure, context } = verdict;
  const obstacle = whyWavesStay(waves);
  if (obstacle !== null) {
    recordKeptChange(incident, { ...failure, message: `${failure.message}; not rolled back, because ${obstacle}` });
    return incident.failing;
  }

  const undone = await undoChanges(listMadeChanges(waves), failure, context);
  if (undone.length === 0) return incident.failing;

  const failing = await verdict.awaitRecovery();
  const doubt =
    failing.length > 0 ? "the check still fails after the rollback, so the change may not be the cause" : "";
  for (const change of undone) recordUndoneChange(change, incident, doubt);
  await settleUndoneNodes(waves, context());
  return failing;
}

function isSuspect({ unit }: WitnessedWave, { suspects }: Incident): boolean {
  return suspects.units.some(({ id }) => id === unit.id);
}

/** The nodes of earlier waves stay applied, because the checks passed after them. */
function recordKeptChange(incident: Incident, failure: Verdict["failure"]): void {
  for (const change of listMadeChanges(incident.waves.filter((wave) => isSuspect(wave, incident)))) {
    const { node } = change.visit.target;
    const marker = unfinishedMarker(change, "differs");
    change.wave.recordResult(node, { outcome: { ...failure, node }, marker, newReport: null, drift: [] });
  }
}

/** A cure that did not help has not failed. It is due again, and follows the suspects' next attempt. */
function recordUndoneChange({ wave, visit, result }: UndoneChange, incident: Incident, doubt: string): void {
  const { node } = visit.target;
  const { recorder, onNode } = wave.context;
  // The node has been put back in service since its result was made.
  const marker = result.marker && (recorder.markerOn(node, wave.unit.id) ?? null);
  const current = { ...result, marker, newReport: null };

  if (isSuspect(wave, incident) || result.outcome.outcome !== "rolled-back") {
    const message = [result.outcome.message, doubt].filter(Boolean).join("; ");
    wave.recordResult(node, { ...current, outcome: { ...result.outcome, message } });
    return;
  }

  wave.recordPostponed(node, current);
  const message = `it did not cure the change of ${incident.suspects.units.map(({ id }) => id).join(", ")}`;
  onNode({ unit: wave.unit.id, outcome: { node, outcome: "rolled-back", message }, reports: result.drift });
}
