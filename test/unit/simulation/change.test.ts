import { describe, expect, it } from "vitest";
import { textContent } from "../../../src/model/text-content.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import {
  asking,
  node,
  nothing,
  path,
  portrait,
  reach,
  request,
  STEPS,
  step,
  target,
  unit,
  write,
} from "../../support/simulation/fixture.ts";

const prober = unit("gyrum-prober.service");

describe("MemoryTransport.change", () => {
  it("runs the steps in order, reports each start, and returns the resulting facts", async () => {
    const begun: number[] = [];
    const result = await reach(node()).change(
      target(),
      request(STEPS, {}, { queries: asking({ paths: [path("/etc/a")], units: [prober] }) }),
      (index) => begun.push(index),
    );
    expect(begun).toEqual([0, 1, 2]);
    if (result.kind !== "changed") throw new Error(result.kind);
    expect(result.steps.map(({ index, state }) => [index, state])).toEqual([
      [0, "done"],
      [1, "done"],
      [2, "done"],
    ]);
    expect(result.facts.paths.get("/etc/a")?.found?.sha256).toBe(textContent("/etc/a").sha256);
    expect(result.facts.units.get("gyrum-prober.service")).toMatchObject({ activeState: "active", activeForMs: 501 });
    expect(result.facts).toMatchObject({ fence: { epoch: 1, runId: "run-a" }, busy: false, lastRun: { ended: true } });
  });

  it("drops the previous fleet's managed resources when another fleet takes over the node", async () => {
    const web = node();
    const made = { role: "web", type: "command", id: "command:x", removal: null, on_release: "keep" } as const;
    const owned = { before: [made], after: [{ resource: made, only: null }] };
    const obeys = (fleet: string) => ({ fleet: fleet.repeat(32), since: "2026-12-01T10:00:00Z", home: null });
    const first = await reach(web).change(target(), request([], { authority: obeys("a") }, { owned }), nothing);
    expect(first).toMatchObject({ facts: { authority: obeys("a"), owned: { resources: [made] } } });
    const next = request([], { epoch: 2, seen: web.fence, authority: obeys("b") }, { runId: "run-b" });
    const second = await reach(web).change(target(), next, nothing);
    expect(second).toMatchObject({ facts: { authority: obeys("b"), owned: { resources: [] } } });
  });

  it("skips the steps that depend on a failed step, and runs the others", async () => {
    const steps = [
      step([write("/etc/nowhere/x"), write("/etc/b")], "base"),
      step([write("/etc/c")], "web", ["web", "base"]),
      step([write("/etc/d")], "other"),
      step([write("/etc/e")], "top", ["top", "web"]),
    ];
    const web = node();
    const result = await reach(web).change(target(), request(steps), nothing);
    expect(result).toMatchObject({
      kind: "changed",
      steps: [
        { state: "failed", code: "parent-missing" },
        { state: "skipped", code: null },
        { state: "done" },
        // Callers list `needs` transitively, so a skipped step alone blocks nothing.
        { state: "done" },
      ],
    });
    expect(web.files.get("/etc/b")).toBeUndefined();
  });

  it("detects a service that crashes after starting only if the health wait is long enough", async () => {
    for (const [ms, activeState] of [
      [0, "active"],
      [1900, "active"],
      [2010, "activating"],
    ] as const) {
      const web = node();
      web.crashing.set("gyrum-prober.service", { afterMs: 2000, says: "no config" });
      const queries = asking({ units: [prober] });
      const result = await reach(web).change(
        target(),
        request(STEPS, {}, { healthWait: { ms, known: [] }, queries }),
        nothing,
      );
      if (result.kind !== "changed") throw new Error(result.kind);
      expect(result.steps.at(-1)?.state).toBe("done");
      expect(result.facts.units.get("gyrum-prober.service")?.activeState).toBe(activeState);
    }
  });

  it("reports whether a service was restarted during the health wait", async () => {
    for (const [afterMs, replaced] of [
      [400, true],
      [600, false],
    ] as const) {
      const web = node();
      web.crashing.set("gyrum-prober.service", { afterMs, says: "" });
      const result = await reach(web).change(
        target(),
        request(STEPS, {}, { healthWait: { ms: 550, known: [] }, queries: asking({ units: [prober] }) }),
        nothing,
      );
      if (result.kind !== "changed") throw new Error(result.kind);
      expect(result.facts.units.get("gyrum-prober.service")).toMatchObject({ activeState: "active", replaced });
    }
  });

  it("ends a service's restart loop with start-limit-hit", async () => {
    const web = node();
    await reach(web).change(target(), request(STEPS), nothing);
    web.crashing.set("gyrum-prober.service", { afterMs: 0, says: "" });
    await reach(web).change(
      target(),
      request([step([{ do: "restart-unit", unit: prober }])], { epoch: 2, seen: web.fence }),
      nothing,
    );
    const seen = await reach(web).observe(target(), asking({ units: [prober] }));
    if (seen.kind !== "observed") throw new Error(seen.kind);
    expect(seen.facts.units.get("gyrum-prober.service")).toMatchObject({ result: "start-limit-hit", restarts: 5 });
  });
});

