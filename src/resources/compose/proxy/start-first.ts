import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { CallerReload, SwitchCheck } from "../../../model/node/stack-change.ts";
import type { PublishedPort } from "../../../model/node/stack-facts.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import { dependenciesOf, type ServiceModel } from "../project/stack-model.ts";
import type { StackOnNode } from "../release/stack-state.ts";
import { neededReloads, type Surroundings, switchOf, whyCallersAreExposed, whyProxyMayLose } from "./callers.ts";
import { displacedService } from "./switch-neighbors.ts";

const MAY_REPLACE: ReadonlySet<PlannedContainer["action"]> = new Set(["create", "recreate", "restart", "adopt"]);

export function startsFirst({ start_first }: ComposeSpec, { name }: ServiceModel): boolean {
  return start_first?.includes(name) === true;
}

/**
 * Says of each service under `start_first` that is replaced or restarted whether that happens without interruption, and
 * of the others which proxies are reloaded after them.
 */
export function withStartFirst(
  spec: ComposeSpec,
  { record, containers, leftovers = [] }: StackOnNode,
  planned: readonly PlannedContainer[],
  around: Surroundings,
): readonly PlannedContainer[] {
  const { services } = modelOf(spec);
  const isStopping = ({ action }: PlannedContainer): boolean => action === "recreate" || action === "restart";
  const stopping = services.filter(
    (service) => !service.isJob && planned.some((change) => change.service === service.name && isStopping(change)),
  );
  const starting = planned
    .filter((container) => isStopping(container) || container.action === "create")
    .map((container) => container.service);

  const marked = planned.map((change): PlannedContainer => {
    const service = services.find(({ name }) => name === change.service);
    if (service === undefined) return change;
    if (!startsFirst(spec, service)) return withProxyWarning(change, whyProxyMayLose(spec, service, around, starting));
    if (!MAY_REPLACE.has(change.action)) return change;

    const holder = findPortHolder(service, containers);
    if (holder !== undefined) return { ...change, interruption: `it takes the port of ${holder.service}` };

    const own = containers.filter((container) => container.service === service.name);
    const isServing = own.some(({ status }) => status === "running") || leftovers.includes(service.name);
    if (!isServing) return change;
    if (own.some(({ ports }) => portsOnNode(ports) !== portsOnNode(service.ports)))
      return { ...change, interruption: "its published ports change" };

    // Traefik drops a route that two containers define differently.
    const formerRouting = record?.services.get(service.name)?.routing ?? service.routing;
    if (formerRouting !== service.routing) return { ...change, interruption: "its Traefik labels change" };

    const needed = dependenciesOf([service.name], services);
    const cause = stopping.find(({ name, holdsData }) => name !== service.name && (holdsData || needed.has(name)));
    const interruption = cause === undefined ? whyCallersAreExposed(spec, service, around) : `${cause.name} stops too`;
    const { callers } = switchOf(spec, service, around);
    return { ...change, start_first: true, ...(callers && { callers }), ...(interruption && { interruption }) };
  });

  const displaced = displacedService({ planned: marked, services, containers });
  return marked
    .map((change) => (record === null ? withTakeoverWarning(spec, change, around, stopping) : change))
    .map((change) => withDisplacementWarning(change, displaced))
    .map((change) => withReloads(spec, change, around));
}

type Container = StackOnNode["containers"][number];

/** Returns a running container of another service that has one of this service's ports. */
function findPortHolder({ name, ports }: ServiceModel, containers: readonly Container[]): Container | undefined {
  const isNeeded = ({ protocol, published }: PublishedPort): boolean =>
    protocol === "tcp" && ports.some((port) => port.published === published);

  const others = containers.filter(({ service, status }) => service !== name && status === "running");
  return others.find((container) => container.ports.some(isNeeded));
}

/** A reason that the change already has takes precedence. */
function withDisplacementWarning(change: PlannedContainer, displaced: string | undefined): PlannedContainer {
  if (!change.start_first || displaced === undefined) return change;
  return { interruption: `${displaced} stops too`, ...change };
}

function withProxyWarning(change: PlannedContainer, interruption: string | undefined): PlannedContainer {
  return change.action === "recreate" && interruption !== undefined ? { ...change, interruption } : change;
}

/** A plan that has never seen the node takes a running project for a new one, so a creation may be a takeover too. */
function withTakeoverWarning(
  spec: ComposeSpec,
  change: PlannedContainer,
  around: Surroundings,
  stopping: readonly ServiceModel[],
): PlannedContainer {
  const service = modelOf(spec).services.find(({ name }) => name === change.service);
  const mayBeTakenOver = change.action === "adopt" || change.action === "create";
  if (service === undefined || !mayBeTakenOver || change.interruption !== undefined) return change;

  const starting = stopping.map(({ name }) => name);
  const if_replaced = whyProxyMayLose(spec, service, around, starting);
  return if_replaced === undefined ? change : { ...change, if_replaced };
}

/** Adds the proxies that must be reloaded after a service has started. A takeover starts one that differs from its files. */
export function withReloads(spec: ComposeSpec, change: PlannedContainer, around: Surroundings): PlannedContainer {
  const service = modelOf(spec).services.find(({ name }) => name === change.service);
  if (service === undefined || change.action === "reload") return change;

  const { now, due } = neededReloads(spec, service, around);
  return {
    ...change,
    // A switch runs its own.
    ...(now.length > 0 && !change.start_first && { reloads: now }),
    ...(due.length > 0 && { reloads_in_rollback: due }),
  };
}

function portsOnNode(ports: readonly PublishedPort[]): string {
  return [...new Set(ports.map(({ address, published, protocol }) => `${address}:${published}/${protocol}`))]
    .sort()
    .join();
}

/**
 * Gives each service that starts first a group of its own, after what it depends on. The others come last, so that a
 * release that never becomes healthy has not touched them.
 */
export function splitAtSwitches<Change extends { readonly change: PlannedContainer }>(
  group: readonly Change[],
  services: readonly ServiceModel[],
): readonly (readonly Change[])[] {
  const neededBy = ({ change }: Change): ReadonlySet<string> => dependenciesOf([change.service], services);
  const [first] = group
    .filter(({ change }) => change.start_first)
    .toSorted((a, b) => neededBy(a).size - neededBy(b).size);
  if (first === undefined) return [group];

  const holdsData = (name: string): boolean => services.some((service) => service.name === name && service.holdsData);
  const isEarlier = ({ change }: Change): boolean =>
    !change.start_first && (neededBy(first).has(change.service) || holdsData(change.service));

  const others = group.filter((change) => change !== first);
  const earlier = others.filter(isEarlier);
  const later = others.filter((change) => !isEarlier(change));
  return [earlier, [first], ...splitAtSwitches(later, services)];
}

/** Returns what the node has to test before these services start first, or are installed with that key. */
export function switchCheck(
  spec: ComposeSpec,
  services: readonly ServiceModel[],
  switched: readonly ServiceModel[],
  reloads: readonly CallerReload[],
): SwitchCheck {
  return {
    stack: spec.name,
    reloads: reloads.filter(({ remembersAddresses, changesFirst }) => remembersAddresses && !changesFirst),
    services: services.map((service) => ({
      name: service.name,
      image: service.image,
      targets: service.targets,
      hasPorts: service.ports.length > 0,
      switched: switched.includes(service) ? service.ports : undefined,
    })),
  };
}
