import { expect, it } from "vitest";
import { PRODUCTION, STAGING, shop } from "../../../support/github/team/shop.ts";
import { parcelFiles } from "../../../support/units/parcel-files.ts";

const NODES = [STAGING, ...PRODUCTION];

it("a comment rolls a command parcel back on one node, and another on the rest, without a promotion", async () => {
  const team = await shop();
  const { "roster/fleet.yaml": _fleet, ...parcel } = parcelFiles({
    targets: NODES,
    steps: { rollback: "rm /etc/timezone" },
  });
  const number = await team.land(parcel);
  await team.command(number, "/rollcall promote");
  const inPlace = () => NODES.filter((name) => team.nodes.get(name).passing.has("procedure:tz"));
  expect(inPlace()).toEqual(NODES);

  const { exitCode, reply } = await team.command(number, "/rollcall rollback parcel:tz web-02");
  expect([exitCode, inPlace()], reply).toEqual([0, [STAGING, "web-01"]]);
  await team.command(number, "/rollcall rollback");
  expect(inPlace()).toEqual([]);
});
