import { writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { NodeAuthority } from "../../../src/model/node/node-facts.ts";
import type { OwnedResource } from "../../../src/model/node/owned-resource.ts";
import { tryChange, tryObserve } from "../../support/shell/change-trial.ts";
import { inDirectory, SHELLS } from "../../support/shell/real-shells.ts";

const since = "2026-12-01T10:00:00Z";
const ours: NodeAuthority = { fleet: "a".repeat(32), since, home: "acme/fleet" };
const theirs: NodeAuthority = { fleet: "b".repeat(16), since, home: null };
const made: OwnedResource = { role: "web", type: "command", id: "command:x", removal: null, origin: "added" };
const owned = { before: [made], after: [{ resource: made, only: null }] };

describe.each(SHELLS)("the owning fleet stored on a node (%s %s)", (...shell) => {
  it("is written by the first change and returned by every later check", () =>
    inDirectory(async (directory) => {
      expect((await tryObserve(shell, directory)).authority).toBeNull();
      const first = { runId: "run-1", epoch: 1, seen: null, steps: [] };
      for (const authority of [ours, theirs]) {
        const { facts } = await tryChange(shell, `${directory}/${authority.fleet}`, { ...first, authority });
        expect(facts).toMatchObject({ authority, fence: { epoch: 1, runId: "run-1" } });
        expect(await tryObserve(shell, `${directory}/${authority.fleet}`)).toEqual(facts);
      }
    }));

  it("a new owner does not inherit the previous fleet's list of managed resources", () =>
    inDirectory(async (directory) => {
      const first = await tryChange(shell, directory, {
        runId: "a",
        epoch: 1,
        seen: null,
        steps: [],
        owned,
        authority: ours,
      });
      expect(first.facts.owned.resources).toEqual([made]);
      const next = { runId: "b", epoch: 2, seen: first.facts.fence, steps: [] };
      // The new fleet claims the node, and is interrupted before it writes its own ownership file.
      expect((await tryChange(shell, directory, { ...next, authority: theirs })).facts.owned.resources).toEqual([]);
      const last = { runId: "c", epoch: 3, seen: { epoch: 2, runId: "b" }, steps: [], authority: theirs };
      await tryChange(shell, directory, { ...last, owned });
      expect((await tryObserve(shell, directory)).owned.resources).toEqual([made]);
    }));

  it.each([
    "b",
    `${ours.fleet}`,
    `${ours.fleet} yesterday`,
    `${ours.fleet} ${since} a b`,
    `${ours.fleet} ${since} $(x)`,
  ])("is read as none when the stored value is malformed: %j", (words) =>
    inDirectory(async (directory) => {
      writeFileSync(`${directory}/fence`, `12 run-1 ${words}\n`);
      const facts = await tryObserve(shell, directory);
      expect(facts).toMatchObject({ authority: null, fence: { epoch: 12, runId: "run-1" } });
    }),
  );
});
