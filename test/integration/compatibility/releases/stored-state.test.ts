import { expect, it } from "vitest";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";
import { cellsOf, printedBy, RELEASES } from "../../../compatibility/releases/fixture.ts";

// The first release must be migrated, which migrate.test.ts covers.
it.each(RELEASES.slice(1))(
  "the state that release %s stored shows the board and history that it printed",
  (release) => {
    const printed = printedBy(release);
    const fleet = new ClonedFleet(release);
    const board = fleet.json("board");
    expect(cellsOf(board)).toEqual(cellsOf(printed.board));
    expect(board.damaged).toEqual([]);
    expect(fleet.json("log", "--most", "1000")).toMatchObject(printed.log as object);
  },
);
