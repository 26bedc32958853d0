import { missingSecrets, secretValues } from "../../engine/node/secret-values.ts";
import { Visits } from "../../engine/visit/visits.ts";
import { findFailingWitnesses } from "../../engine/witnesses/failing-witnesses.ts";
import { withFailingChecks } from "../../output/nodes/failing-checks.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { currentPlan } from "../../plan/fleet/unit-status.ts";
import { roleRollbacks } from "../../plan/rollback/role-rollback.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import { NO_PROGRESS } from "../../ports/progress.ts";
import { refuseCopiedFleet } from "../../workspace/copied-fleet.ts";
import { refusal } from "../backups/restore/restore-order.ts";
import { type ReportPorts, reportRestores } from "../backups/restore/result/report-restores.ts";
import { type MainCommitPorts, readMainCommits } from "../revert/main-commits.ts";
import { unwrittenStore } from "../rollouts/apply/preview-apply.ts";
import { type PreviewLog, PreviewVisits } from "../rollouts/apply/preview-visits.ts";
import type { OpenedRun } from "../rollouts/locked-run.ts";
import { loadMainRun, type MainRun, type MainRunPorts, runOnMain } from "../rollouts/main-run.ts";
import { type RollbackOrder, recordRollback } from "./record-rollback.ts";
import { listChoices } from "./request/prepare-request.ts";
import { adviseOnLeftTrials } from "./request/unmerged-changes.ts";
import { rollbackNotification } from "./rollback-notification.ts";
import { isRepetition, recordedOnly, rollbackResult } from "./rollback-result.ts";
import { checkDataOptions, crossesSavedData, type DataRollback, rollBackData } from "./rollback-with-data.ts";
import { runRollback } from "./run-rollback.ts";

interface RollbackCaller extends Pick<RollbackOrder, "units" | "actor"> {
  /** A description of this process for the fleet lock. */
  readonly holder: string;
  /** Whether the caller prepares the revert, so that the result need not advise it. */
  readonly preparesRevert?: boolean;
}

export type RollbackPorts = MainRunPorts & MainCommitPorts & ReportPorts;

type FromComment = "comment" | "pullRequest" | "allowsSeveral";

export interface RollbackOptions
  extends Omit<RollbackOrder, "runId" | FromComment>,
    Partial<Pick<RollbackOrder, FromComment>>,
    RollbackCaller {}

const PLAIN_REQUEST = {
  reason: "",
  to: null,
  stage: null,
  without: [],
  allowsIrreversible: false,
  comment: null,
  pullRequest: null,
} as const;

/** Runs `rollcall rollback`, which records the request and then carries it out. It reads main, never the working tree. */
export async function runRollbackCommand(ports: RollbackPorts, options: RollbackOptions): Promise<CommandResult> {
  const fleet = await loadMainRun(ports);
  if ("exitCode" in fleet) return fleet;

  const { merged, run } = fleet;
  const wrong = options.withData ? checkDataOptions(options) : null;
  if (wrong !== null) return refused(wrong, EXIT.usage);

  const store = options.dryRun || options.withData ? unwrittenStore(await fleet.store.read()) : fleet.store;
  const order = { comment: null, pullRequest: null, allowsSeveral: true, ...options, runId: `${run.runId}-request` };
  const units = await recordRollback(ports, merged, store, order);
  if ("code" in units) return refused(units, EXIT.refused);
  if (options.withData) return runWithData(ports, { ...order, units }, fleet, store);
  if (!options.dryRun) return runUnderLock(ports, { ...options, units }, fleet);

  const silent = { merged, store, run: { ...run, progress: NO_PROGRESS } };
  return runOnMain(ports, silent, { actor: options.actor, holder: null }, (opened) =>
    runOpened(ports, { ...options, units }, opened, { visits: [], commands: [] }),
  );
}

