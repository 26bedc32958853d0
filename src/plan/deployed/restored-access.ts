import type { DesiredState } from "../../desired/desired-state.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import { trustCodeOf } from "../../resources/paths/trust-paths.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";
import { concernsAccess, indexResources, restoresAccess } from "./revoked-resources.ts";

/** Returns the ids of the resources by which the state `reverted` grants access that `current` does not, or stops revoking it. */
export function findRestoredAccess(current: DesiredState, reverted: DesiredState): readonly string[] {
  const seen = new Set<string>();
  const ids = reverted.nodes.flatMap((node) => {
    const before = nodeIn(current, node.name);
    if (before === undefined) return [];

    const now = assignmentsOf(before, current);
    const then = assignmentsOf(node, reverted);
    const key = [...now, ...then].map(({ digest }) => digest).join();
    if (seen.has(key)) return [];
    seen.add(key);

    const index = indexResources(resourcesOf(now));
    const kept = new Set(resourcesOf(then).map(({ spec }) => spec.id));
    const granted = resourcesOf(then).filter((resource) => restoresAccess(resource, index));
    const dropped = resourcesOf(now).filter((resource) => isRevocation(resource) && !kept.has(resource.spec.id));
    return [...granted, ...dropped].map(({ spec }) => spec.id);
  });
  return [...new Set(ids)];
}

function resourcesOf(assignments: readonly Assignment[]): readonly DeclaredResource[] {
  return assignments.filter(({ registeredAt }) => registeredAt === null).flatMap(({ resources }) => resources);
}

export function isRevocation(resource: DeclaredResource): boolean {
  const { spec } = resource;
  if (resourceType(spec.type).removal(spec) !== null || isDeclaredPresent(resource)) return false;
  return concernsAccess(resource) || trustCodeOf(declaredPath(resource) ?? "") !== null;
}
