import { compareNode, type DriftEntry, type NodeComparison, type PendingChanges } from "../../plan/drift/drift.ts";
import { claimsOf } from "../../resources/claims.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { NodeWork } from "./node-work.ts";

/**
 * Returns running services of the node's other roles that need a restart because of the selected roles' changes,
 * including changes from an interrupted run. The other role shows no drift, so its own rollout would never restart
 * them.
 * `changes` are the selected roles' changes. `watched` has the keys of services already restarted this way, which must
 * be running afterwards.
 */
export function dependentRestarts(
  work: NodeWork,
  compared: NodeComparison,
  changes: PendingChanges,
  released: readonly DriftEntry[],
  watched: ReadonlySet<string>,
): readonly DriftEntry[] {
  const concerned = work.dependentRoles.filter((role) =>
    role.resources.some((resource) => isUp(resource, compared) || watched.has(keyOf({ role, resource }))),
  );
  if (concerned.length === 0) return [];
  const ours = causesIn(work, released);
  // Several roles may declare the same service, but it restarts only once.
  const restarted = new Set(changes.changing);
  const isFirst = ({ resource }: DriftEntry): boolean =>
    claimsOf(resource).every((claim) => !restarted.has(claim) && restarted.add(claim));
  return concerned.flatMap((role) =>
    compareNode([role], compared, changes)
      .entries.filter(
        (entry) => isService(entry) && (isRunningAndDue(entry, ours) || (isDown(entry) && watched.has(keyOf(entry)))),
      )
      .filter(isFirst),
  );
}

function isUp(resource: DeclaredResource, { facts }: NodeComparison): boolean {
  return isService({ resource }) && resourceType(resource.spec.type).observe(resource, facts)?.active === true;
}

/** Returns the keys of the services in other roles that applying these entries restarts. */
export function servicesRestartedInOtherRoles(work: NodeWork, entries: readonly DriftEntry[]): ReadonlySet<string> {
  return new Set(entries.filter(({ role }) => work.dependentRoles.some((one) => one === role)).map(keyOf));
}

/**
 * Returns the names under which these resources can trigger a restart: the id within a role, and the path across roles.
 */
function causesIn({ roles }: NodeWork, released: readonly DriftEntry[]): ReadonlySet<string> {
  const resources = [...roles.flatMap((role) => role.resources), ...released.map(({ resource }) => resource)];
  return new Set(
    resources.flatMap((resource) => {
      const path = declaredPath(resource);
      return path === null ? [resource.spec.id] : [resource.spec.id, `file:${path}`];
    }),
  );
}

function isService({ resource }: Pick<DriftEntry, "resource">): boolean {
  return resourceType(resource.spec.type).unit !== undefined;
}

/** A stopped service needs no restart, because the rollout of its own role starts it. */
function isRunningAndDue(entry: DriftEntry, causes: ReadonlySet<string>): boolean {
  const { finding } = entry;
  const { because } = finding.params;
  return (
    !isDown(entry) &&
    finding.verb !== "noop" &&
    Array.isArray(because) &&
    because.some((cause) => typeof cause === "string" && causes.has(cause))
  );
}

function isDown({ item }: DriftEntry): boolean {
  return item.observed?.active !== true;
}

function keyOf({ role, resource }: Pick<DriftEntry, "role" | "resource">): string {
  return `${role.name} ${resource.spec.id}`;
}
