import type { RunContext } from "../../engine/node/run-context.ts";
import { missingSecrets, secretValues } from "../../engine/node/secret-values.ts";
import { unwrittenStore } from "../../engine/preview/preview-apply.ts";
import { type PreviewLog, PreviewVisits } from "../../engine/preview/preview-visits.ts";
import { runRollback } from "../../engine/rollback/run-rollback.ts";
import { Visits } from "../../engine/visit/visits.ts";
import { currentPlan } from "../../plan/fleet/unit-status.ts";
import { roleRollbacks } from "../../plan/rollback/role-rollback.ts";
import { rollbackNotification } from "../../plan/rollback/rollback-notification.ts";
import { withRecordedRounds } from "../../plan/rounds/recorded-rounds.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import { NO_PROGRESS } from "../../ports/progress.ts";
import { checkMergeFence } from "../check-merge-fence.ts";
import { refuseCopiedFleet } from "../copied-fleet.ts";
import { openLockedRun } from "../locked-run.ts";
import { loadMergedState, type MergedState } from "../merged-state.ts";
import type { Ports } from "../ports.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";
import { withFleetLock } from "../under-lock.ts";
import { type RollbackOrder, recordRollback } from "./record-rollback.ts";
import { recordedOnly, rollbackResult } from "./rollback-result.ts";

export type RollbackPorts = Pick<Ports, "repository" | "store" | "signatures" | "clock" | "open" | "interrupted">;

interface RollbackCaller extends Pick<RollbackOrder, "units" | "actor"> {
  /** A description of this process for the fleet lock. */
  readonly holder: string;
}

export interface RollbackOptions extends Omit<RollbackOrder, "runId" | "comment" | "pullRequest">, RollbackCaller {
  readonly dryRun: boolean;
}

interface OpenFleet {
  readonly merged: MergedState;
  readonly store: ObservedStore;
  readonly run: RunContext;
}

/** Runs `rollcall rollback`, which records the request and then carries it out. It reads main, never the working tree. */
export async function runRollbackCommand(ports: RollbackPorts, options: RollbackOptions): Promise<CommandResult> {
  const fleet = await openFleet(ports);
  if ("exitCode" in fleet) return fleet;
  const { merged, run } = fleet;
  const store = options.dryRun ? unwrittenStore(await fleet.store.read()) : fleet.store;
  const order = { ...options, comment: null, pullRequest: null, runId: `${run.runId}-request` };
  const units = await recordRollback(ports, merged, store, order);
  if ("code" in units) return refused(units, EXIT.refused);
  if (!options.dryRun) return runUnderLock(ports, { ...options, units }, fleet);
  const silent = { ...run, progress: NO_PROGRESS };
  return runOpened(ports, { ...options, units }, { merged, store, run: silent }, { visits: [], commands: [] });
}

/** Carries out the rollbacks that a comment has recorded. */
export async function runRecordedRollback(ports: RollbackPorts, caller: RollbackCaller): Promise<CommandResult> {
  const fleet = await openFleet(ports);
  if ("exitCode" in fleet) return fleet;
  const copied = await refuseCopiedFleet(fleet.merged.state.fleet, ports.repository);
  return copied === null ? runUnderLock(ports, caller, fleet) : refused(copied, EXIT.refused);
}

async function openFleet(ports: RollbackPorts): Promise<OpenFleet | CommandResult> {
  const merged = await loadMergedState(ports.repository);
  if ("exitCode" in merged) return merged;
  const { observedBranch, rollout } = merged.state.fleet;
  return { merged, store: ports.store(observedBranch), run: ports.open(rollout.parallel) };
}

async function runUnderLock(ports: RollbackPorts, caller: RollbackCaller, fleet: OpenFleet): Promise<CommandResult> {
  const { store, run } = fleet;
  const lockOptions = { holder: `${caller.holder}, rollback`, runId: run.runId, takeOver: null };
  const result = await withFleetLock(store, lockOptions, async (lock) => {
    // Main is read again, because another run may have applied a newer commit before this one got the lock.
    const merged = await loadMergedState(ports.repository, fleet.merged);
    return "exitCode" in merged ? merged : runOpened(ports, caller, { merged, store, run: { ...run, lock } }, null);
  });
  return result.exitCode === EXIT.refused ? recordedOnly(caller.units, result) : result;
}

async function runOpened(
  ports: RollbackPorts,
  { units, actor }: RollbackCaller,
  { merged, store, run }: OpenFleet,
  preview: PreviewLog | null,
): Promise<CommandResult> {
  const { recorder, notifier, commits, ...opened } = await openLockedRun(ports, { source: merged, store, run, actor });
  const { observedState } = recorder;
  const state = withRecordedRounds(opened.state, observedState);
  const { refusal } = await checkMergeFence(ports.repository, merged, observedState);
  if (refusal !== null) return refused(refusal, EXIT.refused);
  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);
  const rollbacks = [...roleRollbacks(state, observedState).values()].filter(({ unit }) => units.includes(unit));
  const notify = (phase: "initiated" | "completed"): void =>
    notifier.notify(preview === null ? rollbacks.map((one) => rollbackNotification(one, phase, run.clock.now())) : []);
  notify("initiated");
  const fleet = { state, secrets, observedState, now: run.clock.now() };
  const request = {
    state,
    commit: merged.commit,
    actor,
    recorder,
    commits,
    visits: preview === null ? new Visits(fleet) : new PreviewVisits(fleet, preview),
    missingSecrets: missingSecrets(state, secrets),
    interrupted: ports.interrupted,
  };
  const ran = await runRollback(new Set(units), request, run);
  const plans = currentPlan(state, recorder.observedState, run.clock.now()).units;
  const result = rollbackResult(plans.filter(({ unit }) => units.includes(unit.id)).toReversed(), ran, preview);
  if (result.exitCode === EXIT.ok) notify("completed");
  return notifier.withDeliveryResult(result);
}
