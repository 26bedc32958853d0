import * as z from "zod";

/** The rollout events that can be sent as notifications. */
const ROLLOUT_NOTICES = [
  "started",
  "progress",
  "paused",
  "failed",
  "completed",
  "rollback_initiated",
  "rollback_completed",
] as const;
/** The values allowed in `notify.on`. */
export const NOTIFICATION_TYPES = [...ROLLOUT_NOTICES, "incident", "phase_changed"] as const;
export type NotificationType = (typeof NOTIFICATION_TYPES)[number];
const NODE_NOTICES = ["upgrade_started", "upgrade_completed", "upgrade_phase_changed"] as const;

/** A notification in the CloudEvents 1.0 JSON format. */
export const cloudEventSchema = z.strictObject({
  specversion: z.literal("1.0"),
  /** A deterministic id, so that the same event has the same id regardless of which run sends it. */
  id: z.string().min(1),
  /** The fleet's repository location, or else its id, or `rollcall` if it has neither. */
  source: z.string().min(1),
  type: z.enum([
    ...ROLLOUT_NOTICES.map((news) => `rollcall.rollout.${news}` as const),
    ...NODE_NOTICES.map((news) => `rollcall.node.${news}` as const),
    "rollcall.incident",
    "rollcall.audit.completed",
    "rollcall.fleet.frozen",
    "rollcall.fleet.unfrozen",
  ]),
  /** A rollout id such as `role:edge@0123456789ab`, a node name, or `fleet`. */
  subject: z.string().optional(),
  time: z.iso.datetime(),
  datacontenttype: z.literal("application/json"),
  data: z.record(z.string(), z.unknown()),
});
export type CloudEvent = z.output<typeof cloudEventSchema>;
