import * as z from "zod";
import { FORMAT_3 } from "./format-3.ts";

/**
 * Stored format 4: what rollcall 0.4.0 can read in addition to format 3. This file describes a released program, so it
 * never changes and imports no live schema.
 */

const text = z.string();
const number = z.number();
const texts = z.array(text);

const resourceType = z.enum([
  ...FORMAT_3.owned.shape.type.options,
  "certificate",
  "certificate_order",
  "compose",
  "self_check",
]);

const formerMarker = FORMAT_3.state.shape.markers.element;
const formerProof = formerMarker.shape.proved.unwrap();
const proof = formerProof.extend({
  resources: z.array(formerProof.shape.resources.element.extend({ type: resourceType })),
});
const marker = formerMarker.extend({ proved: proof.nullable() });

const driftItem = FORMAT_3.report.shape.items.element.extend({ resource: z.object({ type: resourceType }) });
const certificateExpiry = z.strictObject({ unit: text, name: text, expires_at: text, overdue_at: text });
const unreviewed = z.strictObject({ since: text, causes: texts, units: texts, pull_requests: z.array(number) });

function freezeEvent(kind: string, fields: z.ZodRawShape): z.ZodObject {
  const shared = { v: number.optional(), at: text, actor: text, comment: text.optional() };
  return z.strictObject({ event: z.literal(kind), ...shared, ...fields });
}

export const FORMAT_4 = {
  fleet: FORMAT_3.fleet.extend({ unreviewed: unreviewed.optional() }),
  state: FORMAT_3.state.extend({ markers: z.array(marker) }),
  report: FORMAT_3.report.extend({ items: z.array(driftItem), certificates: z.array(certificateExpiry).optional() }),
  heartbeat: FORMAT_3.heartbeat,
  owned: FORMAT_3.owned.extend({ type: resourceType }),
  event: FORMAT_3.event,
  freeze: z.discriminatedUnion("event", [
    freezeEvent("freeze", { reason: text, until: text.nullable(), except: texts }),
    freezeEvent("unfreeze", { reason: text.nullable() }),
  ]),
} as const;
