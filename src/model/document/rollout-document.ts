import * as z from "zod";
import { OUTCOMES, type OutcomeCode } from "../node/node-outcome.ts";
import { GRADES } from "../observed/marker.ts";
import { SKIP_REASONS, STRATEGY_NAMES, targetSchema, waveReasonsSchema } from "../observed/rollout-event.ts";
import { commitId, count, digest, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { name, unitIdSchema } from "../scalar.ts";

/** upgrade-rollout "Status Enums", and DESIGN §3.4's additions. `partial` comes with groups. */
export const ROLLOUT_STATES = [
  "pending",
  "running",
  "paused",
  "completed",
  "failed",
  "canceled",
  "rolled_back",
  "superseded",
] as const;

export const NODE_STATES = [
  "pending",
  "in_progress",
  "validating",
  "succeeded",
  "failed",
  "rolled_back",
  "skipped",
] as const;

/** Why it is in that state. `no-answer`: a node is silent since its visit began · `inconclusive`, `health-unknown`: see the outcomes. */
export const REASON_CODES = ["signal", "failed", "no-answer", "superseded", "inconclusive", "health-unknown"] as const;

const outcomes = Object.keys(OUTCOMES) as [OutcomeCode, ...OutcomeCode[]];

/** `second_look` is the first release's name for `second_canary`. */
export const printedReasonsSchema = waveReasonsSchema.extend({
  second_look: waveReasonsSchema.shape.second_canary.meta({ deprecated: true }),
});

/**
 * What `rollout get --json` prints (DESIGN §5): the state that folding the event log gives. Text in it came from git, from
 * operators and from nodes, and is not safe for a terminal as it is.
 */
export const rolloutDocumentSchema = z.strictObject({
  /** `role:edge@0123456789ab`. */
  id: storedMessage,
  unit: unitIdSchema,
  digest,
  /** Whether main asks for this digest; null: main could not be read. */
  current: z.boolean().nullable(),
  /** Of the unit, where main asks for this digest; else empty. */
  title: storedMessage,
  /** The group in which it has a place, from 0; null: none, or it is not what main asks for. */
  group: z.strictObject({ id: storedMessage, index: z.int().min(0) }).nullable(),
  /** What its author and its files say of it, a line each. */
  notes: z.array(storedMessage),
  round: z.int().min(1),
  state: z.enum(ROLLOUT_STATES),
  reason: z.strictObject({ code: z.enum(REASON_CODES), detail: storedMessage }).nullable(),
  generation: z.int().min(1),
  /** null: it was applied without being merged. */
  commit: commitId.nullable(),
  created_by: label,
  created_at: storedTime,
  strategy: z.enum(STRATEGY_NAMES),
  /** Number of the wave that began last, from 1; 0: none did. */
  wave: count,
  waves: z.array(z.array(name)),
  reasons: printedReasonsSchema,
  /** No proof is waited for any more. */
  forced: z.boolean(),
  /** An operator accepted that the change was already in place. */
  accepted_already_true: z.boolean(),
  /** `rollout start` was given, and no run has formed new waves since. */
  restart_requested: z.boolean(),
  /** In wave order. */
  nodes: z.array(
    targetSchema.extend({
      wave: count,
      state: z.enum(NODE_STATES),
      attempts: count,
      grade: z.enum(GRADES).nullable(),
      outcome: z.enum(outcomes).nullable(),
      message: storedMessage,
      /** `signal`: an operator skipped the node. */
      skipped: z.enum(["signal"]).nullable(),
      at: storedTime.nullable(),
    }),
  ),
  left_out: z.array(z.strictObject({ node: name, reason: z.enum(SKIP_REASONS), detail: storedMessage })),
  escapes: z.array(z.strictObject({ gate: storedMessage, reason: storedMessage, by: label, at: storedTime })),
  ignored: z.array(z.strictObject({ seq: z.int().min(1), event: label, why: storedMessage })),
  last_seq: z.int().min(1),
  last_at: storedTime,
});

export type RolloutDocument = z.output<typeof rolloutDocumentSchema>;
