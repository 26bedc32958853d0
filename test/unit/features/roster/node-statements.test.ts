import { expect, it } from "vitest";
import { runUnitStatement } from "../../../../src/features/roster/nodes/node-statements.ts";

const untouched = () => Promise.reject(new Error("nothing is read or written"));

// rollout-model/6.decline-reason
it("node decline without a reason exits 64 before it reads anything", async () => {
  const ports = { editor: { exclusively: untouched }, repository: { main: untouched, at: untouched } };
  const word = { name: "n1", unit: "role:web", by: "octocat", at: "2026-11-06", generation: null, remove: false };
  for (const reason of [undefined, "", " "]) {
    const said = reason === undefined ? word : { ...word, reason };
    expect(await runUnitStatement(ports, "decline", said)).toMatchObject({ exitCode: 64, document: { ok: false } });
  }
});
