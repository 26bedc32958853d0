import { unitKey } from "../model/node/node-query.ts";
import type { Service } from "./capabilities/managed-service.ts";
import { declaredContainers } from "./compose/container-settings.ts";
import type { DeclaredResource, ResourceSpec } from "./contract.ts";
import { resourceType } from "./index.ts";

export interface DeclaredService extends Service {
  /** The id of the resource that declares it. */
  readonly id: string;
  /** Its name as one string, which is unique on a node. */
  readonly key: string;
}

interface Declarations {
  readonly resources: readonly DeclaredResource[];
}

/** Returns the service that a resource declares, or null. */
export function declaredService(spec: ResourceSpec): DeclaredService | null {
  const service = resourceType(spec.type).service?.of(spec);
  return service === undefined ? null : { ...service, id: spec.id, key: unitKey(service.name) };
}

/** Returns every name under which `restarts` reaches a resource's service. */
export function serviceNames(spec: ResourceSpec): readonly string[] {
  const service = declaredService(spec);
  return service === null ? [] : [service.name.name, ...(service.parts ?? [])];
}

/** Returns the paths on the node that a resource's containers mount. */
export function mountedPaths(spec: ResourceSpec): readonly string[] {
  const mounts = declaredContainers(spec).flatMap((container) => container.mounts);
  return mounts.flatMap(({ source }) => (source.startsWith("/") ? source : []));
}

export function isServiceType(type: ResourceSpec["type"]): boolean {
  return resourceType(type).service !== undefined;
}

/** Returns all services of a role, in declared order. */
export function declaredServices({ resources }: Declarations): readonly DeclaredService[] {
  return resources.flatMap(({ spec }) => declaredService(spec) ?? []);
}

/** Returns the services that a role keeps running. */
export function startedServices(role: Declarations): readonly DeclaredService[] {
  return declaredServices(role).filter(({ isStarted }) => isStarted);
}

/** Returns the services that a restart of the role restarts. */
export function restartedServices(role: Declarations): readonly DeclaredService[] {
  return startedServices(role).filter(({ runsCode }) => runsCode);
}
