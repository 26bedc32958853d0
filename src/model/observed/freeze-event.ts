import * as z from "zod";
import { label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { loggedUnitIdSchema } from "../scalar.ts";
import { formatVersion } from "./stored-format.ts";

const shared = {
  v: formatVersion.optional(),
  /** The time by the recording machine's clock. Events are ordered by their position in the log. */
  at: storedTime,
  actor: label,
  /** The id of the comment that asked for it. Absent on the command line. */
  comment: label.optional(),
  /** Set on the last event of each delivery to the webhook. It covers all earlier events. */
  notified: z.literal(true).optional(),
};

/** One line of the freeze log. */
export const freezeEventSchema = z.discriminatedUnion("event", [
  z.strictObject({
    ...shared,
    event: z.literal("freeze"),
    reason: storedMessage,
    /** The time at which the freeze ends by itself, or null if it lasts until an unfreeze. */
    until: storedTime.nullable(),
    /** The ids of the units that may still change. */
    except: z.array(loggedUnitIdSchema),
  }),
  z.strictObject({ ...shared, event: z.literal("unfreeze"), reason: storedMessage.nullable() }),
]);

export type FreezeEvent = z.output<typeof freezeEventSchema>;
