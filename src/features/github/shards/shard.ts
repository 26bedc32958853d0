import { missingSecrets, secretValues } from "../../../engine/node/secret-values.ts";
import type { Shard } from "../../../engine/shards/sharded-wave.ts";
import { recommendCommand } from "../../../model/next-step.ts";
import { activeFreeze, describeFreeze, type Freeze, isExceptedFromFreeze } from "../../../observed/freeze.ts";
import { readFreezeLog } from "../../../observed/freeze-log.ts";
import { outcomeJson, reportJson } from "../../../output/json/checks.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { obeys } from "../../../plan/waves/hold-table.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { renderShard } from "../../rollouts/reconcile/render-shard.ts";
import { unpackFromJson } from "../plan/packed.ts";
import { applyShard } from "./apply-shard.ts";
import { BorrowedLock } from "./borrowed-lock.ts";
import { type ShardInput, shardResultFileName } from "./shard-files.ts";

/** The safety margin in milliseconds between the latest possible end of a visit and the expiry of the lock. */
const MARGIN_MS = 60_000;

/**
 * Runs `ci reconcile --shard`, which applies one part of a wave (decision 034). It only writes a result file for the
 * final job to evaluate, so it exits with 0 even if nodes fail.
 */
export async function runShard(
  ports: Pick<Ports, "open" | "interrupted" | "isLockHeld" | "readObserved"> & {
    readonly run: Pick<WorkflowRun, "document">;
  },
  text: string,
): Promise<CommandResult> {
  const { shard, number, run_id: runId, epoch, until } = unpackFromJson(text) as ShardInput;
  const { state, plan, parallel } = shard;
  const opened = ports.open(parallel);

  const stands = () => ports.isLockHeld(state.fleet.observedBranch, { runId, epoch });
  const lock = new BorrowedLock({ runId, epoch, clock: opened.clock, stands });
  const { lost } = await lock.keep();
  if (lost !== null) {
    const message = `this wave is over, and nothing was done: the fleet's lock is no longer its run's, but: ${lost}`;
    const hint = "start the whole workflow again: it reads the nodes and continues";
    return refused({ code: "not-handed-over", message, hint }, EXIT.refused);
  }

  const run = { ...opened, runId, lock };
  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);

  const missing = plan.unit.secrets.filter((reference) => missingSecrets(state, secrets).has(reference));
  if (missing.length > 0) {
    const message = `${plan.unit.id} needs ${missing.join(", ")}, which this job does not have`;
    const hint = [
      {
        ...recommendCommand("workflows", "--write"),
        before: "run ",
        after: ": it passes secrets on to every job that reaches nodes",
      },
    ];
    return refused({ code: "secret-missing", message, hint }, EXIT.refused);
  }

  const deadline = new Date(Date.parse(until) - state.fleet.defaults.visitTimeoutMs - MARGIN_MS);
  const freeze = await findFreeze(shard, ports, run.clock.now());
  const interrupted = (): boolean => freeze !== null || ports.interrupted();
  const { submission, visits } = await applyShard(shard, { run, secrets, deadline, interrupted });
  await ports.run.document(shardResultFileName(number), JSON.stringify(submission));

  const outcomes = visits.map(({ unit, outcome }) => ({ unit, ...outcome }));
  return {
    exitCode: EXIT.ok,
    document: {
      unit: submission.unit,
      outcomes: outcomes.map((outcome) => ({ unit: outcome.unit, ...outcomeJson(outcome) })),
      reports: visits.flatMap(({ reports }) => reports.map(reportJson)),
    },
    text: (paint) =>
      freeze !== null
        ? `No node was started, because ${escapeUnprintable(describeFreeze(freeze))}\n`
        : renderShard({ unit: submission.unit, nodes: shard.nodes.length, outcomes }, paint),
  };
}

/** A job may wait a long time for its runner, and must obey a freeze that began meanwhile. */
async function findFreeze(
  { state, plan, purpose }: Shard,
  { readObserved }: Pick<Ports, "readObserved">,
  now: Date,
): Promise<Freeze | null> {
  if (!obeys("freeze", { purpose, trigger: "reconcile" })) return null;
  const observed = await readObserved(state.fleet.observedBranch);
  const freeze = activeFreeze(readFreezeLog(observed), now);
  return freeze === null || isExceptedFromFreeze(freeze, plan.unit.id) ? null : freeze;
}
