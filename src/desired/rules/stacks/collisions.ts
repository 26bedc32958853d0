import type { PublishedPort } from "../../../model/node/stack-facts.ts";
import type { NodeDeclarations, PlacedService, StackProblem } from "./placed-service.ts";

/** Finds the ports of the node that two services publish. */
export function findPortCollisions({ services }: NodeDeclarations): readonly StackProblem[] {
  const bindings = services
    .filter(({ stack }) => stack.state !== "stopped")
    .flatMap((service) => service.model.ports.flatMap((port) => bindingOf(service, port) ?? []));
  return bindings.flatMap((later, index) => {
    const earlier = bindings.find((binding, before) => before < index && collide(binding, later));
    if (earlier === undefined) return [];

    const port = `${Math.max(earlier.first, later.first)}${later.protocol === "tcp" ? "" : `/${later.protocol}`}`;
    return {
      at: later.service.at,
      code: "stack-collision",
      isErrorIfNew: true,
      message: `${earlier.service.label} and ${later.service.label} both publish port ${port}`,
      hint: "Give one of them another port or address.",
    } as const;
  });
}

interface Binding {
  readonly service: PlacedService;
  readonly address: string;
  readonly protocol: string;
  readonly first: number;
  readonly last: number;
}

/** Returns null if the engine chooses the port, which it also does from a range for a single port of a container. */
function bindingOf(service: PlacedService, { address, published, target, protocol }: PublishedPort): Binding | null {
  const [first = 0, last = first] = published.split("-").map(Number);
  if (!(first > 0) || (last !== first && !target.includes("-"))) return null;
  return { service, address: address.replace(/^\[|\]$/g, ""), protocol, first, last };
}

function collide(one: Binding, other: Binding): boolean {
  if (one.service.label === other.service.label || one.protocol !== other.protocol) return false;
  // A job may end before the other service of its stack starts.
  if (one.service.stack === other.service.stack && (one.service.model.isJob || other.service.model.isJob)) return false;
  const overlaps = one.first <= other.last && other.first <= one.last;
  return overlaps && (covers(one.address, other.address) || covers(other.address, one.address));
}

function covers(address: string, other: string): boolean {
  return address === "" || address === other || address === (other.includes(":") ? "::" : "0.0.0.0");
}

export function findContainerNameCollisions({ services }: NodeDeclarations): readonly StackProblem[] {
  const shared = findShared(services, ({ claims }) => claims.containerNames);
  return shared.map(({ name, earlier, later }) => ({
    at: later.at,
    code: "stack-collision",
    isErrorIfNew: true,
    message: `${earlier.label} and ${later.label} both name a container ${name}`,
    hint: "Give one of them another container_name.",
  }));
}

/** Services of one stack may share a name on purpose, to serve one site together. */
export function findTraefikCollisions({ services }: NodeDeclarations): readonly StackProblem[] {
  const shared = findShared(services, ({ claims }) => claims.traefik);
  return shared
    .filter(({ earlier, later }) => earlier.stack.name !== later.stack.name)
    .map(({ name, earlier, later }) => ({
      at: later.at,
      code: "stack-collision",
      message: `${earlier.label} and ${later.label} both define traefik.${name}`,
      hint: "Rename it in the labels of one. Traefik merges equal definitions, and drops both if they differ.",
    }));
}

interface SharedName {
  readonly name: string;
  readonly earlier: PlacedService;
  readonly later: PlacedService;
}

/** Pairs the first service that has a name with each other one that has it. */
function findShared(
  services: readonly PlacedService[],
  namesOf: (service: PlacedService) => readonly string[],
): readonly SharedName[] {
  const uses = services.flatMap((service) => namesOf(service).map((name) => ({ name, service })));
  return [...Map.groupBy(uses, ({ name }) => name)].flatMap(([name, [first, ...others]]) =>
    others.flatMap(({ service: later }) =>
      first === undefined || first.service.label === later.label ? [] : { name, earlier: first.service, later },
    ),
  );
}
