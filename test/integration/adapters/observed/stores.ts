import { gitObservedStore } from "../../../../src/adapters/observed/git-store.ts";
import type { Clock } from "../../../../src/ports/clock.ts";
import type {
  HeldLock,
  LockRequest,
  ObservedFiles,
  ObservedWrites,
  WriteResult,
} from "../../../../src/ports/observed-store.ts";

/** A clock that a test moves. */
export interface MovedClock extends Clock {
  ms: number;
  minutes(more: number): void;
}

export function movedClock(start = "2026-11-30T12:00:00Z"): MovedClock {
  return {
    ms: Date.parse(start),
    now() {
      return new Date(this.ms);
    },
    minutes(more) {
      this.ms += more * 60_000;
    },
  };
}

export const LEASE = 10 * 60_000;

export function storeIn(directory: string, clock: Clock = movedClock()) {
  return gitObservedStore(directory, { branch: "observed", clock });
}

export type Store = ReturnType<typeof storeIn>;

export function request(runId: string, more: Partial<LockRequest> = {}): LockRequest {
  return { holder: `octocat, ${runId}`, runId, leaseMs: LEASE, takeOver: null, ...more };
}

export async function held(store: Store, runId: string, more: Partial<LockRequest> = {}): Promise<HeldLock> {
  const answer = await store.lock(request(runId, more));
  if (answer.kind !== "held") throw new Error(`${answer.code}: ${answer.message}`);
  return answer.lock;
}

export const put = (files: Readonly<Record<string, string | null>>) => (): ObservedWrites =>
  new Map(Object.entries(files));

/** Appends a line to a shared file, so that a write based on stale state would lose other writers' lines. */
export const addLine =
  (path: string, line: string) =>
  (files: ObservedFiles): ObservedWrites =>
    new Map([[path, `${files.read(path) ?? ""}${line}\n`]]);

export function record(
  store: Store,
  edit: (files: ObservedFiles) => ObservedWrites,
  lock: HeldLock | null = null,
): Promise<WriteResult> {
  return store.record(edit, { message: "observe: a test", lock });
}
