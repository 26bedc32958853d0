import * as z from "zod";
import { OUTCOMES, type OutcomeCode } from "../node/node-outcome.ts";
import { digest, label, storedMessage } from "../recorded-scalar.ts";
import { name, unitIdSchema } from "../scalar.ts";
import { markerSchema } from "./marker.ts";
import { nodeReportSchema } from "./node-record.ts";
import { nodeEndSchema } from "./rollout-event.ts";

const outcomes = Object.keys(OUTCOMES) as [OutcomeCode, ...OutcomeCode[]];

const nodeClaimSchema = z.strictObject({
  node: name,
  /** As it stands after the wave; null: there is none, and nothing was begun. */
  marker: markerSchema.nullable(),
  /** What it answered last, and of which units that says nothing; null: it was not read. */
  look: z.strictObject({ report: nodeReportSchema, not_compared: z.array(unitIdSchema) }).nullable(),
  /** null: it was not tried. */
  outcome: z.strictObject({ node: name, outcome: z.enum(outcomes), message: storedMessage }).nullable(),
  ends: z.array(nodeEndSchema).max(10),
});
export type NodeClaim = z.output<typeof nodeClaimSchema>;

/** What a process says of the part of a wave that it was handed (decision 034). It comes from outside, as a node's answer does. */
export const shardClaimSchema = z.strictObject({
  v: z.literal(1),
  run_id: label,
  epoch: z.int().min(1),
  unit: unitIdSchema,
  digest,
  /** What cannot be read of one node, such as what it made too long, says nothing of the others. */
  nodes: z.array(z.unknown()).transform((all) => all.flatMap((one) => nodeClaimSchema.safeParse(one).data ?? [])),
});
export type ShardClaim = z.output<typeof shardClaimSchema>;
