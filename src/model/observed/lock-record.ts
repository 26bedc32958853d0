import * as z from "zod";
import { count, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { formatVersion } from "./stored-format.ts";

/**
 * The process that holds the lock, as only its own machine can judge it: a number means a process only within one boot
 * and one namespace of numbers, and numbers are given out again, hence the moment at which it began.
 */
export const lockProcessSchema = z.strictObject({
  boot: label,
  namespace: label,
  pid: count,
  /** Clock ticks since boot. */
  began: label,
});
export type LockProcess = z.output<typeof lockProcessSchema>;

/**
 * What `observed-lock` holds (DESIGN §4). The epoch rises with each holder, never falls, and outlives the holder: it is
 * the fencing token on nodes. Times are the holder's clock's; a holder that is taken over from notices by the ref itself.
 */
export const lockRecordSchema = z.strictObject({
  v: formatVersion,
  epoch: z.int().min(1),
  /** null: free. */
  holder: label.nullable(),
  run_id: label,
  taken_at: storedTime,
  expires_at: storedTime,
  /** Why it was taken from somebody who had not released it; null: it was free. */
  taken_over: storedMessage.nullable(),
  /** Tells one acquisition from every other one, also of two runs that were given the same name. */
  token: label.optional(),
  /** Rises with each write: every push then moves the ref, so that the remote itself compares it with what it was. */
  serial: count.optional(),
  /** Milliseconds for which the run left it without a process of its own, for whoever carries the run on; left out: it did not. */
  left_for: count.optional(),
  /** Left out where the machine cannot tell; null: nobody holds it. */
  process: lockProcessSchema.nullable().optional(),
});
export type LockRecord = z.output<typeof lockRecordSchema>;

export interface LockHolder {
  /** Empty: nobody can say. */
  readonly runId: string;
  /** RFC 3339: until then it is at work, unless it says otherwise. */
  readonly until: string;
}
