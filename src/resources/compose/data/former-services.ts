import { repositoryName } from "../../../model/node/servers.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";
import type { StackOnNode } from "../release/stack-state.ts";

/** A service of an earlier release, with the volumes and paths that it had. */
export interface FormerService {
  readonly name: string;
  readonly image: string;
  readonly storage: readonly { readonly source: string }[];
}

/**
 * Selects the earlier services whose data a service has now. One with a new name continues those that are no longer declared,
 * and that had its storage or its software.
 */
export function selectFormerServices(
  spec: ComposeSpec,
  service: ServiceModel,
  earlier: readonly FormerService[],
): readonly FormerService[] {
  const namesake = earlier.find(({ name }) => name === service.name);
  if (namesake !== undefined) return [namesake];

  const declared = new Set(modelOf(spec).services.map(({ name }) => name));
  const sources = new Set(service.storage.map(({ source }) => source).filter(Boolean));
  return earlier
    .filter(({ name }) => !declared.has(name))
    .filter(
      ({ image, storage }) =>
        storage.some(({ source }) => sources.has(source)) || repositoryName(image) === repositoryName(service.image),
    );
}

/** Selects them among the services that a node has recorded. */
export function formerServicesOnNode(
  spec: ComposeSpec,
  service: ServiceModel,
  { record, containers }: StackOnNode,
): readonly FormerService[] {
  if (record === null) return [];

  const recorded = Array.from(record.services, ([name, { image }]) => {
    const mounted = containers.filter((own) => own.service === name).flatMap(({ writableMounts }) => writableMounts);
    return { name, image, storage: [...mounted, ...record.storage.filter((own) => own.service === name)] };
  });
  return selectFormerServices(spec, service, recorded);
}

/** Returns whether a service comes under a new name, and with another image than it had. */
export function replacesRenamedImage(spec: ComposeSpec, service: ServiceModel, stack: StackOnNode): boolean {
  return formerServicesOnNode(spec, service, stack).some(
    ({ name, image }) => name !== service.name && image !== service.image,
  );
}
