// A type asks about the other resources of its role, whatever their types are, and so cannot import the list of which it
// is a member. `index.ts` therefore fills this table. Code outside this directory imports `resourceType` from there.

import type { ResourceTypeName } from "../model/node/drift-item.ts";
import type { ResourceType } from "./resource-type.ts";

export const KNOWN_TYPES = new Map<ResourceTypeName, ResourceType>();

/** Returns the resource type with this name. Throws for an unknown name, which validation rules out. */
export function resourceType(name: ResourceTypeName): ResourceType {
  const type = KNOWN_TYPES.get(name);
  if (type === undefined) throw new Error(`resource type ${name} is not in the catalogue`);
  return type;
}