/** `trial` has the request, which is recorded only under the lock, and after every node has been told to wait for its data. */
async function runWithData(
  ports: RollbackPorts,
  order: RollbackOrder & RollbackCaller,
  fleet: MainRun,
  trial: ObservedStore,
): Promise<CommandResult> {
  const { actor, dryRun } = order;
  const main = dryRun ? { ...fleet, store: trial, run: { ...fleet.run, progress: NO_PROGRESS } } : fleet;
  return runOnMain(ports, main, { actor, holder: dryRun ? null : `${order.holder}, rollback` }, async (opened) => {
    const { merged, store, run, state, recorder, commits } = opened;
    const secrets = await secretValues(state, run.secrets);
    if ("kind" in secrets) return refused(secrets, EXIT.refused);

    const record = async (): Promise<void> => {
      const recorded = await recordRollback(ports, merged, store, order);
      if ("code" in recorded) throw refusal(recorded.code, recorded.message, recorded.hint);
      await recorder.flush(`chore(rollout): roll back the data of ${order.units.join(" ")}`);
    };

    const own = { state, commit: merged.commit, actor, secrets, recorder, commits, interrupted: ports.interrupted };
    const returned = await rollBackData(
      order,
      { trial, record: dryRun ? null : record },
      { ...own, history: ports.history },
      run,
    );
    if ("code" in returned) return refused(returned, EXIT.refused);
    return runOpened(ports, order, opened, dryRun ? { visits: [], commands: [] } : null, returned);
  });
}

/** Carries out the rollbacks that a comment has recorded. */
export async function runRecordedRollback(ports: RollbackPorts, caller: RollbackCaller): Promise<CommandResult> {
  const fleet = await loadMainRun(ports);
  if ("exitCode" in fleet) return fleet;
  const copied = await refuseCopiedFleet(fleet.merged.state.fleet, ports.repository);
  return copied === null ? runUnderLock(ports, caller, fleet) : refused(copied, EXIT.refused);
}

async function runUnderLock(ports: RollbackPorts, caller: RollbackCaller, fleet: MainRun): Promise<CommandResult> {
  const options = { actor: caller.actor, holder: `${caller.holder}, rollback` };
  const result = await runOnMain(ports, fleet, options, (opened) => runOpened(ports, caller, opened, null));
  return result.exitCode === EXIT.refused ? recordedOnly(caller.units, result) : result;
}

async function runOpened(
  ports: RollbackPorts,
  { units, actor, preparesRevert = false }: RollbackCaller,
  { merged, run, state, recorder, notifier, commits }: OpenedRun & MainRun,
  preview: PreviewLog | null,
  returned: DataRollback = { data: [], restores: [] },
): Promise<CommandResult> {
  const { observedState } = recorder;
  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);

  const rollbacks = [...roleRollbacks(state, observedState).values()].filter(({ unit }) => units.includes(unit));
  const notify = (phase: "initiated" | "completed"): void =>
    notifier.notify(
      preview === null ? rollbacks.map((rollback) => rollbackNotification(rollback, phase, run.clock.now())) : [],
    );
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
  const rest = await runRollback(new Set(units), request, run);
  const ran = { ...rest, outcomes: [...returned.restores.flatMap(({ visits }) => visits), ...rest.outcomes] };

  const plans = currentPlan(state, recorder.observedState, run.clock.now()).units;
  const own = plans.filter(({ unit }) => units.includes(unit.id)).toReversed();
  const history = { state, observedState, commits, main: readMainCommits(ports, merged, observedState) };
  const allowsSeveral = !preparesRevert || state.fleet.github?.allow_comments?.includes("rollback-to") === true;
  const asked = { ...PLAIN_REQUEST, units, allowsSeveral, dryRun: preview !== null };
  const further = isRepetition(own, ran, observedState) ? await listChoices(asked, history) : null;

  // After a repetition, the data may have returned with the first request.
  const leavesData = returned.data.length === 0 && further === null;
  const offersData = rollbacks
    .filter((rollback) => leavesData && rollback.request.irreversible.length > 0 && crossesSavedData(rollback, state))
    .map(({ unit }) => unit);
  const trials = preview === null ? await Promise.all(rollbacks.map((held) => adviseOnLeftTrials(held, history))) : [];
  const result = rollbackResult(own, ran, {
    preview,
    preparesRevert,
    further,
    data: returned.data,
    offersData,
    trialAdvice: trials.flat(),
    observedState: recorder.observedState,
  });
  if (result.exitCode === EXIT.ok) notify("completed");

  const failing = preview === null && ran.outcomes.length > 0 ? await findFailingWitnesses({ ...request, run }) : [];
  return reportRestores(
    ports,
    await notifier.withDeliveryResult(withFailingChecks(result, failing)),
    returned.restores,
  );
}
