import type { ShardAssignment } from "../../../engine/shards/collect.ts";
import type { Shard, WaveShardSet } from "../../../engine/shards/sharded-wave.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { type ShardSubmission, shardSubmissionSchema } from "../../../model/observed/shard-submission.ts";
import type { HeldLock } from "../../../ports/observed-store.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";
import { packAsJson } from "../plan/packed.ts";

/** The input of one shard job: its part of the wave and the run that it belongs to. */
export interface ShardInput {
  readonly run_id: string;
  readonly epoch: number;
  /** The expiry of the run's fleet lock (RFC 3339). */
  readonly until: string;
  /** The one-based number of the shard. */
  readonly number: number;
  readonly shard: Shard;
}

/**
 * Writes a wave's shards as artifacts for later jobs, and their names as job outputs. Each name ends with the file's
 * digest, so the file cannot be substituted.
 */
export async function writeShardInputs(
  run: Pick<WorkflowRun, "document" | "output">,
  { unit, digest, shards }: WaveShardSet,
  { runId: run_id, epoch }: Pick<HeldLock, "runId" | "epoch">,
  until: Date,
): Promise<void> {
  const names: string[] = [];
  const keep = async (name: string, text: string): Promise<string> => {
    const full = `${name}-${sha256Hex(text)}`;
    await run.document(`${full}.json`, text);
    return full;
  };

  for (const [index, shard] of shards.entries()) {
    const handed: ShardInput = { run_id, epoch, until: until.toISOString(), number: index + 1, shard };
    names.push(await keep(`shard-${index + 1}`, packAsJson(handed)));
  }

  const nodes: ShardAssignment = { run_id, epoch, unit, digest, shards: shards.map((shard) => shard.nodes) };
  await run.output("wave", await keep("wave", JSON.stringify(nodes)));

  // The runner drops a job output that contains any line of a secret, and a JSON secret has lines such as `]`. The workflow therefore
  // adds the brackets and the outer quotes itself.
  await run.output("shard_names", names.join('","'));
}

/** Returns the name of the file in which a shard job reports its result. */
export function shardResultFileName(number: number): string {
  return `claim-${number}.json`;
}

/** Parses the wave file without validation, because its digest has already been verified. */
export function parseWaveFile(text: string): ShardAssignment {
  return JSON.parse(text) as ShardAssignment;
}

/** Parses a shard job's result, or returns null if it is missing or invalid. */
export function parseShardResult(text: string | null): ShardSubmission | null {
  try {
    return shardSubmissionSchema.safeParse(JSON.parse(text ?? "")).data ?? null;
  } catch {
    return null;
  }
}
