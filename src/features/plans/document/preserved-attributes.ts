import type { DeclaredResource } from "../../../resources/contract.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { unmanagedAttributes } from "../../../resources/paths/part-attributes.ts";
import { forgetAttributes } from "../../../simulation/assumptions.ts";
import type { MemoryNode } from "../../../simulation/memory-node.ts";

type Units = readonly { readonly resources: readonly DeclaredResource[] }[];

/**
 * A preserved attribute may have any value on the real node. If the change starts to manage it, the simulated node must
 * not keep the value from its creation, or the plan would omit the change.
 */
export function forgetPreservedAttributes(node: MemoryNode, before: Units, after: Units): void {
  const preserving = before.flatMap(({ resources }) =>
    resources.filter(({ spec }) => unmanagedAttributes(spec).length > 0),
  );
  if (preserving.length === 0) return;

  const wanted = Map.groupBy(
    after.flatMap(({ resources }) => resources),
    declaredPath,
  );
  for (const resource of preserving) {
    const path = declaredPath(resource) ?? "";
    // An archive or a checkout may share the path of its directory.
    const specs = wanted.get(path)?.map(({ spec }) => spec) ?? [];
    const spec = specs.find(({ type }) => type === resource.spec.type) ?? specs.at(-1);
    if (spec === undefined) continue;
    const managed = unmanagedAttributes(resource.spec).filter((key) => !unmanagedAttributes(spec).includes(key));
    forgetAttributes(node, path, managed);
  }
}
