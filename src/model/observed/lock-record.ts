import * as z from "zod";
import { count, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { STORED_FORMAT } from "./stored-format.ts";

/**
 * Identifies the process that holds the lock, for use on its own machine. A pid is unique only within one boot and pid
 * namespace, and can be reused, so the start time is included.
 */
export const lockProcessSchema = z.strictObject({
  boot: label,
  namespace: label,
  pid: count,
  /** The process's start time, in clock ticks since boot. */
  began: label,
});
export type LockProcess = z.output<typeof lockProcessSchema>;

/**
 * The fleet lock, stored on the `observed-lock` branch. Its epoch increases with each holder and serves as the fencing
 * token on nodes. Times come from the holder's clock. A holder detects a takeover from the ref itself.
 */
export const lockRecordSchema = z.strictObject({
  /** The lock has the same fields in every format, so it needs no conversion. */
  v: z.int().min(1).max(STORED_FORMAT),
  epoch: z.int().min(1),
  /** The holder of the lock, or null if it is free. */
  holder: label.nullable(),
  run_id: label,
  taken_at: storedTime,
  expires_at: storedTime,
  /** Why the lock was taken from a holder that had not released it, or null if it was free. */
  taken_over: storedMessage.nullable(),
  /** A unique token for this acquisition, which distinguishes even two runs with the same id. */
  token: label.optional(),
  /**
   * A counter that increases with each write, so that every push moves the ref and the remote checks its previous
   * value.
   */
  serial: count.optional(),
  /**
   * How many milliseconds the lock stays reserved for a later process that continues the run. Absent if it was not
   * handed over.
   */
  left_for: count.optional(),
  /** The holding process. Null if there is none, and absent if the machine cannot identify processes. */
  process: lockProcessSchema.nullable().optional(),
});
export type LockRecord = z.output<typeof lockRecordSchema>;

export interface LockHolder {
  /** The id of the run that holds the lock, or empty if unknown. */
  readonly runId: string;
  /** When the lease expires unless it is renewed or released, in RFC 3339 format. */
  readonly until: string;
}
