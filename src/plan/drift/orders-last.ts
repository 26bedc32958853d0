import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";

/** Moves orders behind the resources of all roles, because the service that answers the authority may be in any of them. */
export function withOrdersLast<Item>(
  items: readonly Item[],
  resourceOf: (item: Item) => DeclaredResource,
): readonly Item[] {
  const isOrder = (item: Item): boolean => resourceType(resourceOf(item).spec.type).order !== undefined;
  const orders = items.filter(isOrder);
  return orders.length === 0 ? items : [...items.filter((item) => !isOrder(item)), ...orders];
}
