import { afterAll, beforeAll } from "vitest";
import { ParcelFleet } from "../../fleet/parcels/parcel-fleet.ts";
import { catalogueContract } from "../../fleet/resources/catalogue-contract.ts";
import { RoleFleet } from "../../fleet/role-fleet.ts";
import { startComposeFleet } from "./support/compose-fleet.ts";
import { logIn } from "./support/registry.ts";

let host: RoleFleet;

beforeAll(async () => {
  const fleet = await startComposeFleet("compose-contract", 1);
  host = new RoleFleet(new ParcelFleet(fleet));
  for (const tag of ["1.0", "1.1"]) await fleet.registry.pushApp(tag);
  await logIn(host.node);
});
afterAll(() => host?.fleet.stop());

catalogueContract(() => host, "engine");
