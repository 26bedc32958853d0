import { rollBackUpgradeStep } from "../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { type OperatorSignal, runRolloutSignal } from "../rollouts/signals/rollout-signal.ts";
import type { RolloutPorts } from "../rollouts/status/rollout-view.ts";

interface UpgradeRollback extends Pick<OperatorSignal, "reason" | "by" | "runId"> {
  readonly units: readonly string[];
  /** Whether a flag such as `--dry-run` was given, which must not be ignored. */
  readonly hasRoleFlags: boolean;
}

/** Runs `rollback parcel:ID`. It only records the request, because an upgrade goes back in the waves of a run. */
export async function runUpgradeRollback(
  ports: RolloutPorts,
  { units, hasRoleFlags, ...request }: UpgradeRollback,
): Promise<CommandResult> {
  const [unit, ...others] = units;
  if (unit !== undefined && others.length === 0 && !hasRoleFlags)
    return runRolloutSignal(ports, { ...request, unit, say: "rollback", nodes: [], acceptAlreadyTrue: false });
  const message = "the rollback of an upgrade takes no other unit, and no option but --reason";
  return refused({ code: "usage", message, hint: [rollBackUpgradeStep("parcel:ID")] }, EXIT.usage);
}
