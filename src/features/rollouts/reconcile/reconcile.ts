import { RECONCILE } from "../../../model/next-step.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import { refuseCopiedFleet } from "../../../workspace/copied-fleet.ts";
import { loadMergedState } from "../../../workspace/merged-state.ts";
import { withFleetLock } from "../../../workspace/under-lock.ts";
import { withNotifyFailure } from "../../monitoring/notifier.ts";
import { notifyFreezes } from "../freeze/notify-freezes.ts";
import { runIfNothingIsDue } from "./idle-run.ts";
import type { MergeHooks, ReconcileOptions, ReconcilePorts } from "./reconcile-options.ts";
import { type LockedRun, runMerge } from "./run-merge.ts";

/** `rollcall reconcile` applies everything that is due on main, while it holds the fleet lock. */
export async function runReconcile(ports: ReconcilePorts, options: ReconcileOptions): Promise<CommandResult> {
  const { takeOverLock, ending, holder, reason } = options;
  const usage = missingReason(options);
  if (usage !== null) return refused(usage, EXIT.usage);

  const before = await loadMergedState(ports.repository);
  if ("exitCode" in before) return before;

  const { observedBranch, rollout } = before.state.fleet;
  const copied = await refuseCopiedFleet(before.state.fleet, ports.repository);
  if (copied !== null) return refused(copied, EXIT.refused);

  const repositoryStatus = await ports.repository.status();
  const opened = ports.open(rollout.parallel);
  const run = ending === undefined ? opened : { ...opened, runId: ending.handed.run_id };
  const store = ports.store(observedBranch);

  // The job that ends a sharded run has no secrets.
  const notifyFailure = ending === undefined ? await notifyFreezes(before.state.fleet, store, run) : null;
  if (!takeOverLock && ending === undefined) {
    const idle = await tryWithoutLock(ports, options, { merged: before, store, run, repositoryStatus });
    if (idle !== null) return withNotifyFailure(idle, notifyFailure);
  }

  const lockOptions = { holder, runId: run.runId, takeOver: takeOverLock ? reason : null };
  const result = await withFleetLock(store, lockOptions, async (lock, tookOver) => {
    // Main is read again, because another run may have applied a newer commit before this one got the lock.
    const merged = await loadMergedState(ports.repository, before);
    if ("exitCode" in merged) return merged;
    if (merged.state.fleet.observedBranch !== observedBranch) {
      const message = `observed_branch changed to ${merged.state.fleet.observedBranch} while this run started`;
      return refused(
        { code: "main-moved", message, hint: [{ ...RECONCILE, before: "run ", after: " again" }] },
        EXIT.refused,
      );
    }

    const context = { ...run, lock, parallel: merged.state.fleet.rollout.parallel };
    return runMerge(ports, options, { merged, store, run: context, lock, tookOver, repositoryStatus });
  });
  return withNotifyFailure(result, notifyFailure);
}

function findOverrideFlag({ takeOverLock, mainRewritten, stateLost }: ReconcileOptions): string | null {
  if (takeOverLock) return "--take-over-lock";
  if (mainRewritten) return "--main-rewritten";
  return stateLost ? "--state-lost" : null;
}

function missingReason(options: ReconcileOptions): Refusal | null {
  const flag = findOverrideFlag(options);
  const hasReason = (options.reason ?? "").trim() !== "";
  if (flag === null || hasReason) return null;

  return { code: "reason-missing", message: `${flag} needs --reason`, hint: `give a reason: ${flag} --reason "…"` };
}

/** Runs the merge read-only, since most runs have nothing to do. Returns null as soon as it would need a node, a push or a review. */
function tryWithoutLock(
  ports: ReconcilePorts,
  options: ReconcileOptions,
  { merged, store, run, repositoryStatus }: Omit<LockedRun, "lock" | "tookOver">,
): Promise<CommandResult | null> {
  return runIfNothingIsDue(store, run, (readOnly) => {
    const { observer } = ports;
    const idleObserver: MergeHooks | undefined = observer && {
      isIncremented: readOnly.somethingIsDue,
      judge: (merge) => (merge.recorded?.commit === merge.commit ? observer.judge(merge) : readOnly.somethingIsDue()),
      ended: (result) => observer.ended(result),
    };

    return runMerge({ ...ports, ...(idleObserver && { observer: idleObserver }) }, options, {
      merged,
      store: readOnly.store,
      run: readOnly.run,
      lock: readOnly.run.lock,
      tookOver: null,
      repositoryStatus,
    });
  });
}
