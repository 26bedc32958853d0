import { once } from "../../kit/cached.ts";
import type { WitnessFinding } from "../../model/node/witness-finding.ts";
import { ownerOf } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { unhealthyRoles } from "../../plan/waves/availability.ts";
import type { Witness } from "../../plan/witnesses/witness.ts";
import { listWitnesses } from "../../plan/witnesses/witness.ts";
import type { DrainContext } from "../run/rollout-run.ts";
import { isFailing, WitnessReader } from "./witness-reader.ts";

/**
 * Records the checks that fail after a change as an audit does, so that no later run exits 0 until they pass, whichever unit
 * or version that run brings. A run of the whole fleet reads those again, and also the checks whose node was silent during a change.
 */
export async function updateRecordedHealth(
  findings: readonly WitnessFinding[],
  context: DrainContext,
  isWholeFleet: boolean,
): Promise<void> {
  const { state, visits, recorder, run } = context;
  const { observedState } = recorder;
  const isRecorded = ({ node, unit }: Witness): boolean => unhealthyRoles(observedState, node).includes(ownerOf(unit));
  const isLeftFailing = ({ node, unit }: Witness): boolean =>
    findings.some((one) => one.node === node && one.unit === unit && one.result === "failing" && one.after.length > 0);

  const lastChangeMs = once(() => lastChangeOf(observedState));
  const hasMissedChange = ({ node }: Witness): boolean => {
    const heartbeat = observedState.heartbeats.get(node);
    if (!heartbeat?.failing_since) return false;
    const wasTriedNow = Date.parse(heartbeat.attempted_at) >= visits.checks.now.getTime();
    return !wasTriedNow && Date.parse(heartbeat.failing_since) <= lastChangeMs();
  };

  const doubtful = listWitnesses(state, observedState, run.clock.now()).filter(
    (witness) => isLeftFailing(witness) || (isWholeFleet && (isRecorded(witness) || hasMissedChange(witness))),
  );
  const readings = await new WitnessReader(() => context).read(doubtful);
  const answered = readings.filter(({ result }) => result !== "silent");
  const outdated = answered.filter((one) => isFailing(one) !== isRecorded(one.witness) || hasMissedChange(one.witness));

  const nodes = [...new Set(outdated.map(({ witness }) => witness.node))];
  visits.checks.forget(nodes);
  for (const check of await visits.checks.check(nodes, run)) recorder.recordCheck(check);
}

function lastChangeOf({ states }: ObservedState): number {
  const markers = [...states.values()].flatMap((state) => state.markers);
  return markers.reduce((latest, { at }) => Math.max(latest, Date.parse(at)), 0);
}
