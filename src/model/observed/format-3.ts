import * as z from "zod";
import { FORMAT_2 } from "./format-2.ts";

/**
 * Stored format 3: what rollcall 0.3.0 can read in addition to format 2. This file describes a released program, so it
 * never changes and imports no live schema.
 */

const text = z.string();
const number = z.number();
const texts = z.array(text);
const loggedUnit = text.regex(/^(role|parcel|agent|restart|reboot):/);

const resourceType = z.enum([...FORMAT_2.owned.shape.type.options, "ansible_role"]);

const patchResult = z.strictObject({
  manager: z.enum(["dpkg", "rpm"]),
  packages: text.optional(),
  installed: texts.optional(),
  skipped: texts.optional(),
  untested: texts.optional(),
});

const formerMarker = FORMAT_2.state.shape.markers.element;
const formerProof = formerMarker.shape.proved.unwrap();
const proof = formerProof.extend({
  unverified: text.optional(),
  patch: patchResult.optional(),
  resources: z.array(formerProof.shape.resources.element.extend({ type: resourceType })),
});
const marker = formerMarker.extend({
  unit: loggedUnit,
  instances: z.record(text, text).optional(),
  proved: proof.nullable(),
});

const driftItem = FORMAT_2.report.shape.items.element.extend({ resource: z.object({ type: resourceType }) });

function event(kind: string, fields: z.ZodRawShape): z.ZodObject {
  return z.strictObject({ event: z.literal(kind), seq: number, at: text, run_id: text, actor: text, ...fields });
}

const [formerCreated, ...otherEvents] = FORMAT_2.event.options;

export const FORMAT_3 = {
  fleet: FORMAT_2.fleet,
  state: FORMAT_2.state.extend({ markers: z.array(marker) }),
  report: FORMAT_2.report.extend({ items: z.array(driftItem) }),
  heartbeat: FORMAT_2.heartbeat,
  owned: FORMAT_2.owned.extend({ type: resourceType }),
  event: z.discriminatedUnion("event", [
    formerCreated.extend({ unit: loggedUnit }),
    event("round-started", { number, due_at: text, nodes: texts }),
    event("round-requested", { reason: text.nullable() }),
    event("restart-requested", { digest: text, nodes: texts, reason: text.nullable(), comment: text.nullable() }),
    ...otherEvents,
  ]),
} as const;
