import { afterAll, beforeAll, describe } from "vitest";
import { ParcelFleet } from "../../fleet/parcels/parcel-fleet.ts";
import { FILE_SYSTEMS } from "../../fleet/power/power-cuts.ts";
import { prepareResourceCuts } from "../../fleet/power/resource-cuts.ts";
import { testPowerCuts } from "../../fleet/power/seeded-cuts.ts";
import { contractCases } from "../../fleet/resources/catalogue-contract.ts";
import { RoleFleet } from "../../fleet/role-fleet.ts";
import { startComposeFleet } from "./support/compose-fleet.ts";
import { logIn } from "./support/registry.ts";

describe.each(FILE_SYSTEMS)("a stack on %s", (disk) => {
  let host: RoleFleet;
  let prepared: Awaited<ReturnType<typeof prepareResourceCuts>>;

  beforeAll(async () => {
    const fleet = await startComposeFleet(`compose-power-${disk}`, 1, [], disk);
    host = new RoleFleet(new ParcelFleet(fleet));
    for (const tag of ["1.0", "1.1"]) await fleet.registry.pushApp(tag);
    await logIn(host.node);
    prepared = await prepareResourceCuts(host, contractCases("engine"));
  });
  afterAll(() => host?.fleet.stop());

  testPowerCuts(
    () => prepared.cuts,
    () => prepared.cycle,
  );
});
