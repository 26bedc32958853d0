// Other containers call a service by its name, which leads to another address when the service is replaced.

import { isWithin } from "../../../kit/paths.ts";
import { guessServer, type RunningServer, repositoryName, serverNamed } from "../../../model/node/servers.ts";
import type { CallerReload, ServiceReload, Switch } from "../../../model/node/stack-change.ts";
import type { ContainerFact } from "../../../model/node/stack-facts.ts";
import type { NodeResources } from "../../capabilities/managed-service.ts";
import { lastBaseImage } from "../build/dockerfile-images.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import { dependenciesOf, type ServiceClaims, type ServiceModel } from "../project/stack-model.ts";
import { reloadOf } from "./reloads.ts";

interface Neighbor {
  readonly stack: ComposeSpec;
  readonly service: ServiceModel;
}

/** What else the node of a service has. */
export interface Surroundings {
  readonly resources: NodeResources;
  /** The containers of all stacks. */
  readonly containers: readonly ContainerFact[];
  /** Returns whether a service has new files that it has yet to validate and load. */
  readonly isDue?: (neighbor: Neighbor) => boolean;
  /** Returns whether the same visit changes a stack earlier. */
  readonly changesFirst?: (stack: ComposeSpec) => boolean;
}

function claimsOf({ stack, service }: Neighbor): ServiceClaims | undefined {
  return modelOf(stack).claims.find((claims) => claims.service === service.name);
}

/** Returns the services of a stack, and then those of the node's other stacks. */
function servicesOf(first: ComposeSpec, resources: NodeResources): readonly Neighbor[] {
  const others = resources.filter(({ spec }) => spec.type === "compose").map(({ spec }) => spec as ComposeSpec);
  return [first, ...others.filter(({ name }) => name !== first.name)].flatMap((stack) =>
    modelOf(stack).services.map((service) => ({ stack, service })),
  );
}

/** Returns the services that may call this one. Those under `reload_with` may, even if it depends on them. */
function neighborsOf(own: Neighbor, resources: NodeResources): readonly Neighbor[] {
  const networks = claimsOf(own)?.networks.map(({ name }) => name) ?? [];
  const needed = dependenciesOf([own.service.name], modelOf(own.stack).services);
  const mayCall = ({ stack, service }: Neighbor): boolean => {
    if (stack === own.stack && service.name === own.service.name) return false;
    if (reloadOf(stack, service) !== undefined) return true;

    const isDependency = stack === own.stack && needed.has(service.name);
    return !service.isJob && !service.isDatabase && !isDependency;
  };

  return servicesOf(own.stack, resources)
    .filter(mayCall)
    .filter((neighbor) => claimsOf(neighbor)?.networks.some(({ name }) => networks.includes(name)));
}

function containersOf({ stack, service }: Neighbor, { containers }: Surroundings): readonly ContainerFact[] {
  return containers.filter((container) => container.stack === stack.name && container.service === service.name);
}

/**
 * Returns the proxy that a service runs. Its image and its reload stand in if the node cannot say. They also count for a
 * service with `reload_with`, because a needless reload does less harm than a missing one.
 */
function proxyOf(neighbor: Neighbor, around: Surroundings): RunningServer | null {
  const { stack, service } = neighbor;
  const reported = containersOf(neighbor, around).find(({ server }) => server !== undefined)?.server;
  if (reported?.isProxy) return reported;

  const run = reloadOf(stack, service)?.run;
  if (reported !== undefined && run === undefined) return null;

  const image = service.build === null ? service.image : lastBaseImage(service.build);
  return guessServer([repositoryName(image), ...(run ?? [])].join(" "));
}

function isProxy(neighbor: Neighbor, around: Surroundings): boolean {
  const { stack, service } = neighbor;
  if (reloadOf(stack, service) !== undefined || proxyOf(neighbor, around) !== null) return true;
  return service.ports.length > 0 && !stack.start_first?.includes(service.name);
}

function remembersAddresses(neighbor: Neighbor, around: Surroundings): boolean {
  return serverNamed(proxyOf(neighbor, around)?.name)?.remembersAddresses === true;
}

/** Returns how a service learns new addresses. The image of nginx needs no `reload_with` for that, and a plan knows it too. */
function reloadForAddresses(
  neighbor: Neighbor,
  around: Surroundings,
): Pick<ServiceReload, "run" | "validate"> | undefined {
  const { stack, service } = neighbor;
  const image = service.build === null ? service.image : lastBaseImage(service.build);
  const isNginx = /^nginx(-unprivileged)?$/.test(repositoryName(image)) && proxyOf(neighbor, around)?.name === "nginx";
  return (
    reloadOf(stack, service) ??
    (isNginx ? { run: ["sh", "-c", "nginx -s reload"], validate: ["sh", "-c", "nginx -t"] } : undefined)
  );
}

/** Returns whether a stack that does not run yet publishes a proxy that may look up services of other stacks at its start. */
export function needsOtherStacksToStart(stack: ComposeSpec, resources: NodeResources): boolean {
  return modelOf(stack)
    .services.map((service) => ({ stack, service }))
    .filter((proxy) => proxy.service.ports.length > 0 && remembersAddresses(proxy, { resources, containers: [] }))
    .some((proxy) => neighborsOf(proxy, resources).some((neighbor) => neighbor.stack !== stack));
}

