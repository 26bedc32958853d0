import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { ClosedRelease, ServiceChange, StackChange } from "../../../model/node/stack-change.ts";
import type { PlacedResource } from "../../contract.ts";
import { storageOf } from "../../data/data-set.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import type { StackOnNode } from "../release/stack-state.ts";
import { findCarried } from "./closed-release.ts";

/** Databases need no other service, so they start first. A crash of what follows them then needs no grace. */
export function closedRelease(
  resource: PlacedResource<ComposeSpec>,
  change: StackChange,
  planned: readonly PlannedContainer[],
  stack: StackOnNode,
): ClosedRelease {
  const model = modelOf(resource.spec);
  const databases = model.services.filter(
    ({ isDatabase, hasHealthCheck, isJob, dependsOn }) =>
      isDatabase && hasHealthCheck && !isJob && dependsOn.length === 0,
  );
  const startsFirst = ({ name }: ServiceChange): boolean => databases.some((database) => database.name === name);
  const rest = change.groups.map((group) => group.filter((service) => !startsFirst(service)));
  const groups = [change.groups.flat().filter(startsFirst), ...rest].filter((group) => group.length > 0);

  const owned = new Set(stack.containers.flatMap(({ ports }) => ports.map(({ published }) => published)));
  return {
    change: { ...change, groups, irreversible: null },
    override: model.closing?.override ?? "",
    carried: findCarried(resource, planned, stack),
    newPorts: model.services
      .flatMap(({ ports }) => ports)
      .filter(({ published }) => /^\d+$/.test(published) && !owned.has(published)),
    storage: storageOf(model, "covered", "possible").flatMap(({ source }) => source ?? []),
    generation: resource.data?.generation ?? 0,
  };
}

/** Returns the change that gives the services the images that they have run while closed, and runs no job. */
export function openingOf(change: StackChange): StackChange {
  const open = ({ isRun: _isRun, ...service }: ServiceChange): ServiceChange => ({
    ...service,
    keepsImage: true,
    initializes: false,
    neededStorage: [],
    validate: undefined,
  });
  return { ...change, groups: [change.groups.flat().map(open)] };
}
