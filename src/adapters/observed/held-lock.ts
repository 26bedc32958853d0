import type { LockRecord } from "../../model/observed/lock-record.ts";
import type { Clock } from "../../ports/clock.ts";
import type { HeldLock } from "../../ports/observed-store.ts";
import type { GitRefusal } from "../git/git-remote.ts";
import { onForcedStop } from "../system/interruption.ts";
import { buildCommits } from "./build-commits.ts";
import { describeLockHolder, leaseExpiry, lockCommit, readLock } from "./lock-commit.ts";
import type { ObservedRefs } from "./observed-refs.ts";
import { retryOnConcurrentUpdate } from "./push-retry.ts";

/** The dependencies that a held lock shares with its store. */
export interface LockPorts {
  readonly directory: string;
  readonly refs: ObservedRefs;
  readonly clock: Clock;
  /** Serializes git operations, so that a lock renewal never overlaps a write of observed state. */
  readonly alone: <T>(work: () => Promise<T>) => Promise<T>;
}

const RELEASED = "none, it was freed";

export function releasedLockRecord(record: LockRecord): LockRecord {
  return { ...record, holder: null, process: null };
}

type Put = { readonly kind: "put" } | { readonly kind: "lost"; readonly by: string } | GitRefusal;

/** The fleet lock held by this process. A timer renews the lease for as long as the process lives. */
export class GitHeldLock implements HeldLock {
  readonly takenFrom: string | undefined;
  readonly #ports: LockPorts;
  #leaseMs: number;
  readonly #timer: NodeJS.Timeout;
  readonly #unregister: () => void;
  #record: LockRecord;
  #commit: string;
  #renewedAt: number;
  #lost: string | null = null;
  #confirming: Promise<boolean> | null = null;

  constructor(ports: LockPorts, record: LockRecord, commit: string, leaseMs: number, takenFrom?: string) {
    this.takenFrom = takenFrom;
    this.#ports = ports;
    this.#record = record;
    this.#commit = commit;
    this.#leaseMs = leaseMs;
    this.#renewedAt = ports.clock.now().getTime();

    // The timer renews the lock during long steps on a node, which would otherwise outlast the lease.
    this.#timer = setInterval(() => void this.keep().catch(() => {}), Math.max(1000, leaseMs / 4));
    this.#timer.unref();
    // A cancelled run must not block the next one until the lease ends. Nodes fence its unfinished work by the epoch.
    this.#unregister = onForcedStop(() => this.release());
  }

  get runId(): string {
    return this.#record.run_id;
  }

  get epoch(): number {
    return this.#record.epoch;
  }

  keep(): Promise<{ readonly lost: string | null }> {
    return this.#ports.alone(async () => {
      if (this.#lost !== null) return { lost: this.#lost };
      const now = this.#ports.clock.now().getTime();
      // The lease is also renewed if the clock has been set back.
      if (now >= this.#renewedAt && now - this.#renewedAt < this.#leaseMs / 3) return { lost: null };
      const put = await this.#put((record) => record);
      if (put.kind === "put") return { lost: null };
      if (put.kind === "lost") return { lost: put.by };
      const over = now >= Date.parse(this.#record.expires_at);
      return { lost: over ? `unknown, the lease ended and the remote reported: ${put.message}` : null };
    });
  }

  confirm(): Promise<boolean> {
    // Calls that arrive before the push starts share its result.
    this.#confirming ??= this.#ports.alone(async () => {
      this.#confirming = null;
      return this.#lost === null && (await this.#put((record) => record)).kind === "put";
    });
    return this.#confirming;
  }

  async leave(leaseMs: number): Promise<boolean> {
    clearInterval(this.#timer);
    return this.#ports.alone(async () => {
      if (this.#lost !== null) return false;
      this.#leaseMs = leaseMs;
      const put = await this.#put(({ process: _, ...record }) => ({ ...record, left_for: leaseMs }));
      this.#lost = put.kind === "lost" ? put.by : "this run, in another process";
      return put.kind === "put";
    });
  }

  async release(): Promise<void> {
    clearInterval(this.#timer);
    await this.#ports
      .alone(async () => {
        if (this.#lost !== null) return;
        await this.#put(releasedLockRecord);
        this.#lost = RELEASED;
      })
      .catch(() => {});
    this.#unregister();
  }

  /**
   * Returns the renewed lock record to include in a push, or the new holder if the lock is lost. `tip` is the freshly
   * fetched lock ref. The caller must hold the store's mutex.
   */
  async renewal(tip: string | null): Promise<{ readonly record: LockRecord } | { readonly lost: string }> {
    if (this.#lost !== null) return { lost: this.#lost };
    if (tip === this.#commit) return { record: this.#renewed() };

    const seen = await readLock(this.#ports.directory, tip);
    if (
      tip !== null &&
      seen.kind === "record" &&
      seen.record.holder !== null &&
      seen.record.token === this.#record.token
    ) {
      // The lock is still ours. It may come from a push whose response was lost.
      this.#commit = tip;
      this.#record = seen.record;
      return { record: this.#renewed() };
    }

    this.#lost = describeLockHolder(seen);
    clearInterval(this.#timer);
    return { lost: this.#lost };
  }

  /** Records that a renewal or release of the lock was pushed successfully. */
  landed(record: LockRecord, commit: string): void {
    this.#record = record;
    this.#commit = commit;
    this.#renewedAt = Date.parse(record.expires_at) - this.#leaseMs;
    if (record.holder !== null) return;
    clearInterval(this.#timer);
    this.#lost = RELEASED;
  }

  #renewed(): LockRecord {
    const serial = (this.#record.serial ?? 0) + 1;
    return { ...this.#record, serial, expires_at: leaseExpiry(this.#ports.clock.now(), this.#leaseMs) };
  }

  async #put(change: (record: LockRecord) => LockRecord): Promise<Put> {
    const { directory, refs, clock } = this.#ports;
    return retryOnConcurrentUpdate<Put>(async (attempt) => {
      // The first attempt skips the fetch, because the ref has usually not moved.
      const own = attempt === 1 ? null : await this.#asFetched();
      if (own !== null) return own;

      const record = change(this.#renewed());
      const built = await buildCommits(directory, [lockCommit(record, clock.now())]);
      if (built.kind === "failed") return built;

      const [commit = ""] = built.ids;
      const answer = await refs.swap([{ ref: "lock", from: this.#commit, to: commit }]);
      if (answer.kind !== "swapped") return answer;

      this.landed(record, commit);
      return { kind: "put" };
    });
  }

  /** Fetches the lock ref and returns null if this run still holds the lock, or else the reason for failure. */
  async #asFetched(): Promise<Put | null> {
    const fetched = await this.#ports.refs.fetch();
    if (fetched.kind === "failed") return fetched;
    const own = await this.renewal(fetched.tips.lock);
    return "lost" in own ? { kind: "lost", by: own.lost } : null;
  }
}
