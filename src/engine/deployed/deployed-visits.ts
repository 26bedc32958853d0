import type { RolloutRun } from "../run/rollout-run.ts";
import type { Visits } from "../visit/visits.ts";
import type { DeployedFleet } from "./deployed-fleet.ts";
import { withDeployedSecrets } from "./deployed-secrets.ts";
/** Returns separate visits for the same run, in which the nodes of this fleet have their deployed versions. */
export async function visitsForDeployedFleet(
  { state, loaded }: Pick<DeployedFleet, "state" | "loaded">,
  { visits, recorder, run }: Pick<RolloutRun, "visits" | "recorder" | "run">,
): Promise<Visits> {
  const secrets = await withDeployedSecrets(visits.checks.secrets, loaded, state, run.secrets);
  return visits.forState({ state, secrets, observedState: recorder.observedState });
}
