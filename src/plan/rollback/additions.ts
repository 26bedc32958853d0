import { assetsOf } from "../../resources/assets.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { isAccessFile } from "../leftovers/access-files.ts";
import { cautionOf, isInertResource } from "../leftovers/cautions.ts";

/** Returns whether going back undoes a resource that a release has added. What is inert stays, and so does what would ask. */
export function isRemovedByRollback(resource: DeclaredResource): boolean {
  const { spec } = resource;
  const removal = resourceType(spec.type).removal(spec);
  if (removal === null || removal === "stays" || isInertResource({ type: spec.type, removal })) return false;
  return isAccessFile(resource) || cautionOf(resource) === undefined;
}

/** Returns whether an id names another thing in the later version, such as another path or line, which is then an addition. */
export function hasMoved(earlier: DeclaredResource, later: DeclaredResource): boolean {
  const before = assetsOf(earlier);
  const after = assetsOf(later);
  const removal = resourceType(later.spec.type).removal(later.spec);
  const isRemovable = removal !== null && removal !== "stays";
  return isRemovable && after.length > 0 && !after.some((asset) => before.includes(asset));
}
