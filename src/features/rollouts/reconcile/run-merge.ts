import { findDueRevocations } from "../../../engine/deployed/due-revocations.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { missingSecrets } from "../../../engine/node/secret-values.ts";
import { reconcile } from "../../../engine/run/reconcile.ts";
import type { ReconcileRequest } from "../../../engine/run/reconcile-request.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import { startDueRounds } from "../../../engine/run/start-rounds.ts";
import type { WaveShardSet } from "../../../engine/shards/sharded-wave.ts";
import { Visits } from "../../../engine/visit/visits.ts";
import { referencedFilesJson } from "../../../output/json/referenced-files.ts";
import { leftoverJson, reconcileJson, revokedAccessJson } from "../../../output/json/runs.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { OpenLeftover } from "../../../plan/leftovers/open-leftovers.ts";
import { findOpenLeftovers } from "../../../plan/leftovers/open-leftovers.ts";
import type { Notification } from "../../../plan/rollout/notifications.ts";
import { withRecordedRounds } from "../../../plan/rounds/recorded-rounds.ts";
import type { RevokedAccess } from "../../../plan/status/revoked-access.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { HeldLock, ObservedStore } from "../../../ports/observed-store.ts";
import type { RepositoryStatus } from "../../../ports/repository.ts";
import type { MergedState } from "../../../workspace/merged-state.ts";
import { hasRemoteMain, howToReachMainHint } from "../../../workspace/next-step-to-main.ts";
import { withPhaseNotifications } from "../../monitoring/phase-notifications.ts";
import { openLockedRun } from "../locked-run.ts";
import { renderedRolesFile } from "../observed-pages.ts";
import { shardedWaveJson } from "../runs-json.ts";
import { admitMerge } from "./admit-merge.ts";
import { reconcileExitCode } from "./reconcile-exit-code.ts";
import type { ReconcileOptions, ReconcilePorts } from "./reconcile-options.ts";
import { handWaveToJobs, recordShardResults } from "./reconcile-shards.ts";
import { renderBriefReconcile } from "./render-brief-reconcile.ts";
import { renderReconcile, type ShardedWaveSummary } from "./render-reconcile.ts";
import { replacedNodes } from "./replaced-nodes.ts";

/** How many merged pull requests one rollout records. The oldest are dropped when a unit waits for a long time. */
const MAX_REVIEWS = 100;

export interface LockedRun {
  readonly merged: MergedState;
  readonly store: ObservedStore;
  readonly run: RunContext;
  readonly lock: HeldLock;
  /** The holder from whom the lock was taken over, or null if it was free. */
  readonly tookOver: string | null;
  /** The status of the local clone, which may have changes that main lacks. */
  readonly repositoryStatus: RepositoryStatus;
}

/** Opens observed state, checks that main may be applied, runs the engine, and builds the command's result. */
export async function runMerge(
  ports: ReconcilePorts,
  options: ReconcileOptions,
  locked: LockedRun,
): Promise<CommandResult> {
  const { merged, store, lock, repositoryStatus } = locked;
  const { actor, shards, ending } = options;
  const opened = await openLockedRun(ports, {
    source: merged,
    store,
    run: { ...locked.run, lock },
    actor,
    pages: renderedRolesFile(merged),
  });
  const { recorder, notifier, commits } = opened;
  const notify = (notifications: readonly Notification[]): void => notifier.notify(notifications);
  const run = { ...locked.run, progress: withPhaseNotifications(locked.run.progress, { ...locked.run, notify }) };
  const shardVisits = ending === undefined ? null : await recordShardResults(ending, recorder, lock);
  const { observedState } = recorder;
  const recorded = observedState.reconciled;
  let { state } = opened;

  const admitted = await admitMerge(ports, options, { merged, state, observedState, run, repositoryStatus });
  if ("code" in admitted) return refused(admitted, EXIT.refused);
  const { secrets, lineage, approval, remark } = admitted;
  recorder.holdUnreviewed(approval?.unreviewed);
  // While units are held, every run reads the same reviews again.
  const reviews = [...(approval?.reviews ?? []), ...(recorded?.pull_requests ?? [])].filter(
    ({ number }, index, all) => all.findIndex((pull) => pull.number === number) === index,
  );

  // The job that ends a sharded run only records results.
  state =
    ending === undefined
      ? startDueRounds(state, recorder, run.clock.now())
      : withRecordedRounds(state, recorder.observedState);

  const handedWaves: WaveShardSet[] = [];
  const request: ReconcileRequest = {
    state,
    commit: merged.commit,
    actor,
    recorder,
    visits: new Visits({ state, secrets, observedState, now: run.clock.now() }),
    commits,
    budgetMs: options.budgetMs,
    options: { heal: state.fleet.drift.heal, respectsHours: options.isScheduled ?? false },
    marksReconciled: true,
    checkFirst: lineage.same ? [] : await replacedNodes(ports.repository, recorded, merged),
    remark,
    interrupted: ports.interrupted,
    overrides: approval?.overrides ?? new Map(),
    reviews: reviews.slice(0, MAX_REVIEWS),
    // The job that ends a sharded run has no secrets, so it uses the list that the first job recorded.
    missingSecrets: shardVisits === null ? missingSecrets(state, secrets) : new Set(recorded?.missing_secrets),
    ...(shardVisits !== null && { done: shardVisits }),
    ...(shards !== undefined && { shards: { size: shards.size, take: (wave) => void handedWaves.push(wave) } }),
  };
  const result = await reconcile(request, run);
  // The job that ends a sharded run cannot reach the nodes.
  const mayReadNodes = ending === undefined && handedWaves.length === 0;
  const revoked = mayReadNodes ? await findDueRevocations(result, { state, secrets, commits, recorder }, run) : [];
  ports.observer?.ended(result);

  const leftovers = findOpenLeftovers(recorder.observedState.reports.values(), state);
  const mayHandOver = shards !== undefined && result.stopped === null;
  const left = mayHandOver ? await handWaveToJobs(handedWaves, shards, lock, run.clock) : null;
  return notifier.withDeliveryResult(commandResultOf({ ...result, revoked, leftovers }, left, locked, merged.files));
}

function commandResultOf(
  result: ReconcileResult & { readonly revoked: readonly RevokedAccess[]; readonly leftovers: readonly OpenLeftover[] },
  left: ShardedWaveSummary | null,
  { tookOver, repositoryStatus }: LockedRun,
  files: DesiredFiles,
): CommandResult {
  // While other jobs hold the lock, a suggested command would only be refused.
  const units = left === null ? result.units : result.units.map((unit) => ({ ...unit, advice: [] }));
  const toMain = howToReachMainHint(repositoryStatus);
  const view = { ...result, units, left, tookOver, toMain };
  const local = {
    uncommitted: repositoryStatus.dirty,
    pushesDirectly: repositoryStatus.byHand !== undefined,
    hasRemote: hasRemoteMain(repositoryStatus),
  };
  return {
    exitCode: left === null ? reconcileExitCode(result) : EXIT.ok,
    document: {
      ...reconcileJson({ ...result, units }),
      ...referencedFilesJson(result.reports, files),
      leftovers: result.leftovers.map(leftoverJson),
      revoked_access: result.revoked.map(revokedAccessJson),
      left_to_jobs: shardedWaveJson(left),
      took_over: tookOver,
    },
    text: (paint) => (paint.isBrief ? renderBriefReconcile(view, local, paint) : renderReconcile(view, paint)),
  };
}
