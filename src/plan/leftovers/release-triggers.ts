import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { DeclaredResource, ResourceFinding } from "../../resources/contract.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { resourceType } from "../../resources/index.ts";

/** Returns a declaration for each systemd unit that the removal of a resource restarts or reloads. */
export function triggeredUnitsOf({ role, spec }: DeclaredResource): readonly DeclaredResource[] {
  return [...(spec.restarts ?? []), ...(spec.reloads ?? [])].flatMap((name) => {
    const unit = resourceType("systemd_unit").schema.safeParse({ type: "systemd_unit", name, state: "started" }).data;
    return unit === undefined ? [] : { role, spec: unit, content: null };
  });
}

export interface ReleaseTrigger {
  readonly resource: DeclaredResource;
  readonly finding: ResourceFinding;
  /** The last of the removed resources that cause it. */
  readonly cause: DeclaredResource;
}

/**
 * Returns the restarts and reloads that these removals owe to services which keep running although no role declares them.
 * A declared service gets its own finding.
 */
export function findReleaseTriggers(
  removed: readonly DeclaredResource[],
  declared: readonly DeclaredResource[],
  facts: NodeFacts,
): readonly ReleaseTrigger[] {
  const managed = new Set([...removed, ...declared].map(({ spec }) => declaredService(spec)?.key));
  const triggers = new Map<string, ReleaseTrigger>();
  for (const cause of removed) {
    for (const resource of triggeredUnitsOf(cause)) {
      const service = declaredService(resource.spec);
      if (service === null || managed.has(service.key) || !service.state(facts)?.isUp) continue;
      const how = removed.some(({ spec }) => spec.restarts?.includes(service.key)) ? "restart" : "reload";
      const params = { [how]: true, because: [cause.spec.id] };
      const finding = { verb: "start", severity: "drift", reasons: [`${how}-due`], params } as const;
      triggers.set(service.key, { resource, finding, cause });
    }
  }
  return [...triggers.values()];
}
