// The table of removals on nodes in memory, through pull requests.
import { describe, expect, it } from "vitest";
import { MemoryRefs } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { EDITS, editFor } from "../../../fixtures/removals/edits.ts";
import { LeftoverTeam } from "../../../support/github/team/leftover-team.ts";

describe.each([
  ["a new server", false],
  ["an imported server", true],
])("on %s", (_, isImported) => {
  const rows = EDITS.flatMap((edit) => (edit.where === "real" ? [] : (editFor(edit, "shop", isImported) ?? [])));

  it.each(rows.map((edit) => [edit.title, edit] as const))(
    "%s",
    async (_, { commits, written = {}, asks, after, removed }) => {
      const [first, ...later] = commits;
      const team = await LeftoverTeam.start(first);
      if (isImported) {
        team.node.owned = [];
        Object.assign(team.record, new MemoryRefs());
        await team.applies();
      }
      for (const declared of later.slice(0, -1)) {
        team.push(team.declare(declared));
        await team.applies();
      }
      for (const [path, text] of Object.entries(written)) team.write("n1", path, text);

      const number = await team.open(team.declare(commits.at(-1)));
      expect(team.plan(number).includes("Blocked by"), team.plan(number)).toBe(asks !== undefined);
      expect(team.plan(number).replaceAll(/[`\\]/g, "")).toContain(asks ?? "");

      team.merge(number);
      const { exitCode, text } = await team.reconcile({ accept: "a test" });
      team.expectMachine(after);
      if (removed === undefined) return asks === undefined && expect(exitCode, text).toBe(0);

      expect([exitCode, (await team.audit()).body]).toEqual([
        1,
        expect.stringContaining("rollcall node leftover n1 shop"),
      ]);
      team.push(await team.answerLeftover("n1", "shop", "remove"));
      await team.applies();
      team.expectMachine(removed);
      expect((await team.audit()).body).toBe("");
    },
  );
});