/** Returns the neighbors of a service that can be reloaded, and either are due or are not. */
function reloadsOf(own: Neighbor, around: Surroundings, areDue = false): readonly CallerReload[] {
  const { resources, isDue, changesFirst } = around;
  return neighborsOf(own, resources).flatMap((neighbor) => {
    const { run, validate } = reloadForAddresses(neighbor, around) ?? {};
    if (run === undefined || (isDue?.(neighbor) ?? false) !== areDue) return [];

    const isMounted = (path: string): boolean => neighbor.service.mounts.some(({ source }) => isWithin(path, source));
    return {
      stack: neighbor.stack.name,
      isOwnStack: neighbor.stack === own.stack,
      ...(changesFirst?.(neighbor.stack) && { changesFirst: true }),
      remembersAddresses: remembersAddresses(neighbor, around),
      service: neighbor.service.name,
      run,
      ...(validate && { validate }),
      files: modelOf(neighbor.stack).shipped.filter(isMounted),
    };
  });
}

/**
 * Returns the reloads that must follow each start of a service, because its address may change. Those that are `due` have
 * their own turn later, which a failure can prevent.
 */
export function neededReloads(
  stack: ComposeSpec,
  service: ServiceModel,
  around: Surroundings,
): { readonly now: readonly CallerReload[]; readonly due: readonly CallerReload[] } {
  if (service.isJob) return { now: [], due: [] };

  const listReloads = (areDue: boolean): readonly CallerReload[] =>
    reloadsOf({ stack, service }, around, areDue).filter((reload) => reload.remembersAddresses);
  return { now: listReloads(false), due: listReloads(true) };
}

/** Returns what the node needs to switch a service. */
export function switchOf(stack: ComposeSpec, service: ServiceModel, around: Surroundings): Switch {
  const { ports } = service;
  const own = { stack, service };
  const isReachedOnlyByPorts =
    ports.length > 0 && !neighborsOf(own, around.resources).some((neighbor) => isProxy(neighbor, around));
  if (isReachedOnlyByPorts) return { ports, callers: null };

  const claims = claimsOf(own);
  const networks = claims?.networks.map(({ key }) => key) ?? [];
  return { ports, callers: { networks, aliases: claims?.containerNames ?? [], reloads: reloadsOf(own, around) } };
}

/** Returns why requests through a proxy container may be lost in a switch, or undefined if they are protected. */
export function whyCallersAreExposed(
  stack: ComposeSpec,
  service: ServiceModel,
  around: Surroundings,
): string | undefined {
  const neighbors = neighborsOf({ stack, service }, around.resources);
  if (service.ports.length === 0 && neighbors.length === 0) return "no stack of the node declares its proxy";

  const reloadsTooLate = (neighbor: Neighbor) => remembersAddresses(neighbor, around) && around.isDue?.(neighbor);
  const stale = neighbors.find((neighbor) => isStaleProxy(neighbor, around) || reloadsTooLate(neighbor));
  if (stale !== undefined) return describeStaleProxy(stale);

  const unknown = neighbors.find((neighbor) => isUnreported(neighbor, around));
  return unknown && `the node has not reported what ${nameOf(unknown)} runs`;
}

/** A service under `reload_with` is reloaded whatever it runs. */
function isUnreported(neighbor: Neighbor, around: Surroundings): boolean {
  if (!around.containers.some(({ stack }) => stack === neighbor.stack.name)) return true;
  const isUnknown = containersOf(neighbor, around).some(
    ({ status, server }) => status === "running" && server === undefined,
  );
  return isUnknown && reloadOf(neighbor.stack, neighbor.service) === undefined;
}

/** Returns why the replacement of a service may cut it off from a proxy for good, or undefined. */
export function whyProxyMayLose(
  stack: ComposeSpec,
  service: ServiceModel,
  around: Surroundings,
  starting: readonly string[],
): string | undefined {
  // Most databases are not behind a proxy, so only the audit warns of that.
  if (service.isDatabase) return undefined;

  const startsToo = (neighbor: Neighbor): boolean =>
    neighbor.stack === stack && starting.includes(neighbor.service.name);
  const stale = staleProxiesOf({ stack, service }, around).find((neighbor) => !startsToo(neighbor));
  return stale && describeStaleProxy(stale);
}

/** Describes the first service of a stack in which the node has found a proxy that a release may cut off, or returns null. */
export function describeReportedProxy(stack: ComposeSpec, around: Surroundings): string | null {
  const serverIn = (service: string): RunningServer | null | undefined =>
    around.containers.find(
      (container) => container.stack === stack.name && container.service === service && container.server,
    )?.server;
  if (!modelOf(stack).services.some(({ name }) => serverIn(name))) return null;

  // A proxy rarely calls a database, so any other service makes a better example.
  const rank = ({ service }: Neighbor): number => Number(service.isDatabase);
  for (const called of servicesOf(stack, around.resources).toSorted((a, b) => rank(a) - rank(b))) {
    const proxy = staleProxiesOf(called, around).find(
      (neighbor) => neighbor.stack.name === stack.name && serverIn(neighbor.service.name),
    );
    if (proxy === undefined) continue;

    const { name } = proxy.service;
    return `${name} runs ${serverIn(name)?.name}; if it calls ${nameOf(called)}, give it reload_with, or a release can cut it off`;
  }
  return null;
}

function staleProxiesOf(own: Neighbor, around: Surroundings): readonly Neighbor[] {
  if (own.service.isJob) return [];
  return neighborsOf(own, around.resources).filter((neighbor) => isStaleProxy(neighbor, around));
}

function isStaleProxy(neighbor: Neighbor, around: Surroundings): boolean {
  return remembersAddresses(neighbor, around) && reloadForAddresses(neighbor, around) === undefined;
}

function describeStaleProxy(neighbor: Neighbor): string {
  const problem = `${nameOf(neighbor)} may remember its address`;
  return reloadOf(neighbor.stack, neighbor.service) === undefined
    ? `${problem} until you reload it, and has no reload_with`
    : `${problem}, and loads its new files only afterwards`;
}

function nameOf({ stack, service }: Neighbor): string {
  return `${stack.name}/${service.name}`;
}
