import { describe, expect, it } from "vitest";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import type { ChangeResult } from "../../../src/ports/transport.ts";
import { answerQueries } from "../../../src/simulation/adapters/answers.ts";
import {
  ControllerKilled,
  type FaultBoundary,
  faultBoundariesOf,
  type OrphanedRunFate,
} from "../../../src/simulation/adapters/faults.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { node, nothing, portrait, reach, request, STEPS, target } from "../../support/simulation/fixture.ts";

async function finished(): Promise<MemoryNode> {
  const web = node();
  await reach(web).change(target(), request(STEPS), nothing);
  return web;
}

describe("a change on a simulated node that is interrupted by a lost link or a killed controller", () => {
  const boundaries = faultBoundariesOf(STEPS);
  const name = (at: FaultBoundary) => (typeof at === "string" ? at : `${at.step}.${at.operation}`);
  const attempt = async (
    web: MemoryNode,
    fault: "link-lost" | "controller-killed",
    at: FaultBoundary,
    orphan: OrphanedRunFate,
  ) => {
    const transport = reach(web, [{ node: "web-01", fault, at, orphan }]);
    const change = transport.change(target(), request(STEPS), nothing);
    if (fault === "link-lost") return expect(await change).toMatchObject({ kind: "failure", outcome: "unknown" });
    await expect(change).rejects.toThrow(ControllerKilled);
    await expect(transport.observe(target(), NO_QUERIES)).rejects.toThrow(ControllerKilled);
  };
  /** Acts as the next controller: reads the node, sends the same steps, and retries if they were stale. */
  const comeAgain = async (web: MemoryNode): Promise<ChangeResult> => {
    const transport = reach(web);
    let result: ChangeResult | undefined;
    for (let round = 0; round < 3 && (result === undefined || result.kind === "stale"); round++) {
      const seen = await transport.observe(target(), NO_QUERIES);
      if (seen.kind !== "observed") throw new Error(seen.outcome);
      const { fence } = seen.facts;
      result = await transport.change(
        target(),
        request(STEPS, { epoch: (fence?.epoch ?? 0) + 1, seen: fence }, { runId: "run-b" }),
        nothing,
      );
    }
    return result as ChangeResult;
  };

  it("can be interrupted before and after every operation", () => {
    expect(boundaries.map(name)).toEqual([
      "begin",
      "0.0",
      "0.1",
      "1.0",
      "1.1",
      "1.2",
      "2.0",
      "2.1",
      "2.2",
      "2.3",
      "end",
    ]);
  });

  describe.each(["link-lost", "controller-killed"] as const)("with the fault %s", (fault) => {
    it.each(boundaries.map((at) => [name(at), at] as const))(
      "at %s, the next run reaches the same final state whatever the orphaned script does",
      async (_name, at) => {
        const expected = portrait(await finished());
        for (const orphan of ["finishes", "dies", { boundaries: 0 }, { boundaries: 1 }, { boundaries: 3 }] as const) {
          const web = node();
          await attempt(web, fault, at, orphan);
          expect(await comeAgain(web)).toMatchObject({
            kind: "changed",
            facts: { busy: false, lastRun: { runId: "run-b", ended: true } },
          });
          expect(portrait(web)).toEqual(expected);
        }
      },
    );
  });

  it("shows in the node's facts, which report whether it still runs and how far it got", async () => {
    const web = node();
    await attempt(web, "controller-killed", { step: 1, operation: 1 }, { boundaries: 0 });
    const seen = await reach(web).observe(target(), NO_QUERIES);
    expect(seen).toMatchObject({
      kind: "observed",
      facts: {
        busy: true,
        lastRun: { runId: "run-a", ended: false, steps: [{ state: "done" }, { state: "cut-off" }] },
      },
    });
    web.atWork = null;
    expect(answerQueries(web, NO_QUERIES)).toMatchObject({ busy: false, lastRun: { ended: false } });
  });

  it("makes the next run's steps stale if that run had to wait for the orphaned script", async () => {
    const web = node();
    await attempt(web, "link-lost", { step: 1, operation: 1 }, { boundaries: 0 });
    const asked = request(STEPS, { epoch: 2, seen: web.fence }, { runId: "run-b" });
    expect(await reach(web).change(target(), asked, nothing)).toMatchObject({
      kind: "stale",
      facts: { fence: { runId: "run-b" }, busy: false },
    });
    expect(web.lastRun).toMatchObject({
      runId: "run-a",
      ended: true,
      steps: [{ state: "done" }, { state: "done" }, { state: "skipped" }],
    });
  });

  it("makes steps stale that were planned while the orphaned script still ran", async () => {
    const web = node();
    await attempt(web, "link-lost", { step: 1, operation: 1 }, { boundaries: 1 });
    const seen = await reach(web).observe(target(), NO_QUERIES);
    if (seen.kind !== "observed") throw new Error(seen.outcome);
    const { fence, lastRun } = seen.facts;
    web.atWork?.stop();
    const asked = request(STEPS, { epoch: 2, seen: fence, lastRun }, { runId: "run-b" });
    const stale = await reach(web).change(target(), asked, nothing);
    if (stale.kind !== "stale") throw new Error(stale.kind);
    const again = { epoch: 3, seen: stale.facts.fence, lastRun: stale.facts.lastRun };
    const result = await reach(web).change(target(), request(STEPS, again, { runId: "run-b" }), nothing);
    expect(result.kind).toBe("changed");
  });

  it("keeps the node busy while the orphaned script hangs", async () => {
    const web = node();
    await attempt(web, "link-lost", { step: 0, operation: 1 }, "hangs");
    const asked = request(STEPS, { epoch: 2, seen: web.fence }, { runId: "run-b" });
    expect(await reach(web).change(target(), asked, nothing)).toMatchObject({ kind: "failure", outcome: "busy" });
  });
});
