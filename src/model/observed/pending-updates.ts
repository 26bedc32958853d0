import * as z from "zod";
import { count, storedTime } from "../recorded-scalar.ts";

/** The most names of security updates that are stored for one node. `ask updates` lists all of them. */
export const MAX_STORED_NAMES = 10;

/** An audit reports older lists even if they show no update, because they cannot show a recent one. */
export const MAX_LIST_AGE_DAYS = 7;

/**
 * What the last audit found on one node, stored in `updates.json` on the `observed-live` branch. The next audit
 * replaces an entry that cannot be read.
 */
export const pendingUpdatesSchema = z.object({
  read_at: storedTime,
  /** When the node last fetched its package lists, or null if it has none, so that its updates are unknown. */
  lists_at: storedTime.nullable(),
  updates: count,
  /** How many of the updates have a security fix. */
  security: count,
  security_names: z.array(z.string().max(200)).max(MAX_STORED_NAMES),
  reboot: z.boolean(),
  /** What the node still runs although it was replaced, and its unfinished packages, in words. Absent if there is nothing. */
  old_code: z.string().max(4000).optional(),
  /** Identifies the node's packages and lists. While it stays the same, an audit does not ask apt again. */
  stamp: z.string().regex(/^\d{0,20}$/),
});
export type PendingUpdates = z.output<typeof pendingUpdatesSchema>;
