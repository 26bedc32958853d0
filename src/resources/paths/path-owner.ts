import { account } from "../../model/scalar.ts";
import { presence } from "../common-keys.ts";
import type { ResourceSpec, ResourceType } from "../contract.ts";
import { type OwnedPath, standsAt } from "./path-comparison.ts";

/** The record of a type that owns one path. */
export type PathSpec = PathDeclaration & OwnedPath;

export interface PathDeclaration extends ResourceSpec {
  readonly path: string;
  readonly state: "present" | "absent";
}

/** Keys that each of them has last. */
export const ownerKeys = {
  owner: account.default("root").describe("A user of the node, by name or number."),
  group: account.default("root").describe("A group of the node, by name or number."),
  state: presence,
};

/** The same for a type that fills in the defaults itself, because some of its records manage only what they state. */
export const statedOwnerKeys = {
  owner: account.optional().meta({ default: "root" }).describe("A user of the node, by name or number."),
  group: account.optional().meta({ default: "root" }).describe("A group of the node, by name or number."),
  state: presence,
};

/** What each of them claims, finds and leaves. */
export const pathOwner: Pick<ResourceType<PathDeclaration>, "claims" | "stands" | "removal"> = {
  claims: ({ path }) => [`path:${path}`],
  stands: ({ spec }, facts) => standsAt(spec.path, facts),
  removal: ({ path, state }) => (state === "absent" ? null : { path, state: "absent" }),
};
