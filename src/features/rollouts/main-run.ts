import type { RunContext } from "../../engine/node/run-context.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { withRecordedRounds } from "../../plan/rounds/recorded-rounds.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import { checkMergeFence } from "../../workspace/check-merge-fence.ts";
import { loadMergedState, type MergedState } from "../../workspace/merged-state.ts";
import type { Ports } from "../../workspace/ports.ts";
import { withFleetLock } from "../../workspace/under-lock.ts";
import { type OpenedRun, openLockedRun } from "./locked-run.ts";

export type MainRunPorts = Pick<Ports, "repository" | "store" | "signatures" | "clock" | "open" | "interrupted">;

/** What an operator's action and `rollback` work on. They read main, never the working tree, and release nothing of it. */
export interface MainRun {
  readonly merged: MergedState;
  readonly store: ObservedStore;
  readonly run: RunContext;
}

export async function loadMainRun(ports: MainRunPorts): Promise<MainRun | CommandResult> {
  const merged = await loadMergedState(ports.repository);
  if ("exitCode" in merged) return merged;
  const { observedBranch, rollout } = merged.state.fleet;
  return { merged, store: ports.store(observedBranch), run: ports.open(rollout.parallel) };
}

interface MainRunOptions {
  readonly actor: string;
  /** A description of this process for the fleet lock, or null for a dry run, which takes none. */
  readonly holder: string | null;
}

/** Does the work under the fleet lock. Main must pass the same checks as for `apply`, since drains and health checks come from it. */
export async function runOnMain(
  ports: MainRunPorts,
  { merged: before, store, run: unlocked }: MainRun,
  { actor, holder }: MainRunOptions,
  work: (opened: OpenedRun & MainRun) => Promise<CommandResult>,
): Promise<CommandResult> {
  const open = async (merged: MergedState, run: RunContext): Promise<CommandResult> => {
    const opened = await openLockedRun(ports, { source: merged, store, run, actor });
    const { observedState } = opened.recorder;
    const { refusal } = await checkMergeFence(ports.repository, merged, observedState);
    if (refusal !== null) return refused(refusal, EXIT.refused);
    return work({ ...opened, state: withRecordedRounds(opened.state, observedState), merged, store, run });
  };
  if (holder === null) return open(before, unlocked);

  return withFleetLock(store, { holder, runId: unlocked.runId, takeOver: null }, async (lock) => {
    // Main is read again, because another run may have applied a newer commit before this one got the lock.
    const merged = await loadMergedState(ports.repository, before);
    return "exitCode" in merged ? merged : open(merged, { ...unlocked, lock });
  });
}
