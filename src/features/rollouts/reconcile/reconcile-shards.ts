import type { FinishedVisit } from "../../../engine/run/rollout-run.ts";
import type { RunRecorder } from "../../../engine/run/run-recorder.ts";
import { collectShards } from "../../../engine/shards/collect.ts";
import { summarizeShardedWave, type WaveShardSet } from "../../../engine/shards/sharded-wave.ts";
import { rolloutId } from "../../../model/unit.ts";
import type { Clock } from "../../../ports/clock.ts";
import type { HeldLock } from "../../../ports/observed-store.ts";
import type { ShardOptions, ShardResults } from "./reconcile-options.ts";
import type { ShardedWaveSummary } from "./render-reconcile.ts";

/** How long the jobs of a wave may take, including the one that collects their results. */
const SHARD_LEASE_MS = 3_600_000;

/** Leaves the fleet lock and a wave to other jobs. It must be the last step of a run, which cannot record anything afterwards. */
export async function handWaveToJobs(
  [wave]: readonly WaveShardSet[],
  shards: ShardOptions,
  lock: HeldLock,
  clock: Clock,
): Promise<ShardedWaveSummary | null> {
  const until = new Date(clock.now().getTime() + SHARD_LEASE_MS);
  if (wave === undefined || !(await lock.leave(SHARD_LEASE_MS))) return null;
  await shards.hand(wave, lock, until);
  return summarizeShardedWave(wave);
}

/** Records what the jobs of a wave did. It runs before any check can refuse the run, because those changes have already happened. */
export async function recordShardResults(
  { handed, submissions, ended }: ShardResults,
  recorder: RunRecorder,
  { epoch }: HeldLock,
): Promise<readonly FinishedVisit[]> {
  const collected = collectShards(handed, submissions, { recorder, epoch });
  await recorder.flush(`chore(rollout): ${rolloutId(handed.unit, handed.digest)}: ${submissions.length} shards end`);
  ended(collected);
  return collected.visits;
}
