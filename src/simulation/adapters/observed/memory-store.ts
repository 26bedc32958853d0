import { ExpectedError } from "../../../kit/expected-error.ts";
import type { LockRecord } from "../../../model/observed/lock-record.ts";
import type { Clock } from "../../../ports/clock.ts";
import type {
  HeldLock,
  LockRequest,
  LockResult,
  ObservedFiles,
  ObservedStore,
  ObservedWrites,
  WriteOptions,
  WriteResult,
} from "../../../ports/observed-store.ts";
import { ControllerKilled } from "../faults.ts";
import { LONGEST_LEASE_MS, lockRecord, MemoryLock } from "./memory-lock.ts";
import { type MemoryRefs, snapshotBranch, withCommit } from "./memory-refs.ts";
import type { StoreCall, StoreFault } from "./store-faults.ts";

/**
 * An in-memory observed-state store, for simulation and fault injection. As with git, other writers can run between a
 * read and its write, and a write that loses the race is retried.
 */
export class MemoryStore implements ObservedStore {
  readonly refs: MemoryRefs;
  /** True once the simulated controller is killed. All later and pending calls then throw. */
  killed = false;
  readonly #clock: Clock;
  readonly #faults: readonly StoreFault[];
  readonly #calls = new Map<StoreCall, number>();

  constructor(refs: MemoryRefs, clock: Clock, faults: readonly StoreFault[] = []) {
    this.refs = refs;
    this.#clock = clock;
    this.#faults = faults;
  }

  /** Returns the number of calls of this kind so far. */
  calls(kind: StoreCall): number {
    return this.#calls.get(kind) ?? 0;
  }

  async read(): ReturnType<ObservedStore["read"]> {
    return this.#call("read", async (faults) => {
      const refusal = refusalIn(faults);
      if (refusal !== null) throw new ExpectedError(refusal.message, refusal);
      const { lock } = this.refs;
      const holder =
        (lock?.holder ?? null) === null ? null : { runId: lock?.run_id ?? "", until: lock?.expires_at ?? "" };
      return { observed: snapshotBranch(this.refs.observed), live: snapshotBranch(this.refs.live), holder };
    });
  }

  async record(edit: (files: ObservedFiles) => ObservedWrites, options: WriteOptions): Promise<WriteResult> {
    return this.#call("record", (faults) => this.#write("observed", edit, options, faults));
  }

  async publish(edit: (files: ObservedFiles) => ObservedWrites): Promise<WriteResult> {
    const options = { message: "live", lock: null };
    return this.#call("publish", (faults) => this.#write("live", edit, options, faults));
  }

  /** Never objects, because the in-memory store needs no signing key. */
  async objection(): Promise<null> {
    return null;
  }

  async lock(request: LockRequest): Promise<LockResult> {
    return this.#call("lock", async (faults) => {
      const refusal = refusalIn(faults);
      if (refusal !== null) return { ...refusal, kind: "refused" };

      for (;;) {
        const seen = this.refs.lock;
        const now = this.#clock.now();
        const free = freedBy(seen, request, this.refs.dead, now);
        if (!free.free) return free.refusal;

        const record = lockRecord(request, (seen?.epoch ?? 0) + 1, now, free.why);
        await Promise.resolve();
        if (this.refs.lock !== seen) continue;

        this.refs.lock = record;
        const takenFrom = free.why === null ? undefined : seen?.run_id;
        return {
          kind: "held",
          lock: Object.assign(this.#held(record, request.leaseMs), { takenFrom }),
          tookOver: free.why,
        };
      }
    });
  }

  async #write(
    name: "observed" | "live",
    edit: (files: ObservedFiles) => ObservedWrites,
    { message, lock }: WriteOptions,
    faults: readonly StoreFault[],
  ): Promise<WriteResult> {
    const refusal = refusalIn(faults);
    if (refusal !== null) return refusal;

    let rivals = faults.flatMap((fault) => (fault.fault === "race" ? [fault.writes] : []));
    for (;;) {
      const seen = this.refs[name];
      const next = withCommit(seen, edit(snapshotBranch(seen)), message);
      for (const writes of rivals) this.refs[name] = withCommit(this.refs[name], writes, "by another writer");
      rivals = [];
      await Promise.resolve();
      this.#mustLive();
      if (this.refs[name] !== seen) continue;
      if (next === seen) return { kind: "unchanged", files: snapshotBranch(seen) };

      const lost = ownLock(lock)?.lostTo() ?? null;
      if (lost !== null) return { kind: "lock-lost", by: lost };

      this.refs[name] = next;
      ownLock(lock)?.renew();
      return { kind: "recorded", files: snapshotBranch(next) };
    }
  }

  #held(record: LockRecord, leaseMs: number): HeldLock {
    const lock = new LockInUse(this.refs, this.#clock, record, leaseMs);
    lock.through = (kind, ask) => this.#call(kind, ask);
    return lock;
  }

  async #call<Answer>(kind: StoreCall, ask: (faults: readonly StoreFault[]) => Promise<Answer>): Promise<Answer> {
    this.#mustLive();
    const count = this.calls(kind);
    this.#calls.set(kind, count + 1);

    const faults = this.#faults.filter(({ on, nth = count }) => on === kind && nth === count);
    for (const fault of faults) if (fault.fault === "lock-lost") this.#usurp(fault.by);
    this.#dieAt("before", faults, kind);

    const answer = await ask(faults);
    this.#dieAt("after", faults, kind);
    this.#mustLive();
    return answer;
  }

  #usurp(by: string): void {
    const usurper = { holder: by, runId: by, leaseMs: LONGEST_LEASE_MS / 6 };
    this.refs.lock = lockRecord(usurper, (this.refs.lock?.epoch ?? 0) + 1, this.#clock.now(), "by force");
  }

  #dieAt(at: "before" | "after", faults: readonly StoreFault[], kind: StoreCall): void {
    if (!faults.some((fault) => fault.fault === "controller-killed" && fault.at === at)) return;
    this.killed = true;
    throw new ControllerKilled(`killed ${at} ${kind}`);
  }

  #mustLive(): void {
    if (this.killed) throw new ControllerKilled("this controller was killed");
  }
}

