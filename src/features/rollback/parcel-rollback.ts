import { missingSecrets, secretValues } from "../../engine/node/secret-values.ts";
import { reconcile } from "../../engine/run/reconcile.ts";
import type { Planner } from "../../engine/run/reconcile-request.ts";
import { Visits } from "../../engine/visit/visits.ts";
import { rollBackParcelStep } from "../../model/next-step.ts";
import { parseUnit } from "../../model/unit.ts";
import { reconcileJson } from "../../output/json/runs.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../output/result.ts";
import { planFleet } from "../../plan/fleet/planner.ts";
import { listReturningParcels } from "../../plan/rollout/rolled-back.ts";
import { refuseCopiedFleet } from "../../workspace/copied-fleet.ts";
import type { OpenedRun } from "../rollouts/locked-run.ts";
import { loadMainRun, type MainRun, type MainRunPorts, runOnMain } from "../rollouts/main-run.ts";
import { renderReconcile } from "../rollouts/reconcile/render-reconcile.ts";
import { runRolloutSignal } from "../rollouts/signals/rollout-signal.ts";
import { type RolloutPorts, readRollouts } from "../rollouts/status/rollout-view.ts";
import { recordedOnly } from "./rollback-result.ts";

export interface ParcelRollbackOptions {
  /** The parcel, followed by the nodes to which the rollback is limited. */
  readonly operands: readonly string[];
  readonly reason: string | null;
  readonly allowsIrreversible: boolean;
  /** Whether a flag such as `--dry-run` was given, which must not be ignored. */
  readonly hasRoleFlags: boolean;
  readonly actor: string;
  /** A description of this process for the fleet lock. */
  readonly holder: string;
  readonly runId: string;
}

/** Runs work that contacts nodes. Recording a request needs none of these ports. */
type WithNodes = (work: (ports: MainRunPorts) => Promise<CommandResult>) => Promise<CommandResult>;

const USAGE: Refusal = {
  code: "usage",
  message: "the rollback of a parcel takes no other unit, and no option but --reason and --allow-irreversible",
  hint: [rollBackParcelStep("parcel:ID")],
};

/**
 * Runs `rollback parcel:ID [NODE…]`. It records the request, and then runs a command parcel's rollback. An upgrade goes
 * back in the next run, together with the rest of its group.
 */
export async function runParcelRollback(
  ports: RolloutPorts,
  withNodes: WithNodes,
  options: ParcelRollbackOptions,
): Promise<CommandResult> {
  const { operands, reason, allowsIrreversible, actor, holder, runId } = options;
  const [written = "", ...nodes] = operands;
  if (options.hasRoleFlags || nodes.some((node) => node.includes(":"))) return refused(USAGE, EXIT.usage);

  const recorded = await runRolloutSignal(ports, {
    unit: written,
    say: "rollback",
    nodes,
    reason,
    acceptAlreadyTrue: false,
    ...(allowsIrreversible && { allowIrreversible: true }),
    by: actor,
    runId: `${runId}-request`,
  });

  // A repeated command is refused as a signal, and still finishes what the first one has left.
  const isRepeated = (recorded.document as { error?: Refusal }).error?.code === "wrong-state";
  if (recorded.exitCode !== EXIT.ok && !isRepeated) return recorded;

  const unit = written.replace(/@.*/, "");
  const { state, observedState } = await readRollouts(ports);
  const isDue = state !== null && listReturningParcels(state, observedState).includes(parseUnit(unit)?.name ?? "");
  if (!isDue) return recorded;

  const result = await withNodes(async (nodePorts) => {
    const fleet = await loadMainRun(nodePorts);
    if ("exitCode" in fleet) return fleet;
    const copied = await refuseCopiedFleet(fleet.merged.state.fleet, nodePorts.repository);
    if (copied !== null) return refused(copied, EXIT.refused);

    const caller = { actor, holder: `${holder}, rollback` };
    return runOnMain(nodePorts, fleet, caller, (opened) => runRecorded({ unit, actor }, opened, nodePorts));
  });
  return result.exitCode === EXIT.refused ? recordedOnly([unit], result) : result;
}

/** Runs the recorded rollback, and nothing else that is due. It succeeds once no node of the request is left. */
async function runRecorded(
  { unit, actor }: { readonly unit: string; readonly actor: string },
  { merged, run, state, recorder, notifier, commits }: OpenedRun & MainRun,
  { interrupted }: MainRunPorts,
): Promise<CommandResult> {
  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);

  // If someone ends the rollback meanwhile, this command must not apply the parcel.
  const planner: Planner = (...input) => {
    const plan = planFleet(...input);
    return { ...plan, units: plan.units.filter(({ rollout }) => rollout?.rolledBack) };
  };
  const request = {
    state,
    commit: merged.commit,
    actor,
    recorder,
    commits,
    planner,
    visits: new Visits({ state, secrets, observedState: recorder.observedState, now: run.clock.now() }),
    missingSecrets: missingSecrets(state, secrets),
    options: { heal: false, units: new Set([unit]) },
    budgetMs: null,
    marksReconciled: false,
    interrupted,
  };
  const result = await reconcile(request, run);

  const isLeft = listReturningParcels(state, recorder.observedState).includes(parseUnit(unit)?.name ?? "");
  return notifier.withDeliveryResult({
    exitCode: isLeft || result.stopped !== null ? EXIT.failed : EXIT.ok,
    document: { recorded: true, ...reconcileJson(result) },
    text: (paint) => renderReconcile({ ...result, left: null, tookOver: null, toMain: null }, paint),
  });
}
