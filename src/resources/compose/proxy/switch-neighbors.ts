// The old container of a service that starts first may need a removed service, and the new one an added service.
// Both keep running across the switch where that is safe.

import { isWithin } from "../../../kit/paths.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { ContainerFact } from "../../../model/node/stack-facts.ts";
import { dependenciesOf, type ServiceModel } from "../project/stack-model.ts";
import { isStopped } from "../release/stack-state.ts";

interface Change {
  readonly planned: readonly PlannedContainer[];
  readonly services: readonly ServiceModel[];
  readonly containers: readonly ContainerFact[];
}

/** Returns a removed service that has to stop before the switches, because one that starts by then may replace it. */
export function displacedService(change: Change): string | undefined {
  const { planned, services, containers } = change;
  const changing = services.filter(({ name }) => planned.some(({ service }) => service === name));
  const roots = changing.filter(({ isJob, holdsData }) => isJob || holdsData).map(({ name }) => name);
  const early = dependenciesOf([...switchedNames(change), ...roots], services);
  const replaces = (service: ServiceModel, removed: ContainerFact): boolean =>
    takesData(service, removed, containers) || !(service.isJob || switchedNames(change).includes(service.name));
  return runningRemoved(change).find((removed) =>
    changing.some((service) => early.has(service.name) && replaces(service, removed)),
  )?.service;
}

/** Returns the new dependencies that a rollback keeps until the switches are done. */
export function lingeringServices(change: Change): readonly string[] {
  const { planned, services, containers } = change;
  if (runningRemoved(change).length > 0) return [];
  const needed = dependenciesOf(switchedNames(change), services);
  return services
    .filter(({ name }) => needed.has(name) && !containers.some(({ service }) => service === name))
    .filter(({ name }) => planned.some(({ service, reason }) => service === name && reason === "new-service"))
    .filter((added) => !containers.some((container) => takesData(added, container, containers)))
    .map(({ name }) => name);
}

function switchedNames({ planned }: Change): readonly string[] {
  return planned.filter(({ start_first }) => start_first).map(({ service }) => service);
}

function runningRemoved({ planned, containers }: Change): readonly ContainerFact[] {
  const removed = planned.filter(({ action }) => action === "remove").map(({ service }) => service);
  return containers.filter((container) => removed.includes(container.service) && !isStopped(container));
}

/** Returns whether a service newly mounts something that the container writes to. */
function takesData({ name, mounts }: ServiceModel, container: ContainerFact, all: readonly ContainerFact[]): boolean {
  const had = all.flatMap(({ service, writableMounts }) => (service === name ? writableMounts : []));
  return mounts
    .filter(({ source }) => source !== "" && !had.some((mount) => mount.source === source))
    .some(({ source }) =>
      container.writableMounts.some((mount) => isWithin(mount.source, source) || isWithin(source, mount.source)),
    );
}
