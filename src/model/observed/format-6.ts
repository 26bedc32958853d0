import * as z from "zod";
import { FORMAT_5 } from "./format-5.ts";

/**
 * Stored format 6: what rollcall 0.6.0 can read in addition to format 5. This file describes a released program, so it
 * never changes and imports no live schema.
 */

const text = z.string();
const number = z.number();
const texts = z.array(text);

const roleVersion = z.strictObject({ commit: text, version: number.nullable(), unit_digest: text, digest: text });
const pin = z.strictObject({
  node: text,
  from: roleVersion.nullable(),
  to: roleVersion.extend({ spec: text }),
  secrets: text,
  peers: text.optional(),
  visit: text,
});
const span = z.strictObject({
  target: text,
  releases: texts,
  changes: z.array(z.strictObject({ commit: text, pull_request: number.nullable() })),
  main: text,
});

function event(kind: string, fields: z.ZodRawShape): z.ZodObject {
  return z.strictObject({ event: z.literal(kind), seq: number, at: text, run_id: text, actor: text, ...fields });
}

const rollbackRequested = event("rollback-requested", {
  number,
  reason: text,
  comment: text.nullable(),
  pull_request: number.nullable(),
  pins: z.array(pin),
  without: texts,
  changed: texts,
  declared: z.array(z.strictObject({ node: text, resources: text, inputs: text })).optional(),
  span: span.optional(),
  stays: texts,
  left: texts.optional(),
  kept: texts,
  irreversible: texts,
});
const restartRequested = event("restart-requested", {
  digest: text,
  nodes: texts,
  services: texts.optional(),
  reason: text.nullable(),
  comment: text.nullable(),
});

const otherEvents = FORMAT_5.event.options.filter(
  ({ shape }) => !["rollback-requested", "restart-requested"].some((kind) => z.safeParse(shape.event, kind).success),
);

export const FORMAT_6 = {
  ...FORMAT_5,
  event: z.discriminatedUnion("event", [rollbackRequested, restartRequested, ...otherEvents]),
} as const;
