import type { HandedNodes } from "../../../engine/shards/collect.ts";
import type { HandedWave, Shard } from "../../../engine/shards/hand-out.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { type ShardClaim, shardClaimSchema } from "../../../model/observed/shard-claim.ts";
import { packed } from "../../../model/packed.ts";
import type { HeldLock } from "../../../ports/observed-store.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";

/** What one job of a wave is handed: its part, and in whose name it acts. */
export interface HandedShard {
  readonly run_id: string;
  readonly epoch: number;
  /** RFC 3339: until then the fleet's lock is the run's. */
  readonly until: string;
  /** From 1. */
  readonly number: number;
  readonly shard: Shard;
}

/**
 * Leaves a wave to further jobs of the workflow's run: their parts as documents, and the names of these as outputs, which no other job can
 * change. A name ends with the digest of its file, so that nobody can put another one in its place.
 */
export async function handOver(
  run: Pick<WorkflowRun, "document" | "output">,
  { unit, digest, shards }: HandedWave,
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
    const handed: HandedShard = { run_id, epoch, until: until.toISOString(), number: index + 1, shard };
    names.push(await keep(`shard-${index + 1}`, packed(handed)));
  }
  const nodes: HandedNodes = { run_id, epoch, unit, digest, shards: shards.map((shard) => shard.nodes) };
  await run.output("wave", await keep("wave", JSON.stringify(nodes)));
  // The runner drops a job output that contains any line of a secret, and a JSON secret has lines such as `]`. The workflow therefore
  // adds the brackets and the outer quotes itself.
  await run.output("shard_names", names.join('","'));
  // Workflows from 0.2.0 and earlier read this one.
  await run.output("shards", JSON.stringify(names));
}

/** File name of what a job says of its part. */
export function claimFile(number: number): string {
  return `claim-${number}.json`;
}

/** Of a text whose digest is known. */
export function handedNodes(text: string): HandedNodes {
  return JSON.parse(text) as HandedNodes;
}

/** null: it is none. */
export function claimIn(text: string | null): ShardClaim | null {
  try {
    return shardClaimSchema.safeParse(JSON.parse(text ?? "")).data ?? null;
  } catch {
    return null;
  }
}
