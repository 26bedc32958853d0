import type { DesiredState } from "../../desired/desired-state.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { listAnonymousVolumes } from "../../observed/stack-readings.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import { assignmentsOf } from "../../units/index.ts";

interface Present {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
}

/** Completes a resource of an earlier release with what main and these nodes say about its data. */
export function withPresentPolicy<Resource extends DeclaredResource>(
  resource: Resource,
  nodes: readonly string[],
  { state: main, observedState }: Present,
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
  if (present === undefined) return resource;

  const found = nodes.flatMap((name) => listAnonymousVolumes(observedState, name));
  return { ...resource, spec: rollback.withPresentPolicy(spec, present.spec, found) };
}

/** Does the same for a whole role, whose code the judge is to compare. */
export function roleWithPresentPolicy<Role extends { readonly resources: readonly DeclaredResource[] }>(
  role: Role,
  node: string,
  present: Present,
): Role {
  const resources = role.resources.map((resource) => withPresentPolicy(resource, [node], present));
  return resources.every(({ spec }, index) => spec === role.resources[index]?.spec) ? role : { ...role, resources };
}
