import { type CommandResult, EXIT, refused } from "../output/result.ts";
import type { HeldLock, ObservedStore } from "../ports/observed-store.ts";

/** How long the fleet lock lasts unless it is renewed. */
export const LEASE_MS = 600_000;

export interface LockOptions {
  /** A human-readable description of the lock's holder. */
  readonly holder: string;
  readonly runId: string;
  /** The reason for taking the lock from its current holder, or null to acquire it only if it is free. */
  readonly takeOver: string | null;
}

/** Runs `work` while holding the fleet lock, and always releases it. It exits with 2 if another run holds the lock. */
export async function withFleetLock(
  store: Pick<ObservedStore, "lock">,
  options: LockOptions,
  work: (lock: HeldLock, tookOver: string | null) => Promise<CommandResult>,
): Promise<CommandResult> {
  const answer = await store.lock({ ...options, leaseMs: LEASE_MS });
  if (answer.kind === "refused") {
    const { code, message, hint } = answer;
    return refused({ code, message, hint }, code === "disk-full" ? EXIT.internal : EXIT.refused);
  }

  try {
    return await work(answer.lock, answer.tookOver);
  } finally {
    await answer.lock.release();
  }
}
