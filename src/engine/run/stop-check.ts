import type { Clock } from "../../ports/clock.ts";
import type { HeldLock, WriteResult } from "../../ports/observed-store.ts";

/** The reason why a run ends early. */
export type RunStopReason =
  | { readonly reason: "budget" | "interrupted" }
  /** Another run holds the fleet's lock, so this run changes and records nothing more. */
  | { readonly reason: "lock-lost"; readonly by: string }
  /** Results could not be saved. `code` is the store's error code. */
  | { readonly reason: "unrecorded"; readonly code: string; readonly message: string; readonly hint: string };

export interface StopCheckSettings {
  readonly clock: Clock;
  /** The time after which no new work starts, or null for no limit. */
  readonly deadline: Date | null;
  readonly lock: HeldLock | null;
  /** Returns whether the process was asked to terminate. */
  readonly interrupted: () => boolean;
}

/** Decides before each wave and each node whether the run may continue. A decision to stop is final. */
export class StopCheck {
  readonly #settings: StopCheckSettings;
  #stop: RunStopReason | null = null;

  constructor(settings: StopCheckSettings) {
    this.#settings = settings;
  }

  get stop(): RunStopReason | null {
    return this.#stop;
  }

  pull(stop: RunStopReason): void {
    this.#stop ??= stop;
  }

  /** Returns whether a write to observed state succeeded, and stops the run if it did not. */
  recorded(answer: WriteResult): boolean {
    if (answer.kind === "lock-lost") this.pull({ reason: "lock-lost", by: answer.by });
    if (answer.kind === "failed") {
      const { code, message, hint } = answer;
      this.pull({ reason: "unrecorded", code, message, hint });
    }
    return answer.kind === "recorded" || answer.kind === "unchanged";
  }

  async mayContinue(): Promise<boolean> {
    const { clock, deadline, lock, interrupted } = this.#settings;
    if (interrupted()) this.pull({ reason: "interrupted" });
    if (deadline !== null && clock.now() >= deadline) this.pull({ reason: "budget" });
    if (this.#stop !== null) return false;
    const kept = await lock?.keep();
    if (kept !== undefined && kept.lost !== null) this.pull({ reason: "lock-lost", by: kept.lost });
    return this.#stop === null;
  }
}
