import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import type { CollectedShardResults } from "../../../engine/shards/collect.ts";
import { summarizeShardedWave, type WaveShardSet } from "../../../engine/shards/sharded-wave.ts";
import { isFinalOutcome } from "../../../model/node/node-outcome.ts";
import type { Refusal } from "../../../output/result.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { ReconcileOptions, ShardResults } from "../../rollouts/reconcile/reconcile-options.ts";
import { describeShardedWave } from "../../rollouts/reconcile/render-reconcile.ts";
import { dispatchWorkflow, RECONCILE_WORKFLOW } from "../comments/dispatch-workflow.ts";
import { writeShardInputs } from "./shard-files.ts";

export interface WaveOptions {
  /** Waves with more nodes than this are split into shard jobs. If omitted, this job applies every wave itself. */
  readonly shardSize?: number;
  /** The input and results of the shard jobs. It is set only in the final job, which records them. */
  readonly wave?: Omit<ShardResults, "ended">;
  /** True if the shard jobs were cancelled, in which case no follow-up run is started. */
  readonly cancelled?: boolean;
  /** True if the runner dropped an output of the first job, so that the shard jobs never started. */
  readonly outputsMissing?: boolean;
}

export const OUTPUTS_MISSING: Refusal = {
  code: "not-handed-over",
  message: "no shard job started, because the runner dropped a job output that contains a line of a secret",
  hint: "store secrets that have very short lines on one line or in base64, then start the workflow again",
};

/** Coordinates the jobs before and after the shard jobs of a large wave (decision 034). */
export class WaveJobs {
  readonly options: Pick<ReconcileOptions, "shards" | "ending">;
  readonly #ports: Pick<Ports, "run" | "forge" | "repository">;
  readonly #cancelled: boolean;
  #handed: WaveShardSet | null = null;
  #collected: CollectedShardResults | null = null;

  constructor(
    ports: Pick<Ports, "run" | "forge" | "repository">,
    { shardSize: size, wave, cancelled = false, outputsMissing = false }: WaveOptions,
  ) {
    this.#ports = ports;
    this.#cancelled = cancelled;

    const hand: NonNullable<ReconcileOptions["shards"]>["hand"] = async (handed, lock, until) => {
      await writeShardInputs(ports.run, handed, lock, until);
      this.#handed = handed;
    };

    const ended = (collected: CollectedShardResults): void => {
      this.#collected = collected;
      if (outputsMissing) return;
      for (const text of collected.refused)
        ports.run.annotate({ level: "error", text: `${text}; the next run reads its nodes` });
    };
    this.options = {
      ...(size !== undefined && { shards: { size, hand } }),
      ...(wave !== undefined && { ending: { ...wave, ended } }),
    };
  }

  /**
   * Starts a follow-up run if more work is due. Returns a line that says what continues after this job, or null if
   * nothing does.
   */
  async next(result: ReconcileResult | null): Promise<string | null> {
    if (this.#handed !== null) return describeShardedWave(summarizeShardedWave(this.#handed));
    const { forge } = this.#ports;
    const isDue = result?.units.some(({ standing }) => standing === "due") === true;
    // A follow-up run starts only if this one made progress, so that runs cannot chain forever.
    const hasGone = this.#collected?.visits.some(({ outcome }) => isFinalOutcome(outcome.outcome)) === true;
    if (forge === null || this.#cancelled || !isDue || !hasGone) return null;
    await dispatchWorkflow(this.#ports, forge, RECONCILE_WORKFLOW);
    return "more is due, and the next run continues";
  }
}
