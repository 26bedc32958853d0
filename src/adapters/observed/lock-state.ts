import { withLead } from "../../model/combine-advice.ts";
import type { Advice } from "../../model/next-step.ts";
import type { LockRecord } from "../../model/observed/lock-record.ts";
import type { LockRequest, LockResult } from "../../ports/observed-store.ts";
import { describeLockHolder, type ObservedLock } from "./lock-commit.ts";

export type LockAvailability =
  { readonly kind: "free"; readonly tookOver: string | null } | Extract<LockResult, { kind: "refused" }>;

/** The allowed clock skew in milliseconds before a distant lock expiry is reported as a wrong clock. */
const CLOCK_TOLERANCE = 5 * 60_000;

const TAKE_OVER: Advice = [{ do: "reconcile", override: "take-over-lock" }];

/**
 * Decides whether the request may acquire the lock, and whether that is a takeover. `dead` means that the holder has
 * exited.
 */
export function checkLockAvailability(
  seen: ObservedLock,
  request: Pick<LockRequest, "leaseMs" | "takeOver" | "runId">,
  now: Date,
  dead: boolean,
): LockAvailability {
  if (seen.kind === "absent") return { kind: "free", tookOver: null };

  const byHand = request.takeOver === null ? null : `${describeLockHolder(seen)}, by hand: ${request.takeOver}`;
  if (seen.kind === "damaged") {
    if (byHand !== null) return { kind: "free", tookOver: byHand };
    return {
      kind: "refused",
      code: "lock-damaged",
      message: "the fleet lock holds a record that this rollcall cannot read",
      hint: withLead("update rollcall everywhere; or: ", TAKE_OVER),
    };
  }

  const { record } = seen;
  if (record.holder === null) return { kind: "free", tookOver: null };
  if (record.left_for !== undefined && record.run_id === request.runId) return { kind: "free", tookOver: null };
  if (dead)
    return { kind: "free", tookOver: `${describeLockHolder(seen)}, whose process no longer exists on this machine` };

  const ahead = Date.parse(record.expires_at) - now.getTime();
  if (ahead <= 0)
    return { kind: "free", tookOver: `${describeLockHolder(seen)}, whose lease ended at ${record.expires_at}` };
  if (byHand !== null) return { kind: "free", tookOver: byHand };

  const longest = Math.max(request.leaseMs, record.left_for ?? 0);
  return ahead > longest + CLOCK_TOLERANCE ? wrongClock(record, now) : locked(seen, record);
}

function locked(seen: ObservedLock, record: LockRecord): LockAvailability {
  return {
    kind: "refused",
    code: "locked",
    message: `${describeLockHolder(seen)} holds the fleet lock until ${record.expires_at}`,
    hint: withLead("wait for it; if that run no longer exists: ", TAKE_OVER),
  };
}

function wrongClock(record: LockRecord, now: Date): LockAvailability {
  return {
    kind: "refused",
    code: "lock-clock",
    message: `the clocks differ: the fleet lock of ${record.holder} expires at ${record.expires_at}, too far ahead of ${now.toISOString()} on this machine`,
    hint: withLead("correct the clock here or on that machine; or: ", TAKE_OVER),
  };
}
