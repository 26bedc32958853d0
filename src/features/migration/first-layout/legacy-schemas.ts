import * as z from "zod";
import { markerSchema } from "../../../model/observed/marker.ts";
import { nodeReportSchema } from "../../../model/observed/node-record.ts";
import { targetSchema, waveReasonsSchema } from "../../../model/observed/rollout-event.ts";
import { commitId, count, digest } from "../../../model/recorded-scalar.ts";
import { name, unitIdSchema } from "../../../model/scalar.ts";

const proof = markerSchema.shape.proved.unwrap();

const legacyMarker = proof
  .pick({
    digest: true,
    unit_digest: true,
    version: true,
    at: true,
    run_id: true,
    commit: true,
    grade: true,
    evidence: true,
  })
  .extend({
    unit: unitIdSchema,
    machine_id: digest.nullable(),
    verify_exit: count,
    resources: z.array(
      proof.shape.resources.element.pick({ type: true, id: true, removal: true }).extend({ owned: z.boolean() }),
    ),
  });
export type LegacyMarker = z.output<typeof legacyMarker>;

export const legacyStateSchema = z.strictObject({
  v: z.literal(1),
  node: name,
  machine_id: digest.nullable(),
  markers: z.array(legacyMarker),
});

export const legacyReportSchema = nodeReportSchema
  .pick({
    node: true,
    machine_id: true,
    digests: true,
    items: true,
  })
  .extend({ v: z.literal(1) });

/**
 * A loose schema for old events. Converted events are checked against the current schema, and kept unchanged if they
 * fail.
 */
export const looseEventSchema = z.looseObject({
  event: z.string(),
  seq: z.int(),
  at: z.string(),
  run_id: z.string(),
  actor: z.string(),
});
export type LooseEvent = z.output<typeof looseEventSchema>;

export const legacyCreatedSchema = looseEventSchema.extend({
  event: z.literal("created"),
  unit: unitIdSchema,
  digest,
  generation: count,
  commit: commitId,
  targets: z.array(targetSchema),
  waves: z.array(z.array(z.string())),
  reasons: z.looseObject({ second_look: waveReasonsSchema.shape.second_canary }),
  left_out: z.array(z.looseObject({ node: z.string(), reason: z.string(), detail: z.string() })),
});
export type LegacyCreated = z.output<typeof legacyCreatedSchema>;