/** A lock that routes its calls through the store, so that injected faults apply to them too. */
class LockInUse extends MemoryLock {
  through: <Answer>(kind: StoreCall, ask: () => Promise<Answer>) => Promise<Answer> = (_kind, ask) => ask();

  override keep(): Promise<{ readonly lost: string | null }> {
    return this.through("keep", () => super.keep());
  }
  override confirm(): Promise<boolean> {
    return this.through("confirm", () => super.confirm());
  }
  override release(): Promise<void> {
    return this.through("release", () => super.release());
  }
}

function ownLock(lock: HeldLock | null): MemoryLock | null {
  if (lock === null || lock instanceof MemoryLock) return lock;
  throw new Error("the lock is another store's");
}

type LockAvailability =
  /** The lock is available. `why` explains a takeover from another holder. */
  | { readonly free: true; readonly why: string | null }
  | { readonly free: false; readonly refusal: Extract<LockResult, { kind: "refused" }> };

function freedBy(
  seen: LockRecord | null,
  request: LockRequest,
  dead: ReadonlySet<string>,
  now: Date,
): LockAvailability {
  if (seen === null || seen.holder === null) return { free: true, why: null };
  if (request.takeOver !== null) return { free: true, why: `taken from ${seen.holder}: ${request.takeOver}` };
  if (seen.left_for !== undefined && seen.run_id === request.runId) return { free: true, why: null };
  if (dead.has(seen.run_id)) return { free: true, why: `${seen.holder} has died` };

  const leftMs = Date.parse(seen.expires_at) - now.getTime();
  if (leftMs <= 0) return { free: true, why: `${seen.holder} let it expire at ${seen.expires_at}` };

  const hint = 'wait for that run to end, or --take-over-lock --reason "…"';
  const refusal =
    leftMs > LONGEST_LEASE_MS
      ? {
          code: "lock-clock",
          message: `the clocks differ: the fleet lock of ${seen.holder} expires at ${seen.expires_at}`,
        }
      : { code: "locked", message: `${seen.holder} holds the fleet lock until ${seen.expires_at}, run ${seen.run_id}` };
  return { free: false, refusal: { kind: "refused", ...refusal, hint } };
}

function refusalIn(faults: readonly StoreFault[]): Extract<WriteResult, { kind: "failed" }> | null {
  const [refusal] = faults.flatMap((fault) => (fault.fault === "refused" ? [fault.message] : []));
  if (refusal === undefined) return null;
  return { kind: "failed", code: "push-refused", message: refusal, hint: "check the remote's rules for the refs" };
}
