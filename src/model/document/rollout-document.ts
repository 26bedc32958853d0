import * as z from "zod";
import { OUTCOMES, type OutcomeCode } from "../node/node-outcome.ts";
import { VERIFICATION_GRADES } from "../observed/marker.ts";
import { SKIP_REASONS, STRATEGY_NAMES, targetSchema, waveReasonsSchema } from "../observed/rollout-event.ts";
import { commitId, count, digest, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { name, unitIdSchema } from "../scalar.ts";

/** The states of a rollout. */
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

/**
 * The reasons for a rollout's state. `no-answer` means that a node has not answered since its visit began.
 * `inconclusive` and `health-unknown` match the node outcomes of the same name.
 */
export const REASON_CODES = ["signal", "failed", "no-answer", "superseded", "inconclusive", "health-unknown"] as const;

const versionFields = {
  version: storedMessage,
  artifacts: z.array(z.strictObject({ architecture: label, url: z.string(), checksum: z.string() })),
};

const outcomes = Object.keys(OUTCOMES) as [OutcomeCode, ...OutcomeCode[]];

/**
 * The output of `rollout get --json`: a rollout's state, computed from its event log. Its text comes from git,
 * operators and nodes, and must be sanitized before it is printed to a terminal.
 */
export const rolloutDocumentSchema = z.strictObject({
  /** The rollout id, such as `role:edge@0123456789ab`. */
  id: storedMessage,
  unit: unitIdSchema,
  digest,
  /** Whether main declares this version of the unit, or null if main could not be read. */
  current: z.boolean().nullable(),
  /** The unit's title, or an empty string if main does not declare this version. */
  title: storedMessage,
  /** The rollout's group and its zero-based position there. Null if it has no group or is not the current version. */
  group: z.strictObject({ id: storedMessage, index: z.int().min(0) }).nullable(),
  /** Present for a service upgrade that main declares. */
  upgrade: z.strictObject({ profile: name, binary_name: storedMessage, ...versionFields }).optional(),
  /** One-line notes about the unit, from its author and its files. */
  notes: z.array(storedMessage),
  round: z.int().min(1),
  state: z.enum(ROLLOUT_STATES),
  reason: z.strictObject({ code: z.enum(REASON_CODES), detail: storedMessage }).nullable(),
  generation: z.int().min(1),
  /** The commit that was applied, or null for unmerged changes. */
  commit: commitId.nullable(),
  created_by: label,
  created_at: storedTime,
  strategy: z.enum(STRATEGY_NAMES),
  /** The number of the last wave that started, counting from 1, or 0 if none has. */
  wave: count,
  waves: z.array(z.array(name)),
  reasons: waveReasonsSchema,
  /** Whether an operator forced the rollout, so that waves no longer wait for verification. */
  forced: z.boolean(),
  /** Whether an operator accepted that the change was already in place. */
  accepted_already_true: z.boolean(),
  /** Whether `rollout start` was requested and no run has formed new waves since. */
  restart_requested: z.boolean(),
  /** The rollout's nodes, in wave order. */
  nodes: z.array(
    targetSchema.extend({
      wave: count,
      state: z.enum(NODE_STATES),
      attempts: count,
      grade: z.enum(VERIFICATION_GRADES).nullable(),
      outcome: z.enum(outcomes).nullable(),
      message: storedMessage,
      /** `signal` if an operator skipped the node, or null if it was not skipped. */
      skipped: z.enum(["signal"]).nullable(),
      /**
       * For an upgrade, what the node ran before, or null if that is unknown. It has artifacts only if an upgrade
       * installed it. `checksum` is that of the program itself, once the upgrade has found it on the node.
       */
      previous: z
        .strictObject({ ...versionFields, checksum: z.string().optional() })
        .nullable()
        .optional(),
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
