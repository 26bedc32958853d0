import { describe, expect, it } from "vitest";
import type { NodeReport } from "../../../src/model/observed/node-record.ts";
import { mergedReport } from "../../../src/observed/merge-report.ts";
import type { RecordedItem } from "../../../src/observed/recorded-items.ts";
import { recordedItems } from "../../../src/observed/recorded-items.ts";
import { nodeReportText } from "../../../src/observed/stored-files.ts";
import { digestOf, item, MACHINE, report } from "../../support/plan/recorded.ts";

const EARLIER = "2026-11-02T10:00:00Z";
const LATER = "2026-11-30T10:00:00Z";
const later = (over: Partial<RecordedItem> = {}) => item({ discovered_at: LATER, ...over });

/** Builds the result of a check. `units` lists the units that it covered, and defaults to all. */
const look = (over: Partial<NodeReport> = {}, units?: readonly string[]) => ({
  report: report(over),
  isCompared: (unit: string) => units?.includes(unit) ?? true,
});

function env(hash: string, vars: Record<string, unknown> = {}): RecordedItem {
  return item({
    resource: { type: "env", id: "env:/etc/env" },
    declared: { vars: { LOG: "info", TOKEN: { secret_ref: "env:TOKEN" } } },
    observed: { exists: true, mode: "0640", vars: { LOG: "info", TOKEN: hash, OLD: hash, ...vars } },
  });
}

describe("merging a new check into a node's stored report", () => {
  it("yields identical bytes when only timestamps and keyed hashes differ", () => {
    const before = mergedReport(undefined, look({ items: [item(), env("hmac:01")] }));
    const again = mergedReport(before, look({ items: [{ ...env("hmac:02"), discovered_at: LATER }, later()] }));
    expect(nodeReportText(again)).toBe(nodeReportText(before));
    expect(nodeReportText(before)).not.toContain("hmac:");
  });

  it.each<[string, Partial<RecordedItem>]>([
    ["what is observed", { observed: { mode: "0600" } }],
    ["what is declared", { declared: { path: "/etc/edge", mode: "0600" } }],
    ["the verb", { action_to_apply: { verb: "chmod" } }],
    ["the resource", { resource: { type: "file", id: "file:/etc/other" } }],
    ["the role", { role: "web" }],
  ])("treats an item as newly discovered when %s differs", (_what, over) => {
    const merged = mergedReport(report({ items: [item()] }), look({ items: [later(over)] }));
    expect(merged.items.map(({ discovered_at }) => discovered_at)).toEqual([LATER]);
  });

  it("keeps discovered_at across checks, and resets it after the item has disappeared", () => {
    const first = report({ items: [item()] });
    const third = mergedReport(mergedReport(first, look({ items: [later()] })), look({ items: [later()] }));
    expect(third.items[0]?.discovered_at).toBe(EARLIER);
    const back = mergedReport(mergedReport(first, look()), look({ items: [later()] }));
    expect(back.items[0]?.discovered_at).toBe(LATER);
  });

  it("replaces only the units that a partial check covered", () => {
    const web = item({ role: "web" });
    const agent = item({ role: "agent:scribe", resource: { type: "file", id: "f" } });
    const digests = { "role:edge": digestOf("1"), "role:web": digestOf("2") };
    const both = { "role:edge": "converged run-1", "role:web": "converged run-1" };
    const before = report({ items: [item(), web, agent], digests, against: both });
    const digest = digestOf("3");
    const against = { "role:edge": "converged run-2" };
    const merged = mergedReport(before, look({ digests: { "role:edge": digest }, against }, ["role:edge"]));
    expect(merged.items).toEqual([agent, web]);
    expect(merged.digests).toEqual({ "role:edge": digest, "role:web": digestOf("2") });
    expect(merged.against).toEqual({ "role:edge": "converged run-2", "role:web": "converged run-1" });
    // A unit that has left the node must leave no digest behind.
    const left = mergedReport(before, look({ digests: {}, against: {} }, ["role:web"]));
    expect([left.digests, left.against]).toEqual([{ "role:edge": digestOf("1") }, { "role:edge": "converged run-1" }]);
    expect(mergedReport(before, look()).items).toEqual([]);
  });

  it("discards the old report when the machine id has changed", () => {
    const before = report({ items: [item(), item({ role: "web" })], machine_id: digestOf("b") });
    const next = look({ items: [later()], machine_id: MACHINE }, ["role:edge"]);
    expect(mergedReport(before, next)).toEqual(next.report);
  });
});

describe("recordedItems", () => {
  it("hides environment file values unless git has them in clear text, and caps the size", () => {
    const [recorded] = recordedItems([env("hmac:01", { LOG: "debug", toString: "hmac:02" })]);
    expect(recorded?.observed).toEqual({
      exists: true,
      mode: "0640",
      vars: { LOG: "hidden", TOKEN: "hidden", OLD: "hidden", toString: "hidden" },
    });
    expect(recordedItems([env("x")])[0]?.observed).toMatchObject({ vars: { LOG: "info", TOKEN: "hidden" } });
    // A node that reports ever more variables must not bloat the observed state.
    const many = Object.fromEntries(
      Array.from({ length: 5000 }, (_, index) => [`A${index}`.repeat(1 + (index % 60)), "x"]),
    );
    expect(JSON.stringify(recordedItems([env("x", many)])).length).toBeLessThan(12_000);
  });

  it("does not mutate its input, and leaves items without values unchanged", () => {
    const original = env("hmac:01");
    const copy = structuredClone(original);
    recordedItems([original]);
    expect(original).toEqual(copy);
    const absent = item({ resource: { type: "env", id: "e" }, observed: null });
    expect(recordedItems([absent, item()])).toEqual([absent, item()]);
  });
});
