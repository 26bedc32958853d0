import { afterAll, beforeAll } from "vitest";
import { startAuthority } from "../authority.ts";
import { RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES, catalogueContract, finalCasesContract } from "./catalogue-contract.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("contract", CONTRACT_PACKAGES);
  await startAuthority(host.node, { validates: false });
}, 600_000);
afterAll(() => host?.fleet.stop());

catalogueContract(() => host, "apt", true);
finalCasesContract(() => host);
