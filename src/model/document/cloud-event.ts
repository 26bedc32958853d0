import * as z from "zod";

/** What others can be told of (upgrade-rollout §22). */
const ROLLOUT_NOTICES = [
  "started",
  "progress",
  "paused",
  "failed",
  "completed",
  "rollback_initiated",
  "rollback_completed",
] as const;
/** What `notify.on` may name. */
export const NOTICES = [...ROLLOUT_NOTICES, "incident", "phase_changed"] as const;
export type Notice = (typeof NOTICES)[number];
const NODE_NOTICES = ["upgrade_started", "upgrade_completed", "upgrade_phase_changed"] as const;

/** CloudEvents 1.0, in their JSON format. */
export const cloudEventSchema = z.strictObject({
  specversion: z.literal("1.0"),
  /** The same for the same event, whoever sends it. */
  id: z.string().min(1),
  /** The fleet: where it lives, else its identity; `rollcall` where it has none. */
  source: z.string().min(1),
  type: z.enum([
    ...ROLLOUT_NOTICES.map((news) => `rollcall.rollout.${news}` as const),
    ...NODE_NOTICES.map((news) => `rollcall.node.${news}` as const),
    "rollcall.incident",
    "rollcall.audit.completed",
  ]),
  /** `role:edge@0123456789ab`, or a node. */
  subject: z.string().optional(),
  time: z.iso.datetime(),
  datacontenttype: z.literal("application/json"),
  data: z.record(z.string(), z.unknown()),
});
export type CloudEvent = z.output<typeof cloudEventSchema>;
