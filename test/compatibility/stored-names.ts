import * as z from "zod";
import { ownedResourceSchema } from "../../src/model/node/owned-resource.ts";
import { dataLedgerSchema } from "../../src/model/observed/data-ledger.ts";
import { freezeEventSchema } from "../../src/model/observed/freeze-event.ts";
import {
  heartbeatSchema,
  nodeReportSchema,
  nodeStateSchema,
  reconciledSchema,
} from "../../src/model/observed/node-record.ts";
import { rolloutEventSchema } from "../../src/model/observed/rollout-event.ts";
import { RELEASED_FORMATS } from "../../src/model/observed/stored-format.ts";
import { keysOf } from "./surface/surface.ts";

export const CURRENT = {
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
export function namesIn(format: Record<string, z.ZodType>): string[] {
  return Object.entries(format)
    .flatMap(([kind, schema]) => keysOf(z.toJSONSchema(schema, { unrepresentable: "any" }), kind, true))
    .filter((name) => !name.startsWith("report.items[].") || name.includes(" = "))
    .filter((name) => !/^event<.*>\.v$/.test(name));
}

/** Returns the keys and values that this build can store, and the last released format cannot. */
export function unreleasedNames(): string[] {
  const released = namesIn(RELEASED_FORMATS.at(-1));
  return namesIn(CURRENT).filter((name) => !released.includes(name));
}
