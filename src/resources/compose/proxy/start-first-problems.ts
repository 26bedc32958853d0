import type { PublishedPort } from "../../../model/node/stack-facts.ts";
import type { ResourceProblem } from "../../contract.ts";
import { resourceError } from "../../paths/path-problems.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { asText, type ComposeMap, composeList, composeMap, isTrue } from "../project/compose-value.ts";
import type { ProjectLoader } from "../project/load-project.ts";
import type { ServiceModel } from "../project/stack-model.ts";

/** Why a service cannot start first. `key` is its key in the Compose file, or null if the cause is in the role. */
interface Obstacle {
  readonly key: string | null;
  readonly why: string;
  readonly wayOut: string | null;
}

/** Refuses each service under `start_first` that a second container could not stand in for. */
export function startFirstProblems(
  spec: ComposeSpec,
  services: readonly ServiceModel[],
  project: ComposeMap,
  loader: ProjectLoader,
): readonly ResourceProblem[] {
  return services.flatMap((service) => {
    const { name } = service;
    const definition = composeMap(composeMap(project.services)[name]);
    const index = spec.start_first?.indexOf(name) ?? -1;
    if (index < 0) return ignoredOrderProblems(name, definition, loader);

    const obstacles = service.isJob
      ? [{ key: null, why: "it is a job", wayOut: null }]
      : [
          ...dataObstacles(service, spec, services),
          ...healthObstacles(spec.name, service, definition),
          ...networkObstacles(service, definition, services),
        ];

    return obstacles.map(({ key, why, wayOut }) => {
      const message = `${name} cannot start first, because ${why}`;
      const hint = wayOut === null ? "Remove it from start_first." : `${wayOut}, or remove it from start_first.`;
      return key === null
        ? resourceError("start-first", `start_first.${index}`, message, hint)
        : loader.place(["services", name, key], { code: "start-first", message, hint });
    });
  });
}

function ignoredOrderProblems(name: string, { deploy }: ComposeMap, loader: ProjectLoader): readonly ResourceProblem[] {
  if (composeMap(composeMap(deploy).update_config).order !== "start-first") return [];
  const message = `Compose ignores order: start-first, so ${name} stops before its successor starts`;
  const hint = `Give the stack start_first: [${name}], or remove the order.`;
  return [loader.place(["services", name, "deploy"], { code: "start-first", severity: "warning", message, hint })];
}

function dataObstacles(
  service: ServiceModel,
  { holds_data }: ComposeSpec,
  all: readonly ServiceModel[],
): readonly Obstacle[] {
  if (service.holdsData)
    return [{ key: null, why: "it holds data, which two containers must not open at once", wayOut: null }];

  const writable = service.mounts.filter(({ kind, isWritable }) => isWritable && kind !== "shipped");
  const anonymous = writable.find(({ kind }) => kind === "anonymous");
  if (anonymous !== undefined)
    return [
      {
        key: "volumes",
        why: `the second container would get an empty ${anonymous.target}`,
        wayOut: "Name that volume",
      },
    ];
  if (holds_data !== undefined || writable[0] === undefined) return [];

  const databases = all.filter(({ holdsData }) => holdsData).map(({ name }) => name);
  const wayOut = `Write holds_data: [${databases.join(", ")}] if two containers can share it`;
  return [{ key: null, why: `it may hold data in ${writable[0].target}`, wayOut }];
}

function healthObstacles(
  stack: string,
  { name, containerName }: ServiceModel,
  { healthcheck, hostname, networks }: ComposeMap,
): readonly Obstacle[] {
  const { test, disable } = composeMap(healthcheck);
  const words = composeList(test).map(asText);
  if (healthcheck === undefined || healthcheck === null || isTrue(disable) || words[0] === "NONE")
    return [
      {
        key: "healthcheck",
        why: "it has no health check",
        wayOut: "Give it a healthcheck that passes once it can answer",
      },
    ];

  const hosts = Array.from(words.join(" ").matchAll(HOST), ([, ...found]) => found.find(Boolean));
  const aliases = Object.values(composeMap(networks)).flatMap((network) =>
    composeList(composeMap(network).aliases).map(asText),
  );
  const names = [name, containerName ?? `${stack}-${name}-1`, ...aliases];
  const own = names.find(
    (name) => name !== hostname && hosts.some((host) => host?.toLowerCase() === name.toLowerCase()),
  );
  const why = `its health check calls ${own}, which is the name of the old container`;
  return own === undefined ? [] : [{ key: "healthcheck", why, wayOut: "Call 127.0.0.1 there" }];
}

/** A host in a command: in a URL, before a port, or after an option. */
const HOST = /\/\/([\w.-]+)|(?<![\w./-])([\w.-]+):\d|(?:-h|-z|--host)[ =]([\w.-]+)/g;

function networkObstacles(
  service: ServiceModel,
  definition: ComposeMap,
  all: readonly ServiceModel[],
): readonly Obstacle[] {
  const { name, replicas, ports } = service;
  if (definition.network_mode !== undefined && definition.network_mode !== "bridge")
    return [{ key: "network_mode", why: "it has a network_mode", wayOut: "Publish its port on 127.0.0.1 instead" }];

  const networks = Object.values(composeMap(definition.networks)).map(composeMap);
  const isFixed = [definition, ...networks].some(
    (entry) => entry.ipv4_address || entry.ipv6_address || entry.mac_address,
  );
  const sharing = all.find(({ sharesWith }) => sharesWith.includes(name));

  const publish = 'Put a proxy in front, on a shared network or with only ports such as "127.0.0.1:3001:8000"';
  const candidates: readonly (Obstacle | false)[] = [
    ports.length === 0 &&
      definition.network_mode === "bridge" && {
        key: "ports",
        why: "it has neither a published port nor a network",
        wayOut: publish,
      },
    !ports.every(isSwitchable) && {
      key: "ports",
      why: "not all of its ports are single, fixed TCP ports on 127.0.0.1",
      wayOut: publish,
    },
    replicas > 1 && {
      key: definition.scale === undefined ? "deploy" : "scale",
      why: `it has ${replicas} containers`,
      wayOut: "Run one",
    },
    isFixed && {
      key: definition.mac_address ? "mac_address" : "networks",
      why: "two containers cannot have its fixed address",
      wayOut: "Remove that address",
    },
    sharing !== undefined && { key: null, why: `${sharing.name} shares its namespaces or volumes`, wayOut: null },
  ];
  return candidates.filter((candidate) => candidate !== false);
}

function isSwitchable({ address, published, target, protocol }: PublishedPort): boolean {
  return (
    address === "127.0.0.1" && protocol === "tcp" && [published, target].every((port) => /^[1-9]\d{0,4}$/.test(port))
  );
}
