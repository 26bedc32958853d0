import { expect, it, vi } from "vitest";
import { LEFT_DATA } from "../../../../../src/shell/compose/data/left-data.ts";
import { MigratingFleet } from "../../../../invariants/data-days/migrating-fleet.ts";

const PG = "%2Fvar%2Flib%2Fpostgresql%2Fdata";
const DATABASE = ["service db postgres:16", `mount db ${PG} old_pg`];
const ANONYMOUS = "a".repeat(64);

it.each([
  ["the same application", [...DATABASE, "service web registry.example.org/app:0"], true],
  ["a database alone", DATABASE, true],
  ["a database under another name", ["service pg postgres:16", `mount pg ${PG} old_pg`], true],
  ["a volume that its image declares", ["service web app:0", `mount web %2Fdata ${ANONYMOUS}`], true],
  ["another application with the same database", [...DATABASE, "service app wiki:1"], false],
  ["another image's volume", ["service app wiki:1", `mount app %2Fdata ${ANONYMOUS}`], false],
  ["another target", ["service db postgres:16", "mount db %2Fdumps old_dumps"], false],
])("a new stack beside the data of %s", async (_, lines, isRefused) => {
  const answer = (_node, key) => (key === "-" ? lines.map((line) => `old ${line}`) : []);
  const probe = vi.spyOn(LEFT_DATA, "simulate").mockImplementation(answer);
  const fleet = new MigratingFleet();
  fleet.merge();
  const { text } = await fleet.desk.reconcile().finally(() => probe.mockRestore());
  expect([text.includes("start_empty"), fleet.tagOn("n1")], text).toEqual(isRefused ? [true, undefined] : [false, "1"]);
});
