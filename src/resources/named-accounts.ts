import type { ResourceSpec } from "./contract.ts";
import { resourceType } from "./known-types.ts";

/** Returns the owner of a resource's path, the account that runs it, and the group of either. */
export function namedAccounts(spec: ResourceSpec): Readonly<Record<"owner" | "user" | "group", string | undefined>> {
  const { file, accounts } = resourceType(spec.type);
  const attributes = file?.attributes?.(spec);
  return {
    owner: attributes?.owner,
    user: accounts?.user?.(spec),
    group: attributes?.group ?? accounts?.group?.(spec),
  };
}
