import { describe, expect, it } from "vitest";
import type { Step, UnitRollback } from "../../../src/model/node/node-operation.ts";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import { planRollback } from "../../../src/plan/drift/rollback.ts";
import { answerQueries } from "../../../src/simulation/adapters/answers.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { node, reach, request, step, target, write } from "../../support/simulation/fixture.ts";

const UNIT = "role:web";
const visit = { units: [UNIT], runId: "run-a", useNewConnection: true, forget: true };
const textAt = (of: MemoryNode, path: string): string | null => {
  const entry = of.files.get(path);
  return entry?.type === "file" ? new TextDecoder().decode(entry.content.bytes()) : null;
};

function prepared(steps: readonly Step[], confirmWaitMs = 180_000) {
  const web = node();
  putFile(web, "/etc/a", "before");
  const paths = ["/etc/a", "/etc/new"].map((path) => ({ path, hash: false, entries: false }));
  const facts = answerQueries(web, { ...NO_QUERIES, paths });
  const unit = { id: UNIT, onFailure: "rollback", confirmWaitMs, kind: "role" } as const;
  const rollback = planRollback(steps, facts, { unit, digest: "d", earlier: undefined });
  return { web, way: reach(web), rollback: rollback as UnitRollback };
}

describe("automatic rollback on a simulated node", () => {
  it("restores the previous files as soon as a step fails", async () => {
    const steps = [step([write("/etc/a")]), step([write("/etc/new"), write("/nowhere/b")])];
    const { web, way, rollback } = prepared(steps);
    const result = await way.change(target(), request(steps, {}, { rollbacks: [rollback] }), () => {});
    expect(result).toMatchObject({ kind: "changed", undo: { result: "undone" } });
    expect([textAt(web, "/etc/a"), textAt(web, "/etc/new")]).toEqual(["before", null]);
  });

  it.each([
    ["in time", 180_000, "confirmed", "/etc/a"],
    ["too late", 30_000, "late", "before"],
  ])(
    "undoes a change that needs confirmation only if that is late (confirmed %s)",
    async (_when, waitMs, kind, text) => {
      const steps = [{ ...step([write("/etc/a")]), confirm: true }];
      const { web, way, rollback } = prepared(steps, waitMs);
      await way.change(target(), request(steps, {}, { rollbacks: [rollback] }), () => {});
      expect(await way.confirm(target(), visit)).toEqual({ kind });
      expect(textAt(web, "/etc/a")).toBe(text);
    },
  );

  it("reports undo-failed when it fails, and keeps the saved state for the next attempt", async () => {
    const steps = [step([write("/etc/a")]), step([write("/nowhere/b")])];
    const { web, way, rollback } = prepared(steps);
    web.undoFails = true;
    const result = await way.change(target(), request(steps, {}, { rollbacks: [rollback] }), () => {});
    expect(result).toMatchObject({ kind: "changed", undo: { result: "undo-failed" } });
    expect([textAt(web, "/etc/a"), web.undo.get(UNIT)]).toEqual(["/etc/a", [expect.anything()]]);
  });

  it("is left to the controller for a step that runs a command", () => {
    const run = step([write("/etc/a"), { do: "run-command", run: "true", creates: null }]);
    expect(prepared([run]).rollback).toMatchObject({ onFailure: false, commands: [run.resource] });
  });
});
