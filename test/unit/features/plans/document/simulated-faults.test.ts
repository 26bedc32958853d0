import { describe, expect, it } from "vitest";
import { parseFaults } from "../../../../../src/features/plans/document/simulated-faults.ts";

const NODES = new Set(["web-01", "desk-01"]);

describe("parsing the faults of plan --simulate", () => {
  it("accepts every supported phrase", () => {
    const text =
      "web-01 fails, web-01 fails at file:/etc/a b,desk-01  unreachable, web-01 slow, desk-01 drops link, controller killed after wave 2";
    expect(parseFaults(text, NODES)).toEqual({
      faults: [
        { kind: "fails", node: "web-01", resource: null },
        { kind: "fails", node: "web-01", resource: "file:/etc/a b" },
        { kind: "unreachable", node: "desk-01" },
        { kind: "slow", node: "web-01" },
        { kind: "drops-link", node: "desk-01" },
      ],
      killedAfterWave: 1,
    });
  });

  it("treats blank input as no faults", () => {
    expect(parseFaults(" ", NODES)).toEqual({ faults: [], killedAfterWave: null });
  });

  it.each([
    "web-01 explodes",
    "web-01",
    "web-01 slow at x",
    "controller killed",
    "db-01 fails",
    "web-01 fails; desk-01 slow",
  ])("rejects %s", (text) => expect(parseFaults(text, NODES)).toHaveProperty("problem"));
});
