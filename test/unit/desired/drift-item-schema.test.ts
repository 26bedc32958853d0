import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { Ajv } from "ajv";
import addFormats from "ajv-formats";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { DRIFT_ACTIONS, driftItemSchema, SEVERITIES } from "../../../src/model/node/drift-item.ts";

const ajv = new Ajv({ strict: false });
addFormats.default(ajv);
const published = JSON.parse(readFileSync("schemas/drift-item.v1.json", "utf8"));
const source = ajv.compile(published);

const json = fc.jsonValue({ maxDepth: 2 });
const moments = fc
  .date({ min: new Date("1900-01-01"), max: new Date("2999-12-31"), noInvalidDate: true })
  .chain((date) => fc.constantFrom("Z", "+02:00", "-11:30").map((zone) => date.toISOString().replace("Z", zone)));
const good = fc.record(
  {
    host: fc.string(),
    role: fc.string(),
    resource: fc.record(
      { type: fc.constantFrom(...published.properties.resource.properties.type.enum), id: fc.string(), more: json },
      { requiredKeys: ["type", "id"] },
    ),
    declared: json,
    observed: json,
    action_to_apply: fc.record(
      { verb: fc.constantFrom(...DRIFT_ACTIONS), params: fc.dictionary(fc.string(), json), more: json },
      { requiredKeys: ["verb"] },
    ),
    severity: fc.constantFrom(...SEVERITIES),
    idempotent: fc.boolean(),
    discovered_at: moments,
    more: json,
  },
  { requiredKeys: ["host", "role", "resource", "declared", "observed", "action_to_apply", "severity"] },
);

const PLACES = [
  ["host"],
  ["role"],
  ["resource"],
  ["resource", "type"],
  ["resource", "id"],
  ["declared"],
  ["observed"],
  ["action_to_apply"],
  ["action_to_apply", "verb"],
  ["action_to_apply", "params"],
  ["severity"],
  ["idempotent"],
  ["discovered_at"],
] as const;
const wrongMoments = fc.constantFrom(
  "",
  "now",
  "2026-02-30T00:00:00Z",
  "2026-01-01",
  "2026-01-01T25:00:00Z",
  "2026-01-01T00:00:00",
  "1e3",
);

/** Generates a valid item with one field removed or set to an arbitrary value. */
const changed = fc
  .tuple(good, fc.constantFrom(...PLACES), fc.oneof(json, wrongMoments, fc.constant(undefined)))
  .map(([item, place, value]) => withChange(structuredClone(item), place, value));

function withChange(item: object, place: readonly string[], value: unknown): unknown {
  const last = place.at(-1) ?? "";
  const parent = place
    .slice(0, -1)
    .reduce<Record<string, unknown>>((at, key) => at[key] as Record<string, unknown>, item as Record<string, unknown>);
  if (value === undefined) delete parent[last];
  else parent[last] = value;
  return item;
}

describe("the published drift-item.v1.json and rollcall's own drift item schema", () => {
  // host-state/8.schema-versioned
  it("the published file is unchanged, since a change needs a new version", () => {
    const text = readFileSync("schemas/drift-item.v1.json", "utf8");
    expect(JSON.parse(text).$id).toBe("https://gyrum.ai/schemas/drift-item.v1.json");
    expect(
      createHash("sha256")
        .update(JSON.stringify(JSON.parse(text)))
        .digest("hex"),
    ).toBe("3d67c6f0992eee55a716f8ba3646165595ab60bdf3e0dffe6622fbf3004a80c0");
  });

  it("both accept generated valid items", async () => {
    await fc.assert(
      fc.property(good, (item) => {
        expect([source(item), driftItemSchema.safeParse(item).success]).toEqual([true, true]);
      }),
    );
  });

  // host-state/4.required-fields, host-state/4.verbs-closed
  it("agree on items with one field changed or removed", async () => {
    let refused = 0;
    await fc.assert(
      fc.property(changed, (item) => {
        const verdict = source(item);
        if (!verdict) refused++;
        expect(driftItemSchema.safeParse(item).success, JSON.stringify(item)).toBe(verdict);
      }),
      { numRuns: 2000 },
    );
    // The comparison is meaningless unless the generator produces enough invalid items.
    expect(refused).toBeGreaterThan(500);
  });

  it("agree on arbitrary JSON values", async () => {
    await fc.assert(
      fc.property(json, (value) => {
        expect(driftItemSchema.safeParse(value).success).toBe(source(value));
      }),
    );
  });
});
