import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type DriftItem, driftItemSchema, SEVERITIES } from "../../../src/model/node/drift-item.ts";
import { driftStats, isConverged } from "../../../src/model/node/drift-report.ts";
import { mergeQueries, NO_QUERIES, type NodeQueries, unitKey } from "../../../src/model/node/node-query.ts";

const item = (severity: DriftItem["severity"]): DriftItem => ({
  host: "web-01",
  role: "edge",
  resource: { type: "file", id: "file:/etc/x" },
  declared: {},
  observed: null,
  action_to_apply: { verb: severity === "drift" ? "write" : "noop", params: {} },
  severity,
  idempotent: true,
  discovered_at: "2026-05-06T10:00:00.000Z",
});

describe("a drift report", () => {
  // host-state/4.stats
  it("counts each item once by severity, by action and by resource type", async () => {
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...SEVERITIES).map(item)), (items) => {
        for (const counts of Object.values(driftStats(items))) {
          expect(Object.values(counts as Record<string, number>).reduce((sum, count) => sum + count, 0)).toBe(
            items.length,
          );
        }
      }),
    );
    expect(driftStats([item("drift"), item("drift"), item("warn")])).toEqual({
      by_severity: { drift: 2, warn: 1 },
      by_verb: { write: 2, noop: 1 },
      by_resource_type: { file: 3 },
    });
  });

  it("counts as converged when it contains only warnings", () => {
    expect(
      [[], ["warn"], ["drift"], ["warn", "error"]].map((all) => isConverged(all.map((one) => item(one as never)))),
    ).toEqual([true, true, false, false]);
  });
});

describe("the drift item's schema", () => {
  it("accepts a valid item", () => expect(driftItemSchema.safeParse(item("drift")).success).toBe(true));

  // host-state/4.required-fields
  it.each(["host", "role", "resource", "declared", "observed", "action_to_apply", "severity"])(
    "requires the field %s",
    (key) => {
      const { [key]: _left, ...rest } = item("drift") as unknown as Record<string, unknown>;
      expect(driftItemSchema.safeParse(rest).success).toBe(false);
    },
  );

  // host-state/4.verbs-closed
  it("rejects an unknown severity, action or resource type", () => {
    for (const wrong of [
      { severity: "info" },
      { action_to_apply: { verb: "unmask" } },
      { resource: { type: "printer", id: "x" } },
    ]) {
      expect(driftItemSchema.safeParse({ ...item("drift"), ...wrong }).success).toBe(false);
    }
  });
});

describe("node queries", () => {
  const path = fc.constantFrom("/a", "/b", "/c");
  const unit = fc.record({ name: fc.constantFrom("x.service", "y.timer"), user: fc.constantFrom(null, "ann") });
  const queries: fc.Arbitrary<NodeQueries> = fc.record({
    packages: fc.array(fc.constantFrom("curl", "git", "libc6:i386")),
    paths: fc.array(fc.record({ path, hash: fc.boolean(), entries: fc.boolean() })),
    units: fc.array(unit),
    texts: fc.array(path),
    checks: fc.constant([]),
    payloads: fc.constant([]),
    terminals: fc.boolean(),
  });

  it("mergeQueries returns the union of its inputs without duplicates", async () => {
    await fc.assert(
      fc.property(fc.array(queries), (parts) => {
        const merged = mergeQueries(parts);
        const all = parts.flatMap((part) => part.paths);
        expect(new Set(merged.packages)).toEqual(new Set(parts.flatMap((part) => part.packages)));
        expect(merged.packages.length).toBe(new Set(merged.packages).size);
        expect(new Set(merged.units.map(unitKey))).toEqual(new Set(parts.flatMap((part) => part.units).map(unitKey)));
        expect(merged.units.length).toBe(new Set(merged.units.map(unitKey)).size);
        expect(merged.paths.map((one) => one.path)).toEqual([...new Set(all.map((one) => one.path))]);
        for (const one of merged.paths) {
          const same = all.filter((other) => other.path === one.path);
          expect([one.hash, one.entries]).toEqual([
            same.some((other) => other.hash),
            same.some((other) => other.entries),
          ]);
        }
      }),
    );
    expect(mergeQueries([])).toEqual(NO_QUERIES);
  });

  it("unitKey distinguishes a user's systemd unit from the system's", () => {
    const keys = ["x.service", "agents@scribe.service"].flatMap((name) =>
      [null, "ann", "x"].map((user) => unitKey({ name, user })),
    );
    expect(new Set(keys).size).toBe(keys.length);
  });
});
