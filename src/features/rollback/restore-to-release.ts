import { stageNameOf } from "../../desired/stage-of.ts";
import type { CommandResult } from "../../output/result.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import { type RestoreOptions, runRestore } from "../backups/restore/restore.ts";
import { refusal } from "../backups/restore/restore-order.ts";
import { unwrittenStore } from "../rollouts/apply/preview-apply.ts";
import { recordRollback } from "./record-rollback.ts";
import type { RollbackPorts } from "./rollback.ts";

/** Runs `rollcall restore --to`, which also returns the role to the release that wrote the snapshot. */
export function runRestoreToRelease(ports: RollbackPorts, options: RestoreOptions): Promise<CommandResult> {
  const { unit, to, reason, actor } = options;

  return runRestore(ports, options, async (node, { merged, state, store, run }) => {
    const record = async (target: ObservedStore): Promise<void> => {
      const recorded = await recordRollback(ports, merged, target, {
        units: unit === null ? [] : [unit],
        to,
        stage: stageNameOf(node, state),
        reason: reason || "a dry run",
        without: [],
        dryRun: false,
        allowsIrreversible: true,
        allowsSeveral: true,
        comment: null,
        pullRequest: null,
        actor,
        runId: `${run.runId}-request`,
      });
      if ("code" in recorded) throw refusal(recorded.code, recorded.message, recorded.hint);
    };

    // The rollback is tried first without being written, so that its refusal changes nothing.
    await record(unwrittenStore(await store.read()));
    return () => record(store);
  });
}
