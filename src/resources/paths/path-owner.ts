import { account } from "../../model/scalar.ts";
import { presence } from "../common-keys.ts";
import type { ResourceRecord, ResourceType } from "../contract.ts";
import { type OwnedPath, standsAt } from "./path-comparison.ts";

/** The record of a type that owns one path. */
export interface PathRecord extends ResourceRecord, OwnedPath {
  readonly state: "present" | "absent";
}

/** Keys that each of them has last. */
export const ownerKeys = {
  owner: account.default("root").describe("A user of the node, by name or number."),
  group: account.default("root").describe("A group of the node, by name or number."),
  state: presence,
};

/** What each of them claims, finds and leaves. */
export const pathOwner: Pick<ResourceType<PathRecord>, "claims" | "stands" | "removal"> = {
  claims: ({ path }) => [`path:${path}`],
  stands: ({ record }, facts) => standsAt(record.path, facts),
  removal: ({ path, state }) => (state === "absent" ? null : { path, state: "absent" }),
};
