import { describe, expect, it } from "vitest";
import * as z from "zod";
import { ownedResourceSchema } from "../../../src/model/node/owned-resource.ts";
import { dataLedgerSchema } from "../../../src/model/observed/data-ledger.ts";
import { freezeEventSchema } from "../../../src/model/observed/freeze-event.ts";
import {
  heartbeatSchema,
  nodeReportSchema,
  nodeStateSchema,
  reconciledSchema,
} from "../../../src/model/observed/node-record.ts";
import { rolloutEventSchema } from "../../../src/model/observed/rollout-event.ts";
import { formatNeededBy, NEWEST_FORMAT, RELEASED_FORMATS } from "../../../src/model/observed/stored-format.ts";
import { keysOf } from "../../compatibility/surface/surface.ts";

const CURRENT = {
  fleet: reconciledSchema,
  state: nodeStateSchema,
  report: nodeReportSchema,
  heartbeat: heartbeatSchema,
  owned: ownedResourceSchema.in,
  event: rolloutEventSchema,
  freeze: freezeEventSchema,
  ledger: dataLedgerSchema,
};

/** Drift items allow unknown keys in every format, so only their enumerated values matter. An event's `v` is the marker itself. */
function namesIn(format: Record<string, z.ZodType>): string[] {
  return Object.entries(format)
    .flatMap(([kind, schema]) => keysOf(z.toJSONSchema(schema, { unrepresentable: "any" }), kind, true))
    .filter((name) => !name.startsWith("report.items[].") || name.includes(" = "))
    .filter((name) => !/^event<.*>\.v$/.test(name));
}

describe("stored formats", () => {
  const current = namesIn(CURRENT);

  it.each(RELEASED_FORMATS.map((_, index) => index + 1))(
    "every key and value of format %i can still be read",
    (format) => {
      const released = namesIn(RELEASED_FORMATS[format - 1]);
      expect(released.length).toBeGreaterThan(300);
      expect(released.filter((name) => !current.includes(name))).toEqual([]);
    },
  );

  it("NEWEST_FORMAT exceeds the last released format exactly when a key or value was added since", () => {
    const released = namesIn(RELEASED_FORMATS.at(-1));
    const added = current.filter((name) => !released.includes(name));
    expect(NEWEST_FORMAT, `added: ${added.join(", ")}`).toBe(RELEASED_FORMATS.length + Math.min(added.length, 1));
  });

  it.each([
    ["file", 1],
    ["link", 2],
    ["ansible_role", 3],
    ["compose", 4],
    ["assert", 5],
    ["backup", 7],
  ])("a managed resource of type %s is written in format %i", (type, format) => {
    expect(formatNeededBy("owned", { role: "web", type, id: "/a", removal: null, on_release: "keep" })).toBe(format);
  });
});
