import * as z from "zod";
import { FORMAT_1 } from "./format-1.ts";

/**
 * Stored format 2: what rollcall 0.2.0 can read in addition to format 1. This file describes a released program, so it never changes
 * and imports no live schema.
 */

const text = z.string();
const number = z.number();
const texts = z.array(text);

const resourceType = z.enum([
  ...FORMAT_1.owned.shape.type.options,
  "block",
  "cron",
  "download",
  "git",
  "group",
  "line",
  "link",
  "package_repository",
  "sysctl",
  "health",
  "facts",
  "patch",
]);

const formerMarker = FORMAT_1.state.shape.markers.element;
const formerProof = formerMarker.shape.proved.unwrap();
const proof = formerProof.extend({
  resources: z.array(formerProof.shape.resources.element.extend({ type: resourceType })),
});
const marker = formerMarker.extend({ drained: texts.optional(), proved: proof.nullable() });

const driftItem = FORMAT_1.report.shape.items.element.extend({ resource: z.object({ type: resourceType }) });

const [formerCreated, ...otherEvents] = FORMAT_1.event.options;
const created = formerCreated.extend({
  left_out: z.array(
    z.strictObject({
      node: text,
      reason: z.enum(["declined", "claimed", "unsupported-os", "by-hand", "not-qualified", "disabled"]),
      detail: text,
    }),
  ),
});
const promoted = z.strictObject({
  event: z.literal("promoted"),
  seq: number,
  at: text,
  run_id: text,
  actor: text,
  stage: text,
  version: text,
  leaving: texts,
  overrides: z.boolean(),
});

export const FORMAT_2 = {
  fleet: FORMAT_1.fleet,
  state: FORMAT_1.state.extend({ markers: z.array(marker) }),
  report: FORMAT_1.report.extend({ items: z.array(driftItem) }),
  heartbeat: FORMAT_1.heartbeat.extend({ drift_audits: z.record(text, number).optional() }),
  owned: FORMAT_1.owned.extend({ type: resourceType }),
  event: z.discriminatedUnion("event", [created, promoted, ...otherEvents]),
} as const;
