import * as z from "zod";
import { FORMAT_3 } from "./format-3.ts";
import { FORMAT_6 } from "./format-6.ts";

/**
 * Stored format 7: what rollcall 0.7.0 can read in addition to format 6. This file describes a released program, so it
 * never changes and imports no live schema.
 */

const text = z.string();
const texts = z.array(text);
const loggedUnit = text.regex(/^(role|parcel|agent|restart|reboot|backup|drill|restore):/);

const resourceType = z.enum([...FORMAT_6.owned.shape.type.options, "backup"]);

const formerMarker = FORMAT_6.state.shape.markers.element;
const formerProof = formerMarker.shape.proved.unwrap();
const proof = formerProof.extend({
  resources: z.array(formerProof.shape.resources.element.extend({ type: resourceType })),
});
const marker = formerMarker.extend({ unit: loggedUnit, proved: proof.nullable() });

const driftItem = FORMAT_6.report.shape.items.element.extend({ resource: z.object({ type: resourceType }) });
const agingFact = z.strictObject({ unit: text, name: text, overdue_at: text });
const selfCheck = agingFact.extend({ since: text });
const backup = agingFact.extend({
  state: z.enum(["checked", "drilled", "backed-up", "claimed", "not-backed-up"]),
  backed_up_at: text.nullable(),
  drilled_at: text.nullable(),
  failure: text.nullable(),
  note: text.nullable(),
  uncovered: texts,
});

const [formerCreated] = FORMAT_3.event.options;
const skipReason = z.enum([
  "declined",
  "claimed",
  "unsupported-os",
  "by-hand",
  "not-qualified",
  "disabled",
  "data-missing",
]);
const created = formerCreated.extend({
  unit: loggedUnit,
  left_out: z.array(z.strictObject({ node: text, reason: skipReason, detail: text })),
  moved: texts.optional(),
});

const [, formerRestart] = FORMAT_6.event.options;
const restartRequested = formerRestart.extend({ words: texts.optional() });

const otherEvents = FORMAT_6.event.options.filter((event) => event !== formerCreated && event !== formerRestart);

export const FORMAT_7 = {
  ...FORMAT_6,
  state: FORMAT_6.state.extend({ markers: z.array(marker) }),
  report: FORMAT_6.report.extend({
    items: z.array(driftItem),
    backups: z.array(backup).optional(),
    self_checks: z.array(selfCheck).optional(),
  }),
  owned: FORMAT_6.owned.extend({ type: resourceType }),
  event: z.discriminatedUnion("event", [created, restartRequested, ...otherEvents]),
  ledger: z.strictObject({
    v: z.number(),
    entries: z.array(
      z.strictObject({
        data: text,
        node: text,
        aliases: texts,
        stage: text.nullable(),
        state: z.enum(["held", "awaited", "new", "succeeded"]),
        from: text.optional(),
        machine_id: text.nullable(),
      }),
    ),
  }),
} as const;
