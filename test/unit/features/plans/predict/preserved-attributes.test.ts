import { expect, it } from "vitest";
import { FleetDesk, fleetFiles } from "../../../../support/workspace/fleet-desk.ts";

function files(version, keys) {
  const resources = [{ type: "directory", path: "/srv/data", ...keys }];
  return fleetFiles(["n1"], version, "", { resources });
}

it.each([
  [["owner", "group", "mode"], []],
  [["owner", "group"], ["chmod"]],
  [["mode"], ["chown"]],
])("a directory that preserved everything and now preserves %j is planned as %j", async (preserve, verbs) => {
  const desk = new FleetDesk(["n1"], files(1, { preserve: ["owner", "group", "mode"] }));
  await desk.reconcile();
  const stated = Object.entries({ owner: "www-data", mode: "0700" }).filter(([key]) => !preserve.includes(key));
  desk.merge(files(2, { preserve, ...Object.fromEntries(stated) }));
  const { document } = await desk.plan();
  const items = document.units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
  expect(items.map(({ verb }) => verb)).toEqual(verbs);
});