describe("the simulated node's fence against concurrent runs", () => {
  const seen = { epoch: 7, runId: "run-z" };
  const cases: readonly [string, MemoryNode["fence"], Parameters<typeof request>[1], string, string][] = [
    ["takes a node that nobody had", null, { epoch: 1, seen: null }, "changed", ""],
    ["takes over what was seen, with a higher epoch", seen, { epoch: 8, seen }, "changed", ""],
    [
      "lets a run come again",
      { epoch: 7, runId: "run-a" },
      { epoch: 7, seen: { epoch: 7, runId: "run-a" } },
      "changed",
      "",
    ],
    ["refuses an epoch that is not higher", seen, { epoch: 7, seen }, "failure", "fenced"],
    [
      "calls steps stale when another run came in between",
      seen,
      { epoch: 9, seen: { epoch: 6, runId: "run-y" } },
      "stale",
      "",
    ],
    ["calls steps stale when a first run came in between", seen, { epoch: 9, seen: null }, "stale", ""],
    ["calls steps stale when the fence is gone", null, { epoch: 9, seen }, "stale", ""],
  ];
  it.each(cases)("decides by epoch whether a change may run, and %s", async (_what, fence, asked, kind, outcome) => {
    const web = node();
    web.fence = fence;
    const before = portrait(web);
    const result = await reach(web).change(target(), request(STEPS, asked), nothing);
    expect(result.kind).toBe(kind);
    if (result.kind === "failure") expect(result.outcome).toBe(outcome);
    if (result.kind === "stale") expect(result).toMatchObject({ by: fence, facts: { fence } });
    if (kind === "changed") expect(web.fence).toEqual({ epoch: asked?.epoch, runId: "run-a" });
    else expect([portrait(web), web.fence]).toEqual([before, fence]);
  });

  it("stops a run before its next step when another run takes over", async () => {
    for (const [at, done] of [
      [{ step: 1, operation: 0 }, 1],
      [{ step: 1, operation: 1 }, 2],
      ["end", 3],
    ] as const) {
      const web = node();
      const by = { epoch: 2, runId: "run-b" };
      const result = await reach(web, [{ node: "web-01", fault: "taken-over", at, by }]).change(
        target(),
        request(STEPS),
        nothing,
      );
      expect(result).toMatchObject(done === 3 ? { kind: "changed" } : { kind: "failure", outcome: "fenced" });
      expect(web.lastRun?.steps.filter(({ state }) => state === "done")).toHaveLength(done);
      expect(web.lastRun?.steps.filter(({ state }) => state === "skipped")).toHaveLength(3 - done);
      expect(web.fence).toEqual(by);
    }
  });
});
