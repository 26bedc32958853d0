import { afterAll, beforeAll } from "vitest";
import { RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES, catalogueContract, finalCasesContract } from "./catalogue-contract.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("contract", CONTRACT_PACKAGES);
}, 600_000);
afterAll(() => host?.fleet.stop());

catalogueContract(() => host);
finalCasesContract(() => host);
