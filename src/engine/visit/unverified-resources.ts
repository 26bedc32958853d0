import { resourceType } from "../../resources/index.ts";
import type { ObservedNode } from "../node/observe-node.ts";

/** Says why the node cannot verify a resource of the selected roles, or returns an empty string if it can verify all. */
export function describeUnverifiedResources({ work, facts }: ObservedNode): string {
  const [first = ""] = work.roles.flatMap(({ resources }) =>
    resources.flatMap((resource) => resourceType(resource.spec.type).unverified?.why(resource, facts) ?? []),
  );
  return first;
}
