import type { ReconcileResult } from "../../../engine/run/reconcile.ts";
import type { Collected } from "../../../engine/shards/collect.ts";
import { type HandedWave, sizeOf } from "../../../engine/shards/hand-out.ts";
import { hasEnded } from "../../../model/node/node-outcome.ts";
import { leftWords } from "../../../render/run/reconcile.ts";
import type { Ports } from "../../ports.ts";
import type { Refusal } from "../../result.ts";
import type { EndingOptions, ReconcileOptions } from "../../rollout/reconcile.ts";
import { RECONCILE_WORKFLOW, startedRun } from "../comment/started-run.ts";
import { handOver } from "./handed-files.ts";

export interface WaveOptions {
  /** Waves of more nodes are left to further jobs; left out: this one carries out all. */
  readonly shardSize?: number;
  /** What these jobs were handed, and what they say of it: this one is the last. */
  readonly wave?: Omit<EndingOptions, "ended">;
  /** Somebody cancelled them: no further run is started, which would carry on with the wave. */
  readonly cancelled?: boolean;
  /** The runner dropped an output of the first job, so these jobs never started. */
  readonly outputsMissing?: boolean;
}

export const OUTPUTS_MISSING: Refusal = {
  code: "not-handed-over",
  message: "no shard job started, because the runner dropped a job output that contains a line of a secret",
  hint: "store secrets that have very short lines on one line or in base64, then start the workflow again",
};

/** Of a merge run whose large waves are carried out by jobs of their own (decision 034): the job before these, and the one after. */
export class WaveJobs {
  readonly options: Pick<ReconcileOptions, "shards" | "ending">;
  readonly #ports: Pick<Ports, "run" | "forge" | "repository">;
  readonly #cancelled: boolean;
  #handed: HandedWave | null = null;
  #collected: Collected | null = null;

  constructor(
    ports: Pick<Ports, "run" | "forge" | "repository">,
    { shardSize: size, wave, cancelled = false, outputsMissing = false }: WaveOptions,
  ) {
    this.#ports = ports;
    this.#cancelled = cancelled;
    const hand: NonNullable<ReconcileOptions["shards"]>["hand"] = async (handed, lock, until) => {
      await handOver(ports.run, handed, lock, until);
      this.#handed = handed;
    };
    const ended = (collected: Collected): void => {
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

  /** Who goes on after this job, in one line; null: nobody does. */
  async next(result: ReconcileResult | null): Promise<string | null> {
    if (this.#handed !== null) return leftWords(sizeOf(this.#handed));
    const { forge } = this.#ports;
    const isDue = result?.units.some(({ standing }) => standing === "due") === true;
    // A run that starts another one each time must come nearer to the end each time: no run tries by itself what has failed.
    const hasGone = this.#collected?.visits.some(({ outcome }) => hasEnded(outcome.outcome)) === true;
    if (forge === null || this.#cancelled || !isDue || !hasGone) return null;
    await startedRun(this.#ports, forge, RECONCILE_WORKFLOW);
    return "more is due, and the next run continues";
  }
}
