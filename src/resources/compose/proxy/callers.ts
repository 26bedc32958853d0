// Other containers call a service by its name, which leads to another address when the service is replaced.

import { isWithin } from "../../../kit/paths.ts";
import type { CallerReload, Switch } from "../../../model/node/stack-change.ts";
import type { NodeResources } from "../../service-contract.ts";
import { lastBaseImage } from "../build/dockerfile-images.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import { dependenciesOf, type ServiceClaims, type ServiceModel } from "../project/stack-model.ts";
import { reloadOf } from "./reloads.ts";

/** These look a name up only when they load their configuration, or get addresses in a way that was not tried. */
const REMEMBERS_ADDRESSES = /nginx|openresty|swag|haproxy|httpd|apache|varnish|caddy-docker-proxy/i;

interface Neighbor {
  readonly stack: ComposeSpec;
  readonly service: ServiceModel;
}

/** What else the node of a service has. */
export interface Surroundings {
  readonly resources: NodeResources;
  /** Returns whether a service has new files that it has yet to validate and load. */
  readonly isDue?: (neighbor: Neighbor) => boolean;
  /** Returns whether the same visit changes a stack earlier. */
  readonly changesFirst?: (stack: ComposeSpec) => boolean;
}

function claimsOf({ stack, service }: Neighbor): ServiceClaims | undefined {
  return modelOf(stack).claims.find((one) => one.service === service.name);
}

/** Returns the services of the node that share a network with this one, apart from databases and its dependencies. */
function neighborsOf(own: Neighbor, resources: NodeResources): readonly Neighbor[] {
  const networks = claimsOf(own)?.networks.map(({ name }) => name) ?? [];
  const needed = dependenciesOf([own.service.name], modelOf(own.stack).services);
  const others = resources.flatMap(({ spec }) => (spec.type === "compose" ? (spec as ComposeSpec) : []));
  return [own.stack, ...others.filter(({ name }) => name !== own.stack.name)]
    .flatMap((stack) => modelOf(stack).services.map((service) => ({ stack, service })))
    .filter(
      ({ stack, service }) =>
        !service.isJob && !service.isDatabase && !(stack === own.stack && needed.has(service.name)),
    )
    .filter((one) => claimsOf(one)?.networks.some(({ name }) => networks.includes(name)));
}

function isProxy({ stack, service }: Neighbor): boolean {
  return (
    (service.ports.length > 0 && !stack.start_first?.includes(service.name)) || reloadOf(stack, service) !== undefined
  );
}

function remembersAddresses({ stack, service }: Neighbor): boolean {
  const base = service.build === null ? service.image : lastBaseImage(service.build);
  return REMEMBERS_ADDRESSES.test([base, ...(reloadOf(stack, service)?.run ?? [])].join(" "));
}

/** Returns the neighbors of a service that can be reloaded, and either are due or are not. */
function reloadsOf(own: Neighbor, around: Surroundings, areDue = false): readonly CallerReload[] {
  const { resources, isDue, changesFirst } = around;
  return neighborsOf(own, resources).flatMap((one) => {
    const run = reloadOf(one.stack, one.service)?.run;
    if (run === undefined || (isDue?.(one) ?? false) !== areDue) return [];
    const isMounted = (path: string): boolean => one.service.mounts.some(({ source }) => isWithin(path, source));
    return {
      stack: one.stack.name,
      isOwnStack: one.stack === own.stack,
      ...(changesFirst?.(one.stack) && { changesFirst: true }),
      remembersAddresses: remembersAddresses(one),
      service: one.service.name,
      run,
      files: modelOf(one.stack).shipped.filter(isMounted),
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
  const those = (areDue: boolean): readonly CallerReload[] =>
    service.isJob || service.isDatabase
      ? []
      : reloadsOf({ stack, service }, around, areDue).filter((one) => one.remembersAddresses);
  return { now: those(false), due: those(true) };
}

/** Returns what the node needs to switch a service. */
export function switchOf(stack: ComposeSpec, service: ServiceModel, around: Surroundings): Switch {
  const { ports } = service;
  const own = { stack, service };
  if (ports.length > 0 && !neighborsOf(own, around.resources).some(isProxy)) return { ports, callers: null };
  const claims = claimsOf(own);
  const networks = claims?.networks.map(({ key }) => key) ?? [];
  return { ports, callers: { networks, aliases: claims?.containerNames ?? [], reloads: reloadsOf(own, around) } };
}

/** Returns why requests through a proxy container may be lost in a switch, or undefined if they are protected. */
export function whyCallersAreExposed(
  stack: ComposeSpec,
  service: ServiceModel,
  { resources, isDue }: Surroundings,
): string | undefined {
  const neighbors = neighborsOf({ stack, service }, resources);
  if (service.ports.length === 0 && neighbors.length === 0) return "no stack of the node declares its proxy";
  const stale = neighbors.find((one) => isStaleProxy(one) || (isProxy(one) && remembersAddresses(one) && isDue?.(one)));
  return stale && describeStaleProxy(stale);
}

/** Returns why the replacement of a service may cut it off from a proxy for good, or undefined. */
export function whyProxyMayLose(
  stack: ComposeSpec,
  service: ServiceModel,
  { resources }: Surroundings,
  starting: readonly string[],
): string | undefined {
  if (service.isJob || service.isDatabase) return undefined;
  const startsToo = (one: Neighbor): boolean => one.stack === stack && starting.includes(one.service.name);
  const stale = neighborsOf({ stack, service }, resources).find((one) => isStaleProxy(one) && !startsToo(one));
  return stale && describeStaleProxy(stale);
}

function isStaleProxy(one: Neighbor): boolean {
  return isProxy(one) && remembersAddresses(one) && reloadOf(one.stack, one.service) === undefined;
}

function describeStaleProxy(one: Neighbor): string {
  const problem = `${one.stack.name}/${one.service.name} may remember its address`;
  return isStaleProxy(one)
    ? `${problem} until you reload it, and has no reload_with`
    : `${problem}, and loads its new files only afterwards`;
}
