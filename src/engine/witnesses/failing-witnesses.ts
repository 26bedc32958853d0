import type { WitnessFinding } from "../../model/node/witness-finding.ts";
import { currentPlan } from "../../plan/fleet/unit-status.ts";
import { findingOf } from "./incident.ts";
import { WitnessPanel } from "./witness-panel.ts";
import { isFailing, type WitnessContext, WitnessReader } from "./witness-reader.ts";

/** Reads the witnesses once, and waits for none. It ends an operator's rollback or restore. */
export async function findFailingWitnesses(fleet: Omit<WitnessContext, "allPlans">): Promise<WitnessFinding[]> {
  const { state, recorder, run } = fleet;
  const allPlans: WitnessContext["allPlans"] = () => currentPlan(state, recorder.observedState, run.clock.now()).units;
  const context = (): WitnessContext => ({ ...fleet, allPlans });

  const readings = await new WitnessPanel(context, new WitnessReader(context)).read();
  return readings.filter(isFailing).map(({ witness }) => findingOf(witness, "failing", []));
}
