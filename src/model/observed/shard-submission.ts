import * as z from "zod";
import { failureCauseSchema } from "../node/failure-cause.ts";
import { OUTCOMES, type OutcomeCode } from "../node/node-outcome.ts";
import { digest, label, storedMessage } from "../recorded-scalar.ts";
import { name, unitIdSchema } from "../scalar.ts";
import { markerSchema } from "./marker.ts";
import { nodeReportSchema } from "./node-record.ts";
import { nodeResultEventSchema } from "./rollout-event.ts";

const outcomes = Object.keys(OUTCOMES) as [OutcomeCode, ...OutcomeCode[]];

const nodeSubmissionSchema = z.strictObject({
  node: name,
  /** The node's marker after the wave, or null if it has none and nothing was started. */
  marker: markerSchema.nullable(),
  /** The node's latest report and the units that it did not compare, or null if the node was not read. */
  look: z.strictObject({ report: nodeReportSchema, not_compared: z.array(unitIdSchema) }).nullable(),
  /** The node's outcome, or null if it was not attempted. */
  outcome: z
    .strictObject({
      node: name,
      outcome: z.enum(outcomes),
      message: storedMessage,
      cause: failureCauseSchema.optional(),
    })
    .nullable(),
  ends: z.array(nodeResultEventSchema).max(10),
});
export type NodeSubmission = z.output<typeof nodeSubmissionSchema>;

/**
 * The results that a shard job reports for its part of a wave (docs/decisions/034). They are untrusted, like a node's
 * output.
 */
export const shardSubmissionSchema = z.strictObject({
  v: z.literal(1),
  run_id: label,
  epoch: z.int().min(1),
  unit: unitIdSchema,
  digest,
  /** The results per node. An invalid entry, such as an oversized one, is dropped without affecting the others. */
  nodes: z
    .array(z.unknown())
    .transform((all) => all.flatMap((submission) => nodeSubmissionSchema.safeParse(submission).data ?? [])),
});
export type ShardSubmission = z.output<typeof shardSubmissionSchema>;
