import type { LockRecord } from "../../../model/observed/lock-record.ts";
import { STORED_FORMAT } from "../../../model/observed/stored-format.ts";
import type { Clock } from "../../../ports/clock.ts";
import type { HeldLock, LockRequest } from "../../../ports/observed-store.ts";
import type { MemoryRefs } from "./memory-refs.ts";

/** The longest plausible lease in milliseconds. A later expiry indicates a wrong clock. */
export const LONGEST_LEASE_MS = 3_600_000;

type LockOptions = Pick<LockRequest, "holder" | "runId" | "leaseMs">;

/** The in-memory fleet lock, held by one controller until it is released or taken over. */
export class MemoryLock implements HeldLock {
  readonly runId: string;
  readonly epoch: number;
  readonly #refs: MemoryRefs;
  readonly #clock: Clock;
  #leaseMs: number;
  #renewedMs: number;
  #isLeft = false;

  constructor(refs: MemoryRefs, clock: Clock, record: LockRecord, leaseMs: number) {
    this.runId = record.run_id;
    this.epoch = record.epoch;
    this.#refs = refs;
    this.#clock = clock;
    this.#leaseMs = leaseMs;
    this.#renewedMs = Date.parse(record.taken_at);
  }

  async keep(): Promise<{ readonly lost: string | null }> {
    const lost = this.lostTo();
    if (lost === null && this.#clock.now().getTime() - this.#renewedMs > this.#leaseMs / 3) this.renew();
    return { lost };
  }

  async confirm(): Promise<boolean> {
    return this.lostTo() === null;
  }

  async leave(leaseMs: number): Promise<boolean> {
    if (this.lostTo() !== null || this.#refs.lock === null) return false;
    this.#leaseMs = leaseMs;
    this.renew();
    this.#refs.lock = { ...this.#refs.lock, left_for: leaseMs };
    this.#isLeft = true;
    return true;
  }

  async release(): Promise<void> {
    if (!this.#isLeft && this.lostTo() === null && this.#refs.lock !== null)
      this.#refs.lock = { ...this.#refs.lock, holder: null };
  }

  /** Returns the new holder of the lock, or null if this run still holds it. */
  lostTo(): string | null {
    const now = this.#refs.lock;
    const own = now !== null && now.holder !== null && now.run_id === this.runId && now.epoch === this.epoch;
    return own ? null : (now?.holder ?? "nobody");
  }

  renew(): void {
    const now = this.#clock.now().getTime();
    this.#renewedMs = now;
    if (this.#refs.lock !== null) {
      this.#refs.lock = { ...this.#refs.lock, expires_at: new Date(now + this.#leaseMs).toISOString() };
    }
  }
}

export function lockRecord(request: LockOptions, epoch: number, now: Date, takenOver: string | null): LockRecord {
  return {
    v: STORED_FORMAT,
    epoch,
    holder: request.holder,
    run_id: request.runId,
    taken_at: now.toISOString(),
    expires_at: new Date(now.getTime() + request.leaseMs).toISOString(),
    taken_over: takenOver,
  };
}
