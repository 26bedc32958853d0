import type { ResourceTypeName } from "../../model/node/drift-item.ts";

/** For a resource that an outside authority issues to a node whose services already run. The loader asks it for the order. */
export interface IssuedCapability<Spec> {
  /** Returns the generated resource that obtains it, or null. It is part of the role, and of its digests. */
  order(spec: Spec): { readonly type: ResourceTypeName; readonly id: string } | null;
}
