import { account } from "../../model/scalar.ts";
import { presenceSchema } from "../common-keys.ts";
import type { ResourceSpec } from "../contract.ts";
import type { ResourceType } from "../resource-type.ts";
import { type OwnedPath, pathExistsOnNode } from "./path-comparison.ts";

/** The declaration of a resource that owns one path, with its attributes. */
export type PathSpec = PathDeclaration & OwnedPath;

export interface PathDeclaration extends ResourceSpec {
  readonly path: string;
  readonly state: "present" | "absent";
}

/** The `owner`, `group` and `state` keys that end the schema of a resource type that owns a path. */
export const ownerKeys = {
  owner: account
    .default("root")
    .describe("A user of the node, by name or number. Without it, an existing path keeps its owner."),
  group: account
    .default("root")
    .describe("A group of the node, by name or number. Without it, an existing path keeps its group."),
  state: presenceSchema,
};

/** Like `ownerKeys`, but without defaults, for types that may manage only the attributes that are declared. */
export const optionalOwnerKeys = {
  owner: account
    .optional()
    .meta({ default: "root" })
    .describe("A user of the node, by name or number. Without it, an existing path keeps its owner."),
  group: account
    .optional()
    .meta({ default: "root" })
    .describe("A group of the node, by name or number. Without it, an existing path keeps its group."),
  state: presenceSchema,
};

/** The `assets`, `stands` and `removal` hooks shared by resource types that own one path. */
export const pathOwnerHooks: Pick<ResourceType<PathDeclaration>, "assets" | "stands" | "removal"> = {
  assets: ({ path }) => [`path:${path}`],
  stands: ({ spec }, facts) => pathExistsOnNode(spec.path, facts),
  removal: ({ path, state }) => (state === "absent" ? null : { path, state: "absent" }),
};
