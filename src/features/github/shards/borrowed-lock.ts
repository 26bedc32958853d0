import type { Clock } from "../../../ports/clock.ts";
import type { LockStatus } from "../../../ports/lock-status.ts";
import type { HeldLock } from "../../../ports/observed-store.ts";

interface Terms extends Pick<HeldLock, "runId" | "epoch"> {
  readonly clock: Clock;
  stands(): Promise<LockStatus>;
}

/** The interval between checks of the lock's holder, in milliseconds. */
const CHECK_EVERY_MS = 180_000;

/**
 * The fleet lock as seen by a shard job, which can check it but not renew it (decision 034). The job loses it if its
 * run has ended or the lock was taken over.
 */
export class BorrowedLock implements HeldLock {
  readonly #terms: Terms;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #checkLock: Promise<string | null> = Promise.resolve(null);
  #wasHeld = false;

  constructor(terms: Terms) {
    this.#terms = terms;
  }

  get runId(): string {
    return this.#terms.runId;
  }

  get epoch(): number {
    return this.#terms.epoch;
  }

  async keep(): Promise<{ readonly lost: string | null }> {
    const now = this.#terms.clock.now().getTime();
    if (now - this.#checkedAt >= CHECK_EVERY_MS) {
      this.#checkedAt = now;
      this.#checkLock = this.#lostTo();
    }
    return { lost: await this.#checkLock };
  }

  async confirm(): Promise<boolean> {
    return (await this.#terms.stands()).kind === "held";
  }

  async leave(): Promise<boolean> {
    return false;
  }

  async release(): Promise<void> {}

  /**
   * Returns the lock's new holder, or null if it is still held. A remote outage does not stop a wave that has started.
   */
  async #lostTo(): Promise<string | null> {
    const status = await this.#terms.stands();
    if (status.kind === "lost") return status.by;
    if (status.kind === "unknown") return this.#wasHeld ? null : `unknown, ${status.why}`;
    this.#wasHeld = true;
    return null;
  }
}
