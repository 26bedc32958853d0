import * as z from "zod";
import { label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { loggedUnitIdSchema } from "../scalar.ts";

/** A freeze that is in force, as JSON documents show it. */
export const freezeSchema = z.strictObject({
  by: label,
  at: storedTime,
  reason: storedMessage,
  /** The time at which it ends by itself, or null if it lasts until an unfreeze. */
  until: storedTime.nullable(),
  /** The ids of the units that may still change. */
  except: z.array(loggedUnitIdSchema).readonly(),
});
