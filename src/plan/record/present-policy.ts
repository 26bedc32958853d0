import type { DesiredState } from "../../desired/desired-state.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import { assignmentsOf } from "../../units/index.ts";

/** Completes a resource of an earlier release with what main says about its data on one of these nodes. */
export function withPresentPolicy<Resource extends DeclaredResource>(
  resource: Resource,
  nodes: readonly string[],
  main: DesiredState,
): Resource {
  const { spec } = resource;
  const { rollback } = resourceType(spec.type);
  if (rollback?.withPresentPolicy === undefined) return resource;

  const present = nodes
    .values()
    .map((name) => nodeIn(main, name))
    .flatMap((node) => (node === undefined ? [] : assignmentsOf(node, main)))
    .flatMap(({ resources }) => resources)
    .find((other) => other.spec.type === spec.type && other.spec.id === spec.id);
  return present === undefined ? resource : { ...resource, spec: rollback.withPresentPolicy(spec, present.spec) };
}

/** Does the same for a whole role, whose code the judge is to compare. */
export function roleWithPresentPolicy<Role extends { readonly resources: readonly DeclaredResource[] }>(
  role: Role,
  node: string,
  main: DesiredState,
): Role {
  const resources = role.resources.map((resource) => withPresentPolicy(resource, [node], main));
  return resources.every(({ spec }, index) => spec === role.resources[index]?.spec) ? role : { ...role, resources };
}
