// nginx exits if it cannot find the stacks behind it, so on a new machine they must not wait for its network.

import type { FoundNetwork } from "../../../model/node/rebuild-needs.ts";
import { guessServer, serverNamed } from "../../../model/node/servers.ts";
import { composeMap } from "../../../resources/compose/project/compose-value.ts";
import { engineName } from "../../../resources/compose/project/service-inputs.ts";
import type { MainProcess } from "../../../shell/queries/main-processes.ts";
import type { ReadProject } from "./read-project.ts";

export interface ProjectWithProcesses {
  readonly project: ReadProject;
  readonly processes: ReadonlyMap<string, MainProcess>;
}

export interface JoinedNetwork extends FoundNetwork {
  /** `STACK/KEY`, if the stacks that join it create it for that project. `project` is then null. */
  readonly definedBy?: string;
}

/** The keys of a network's definition that `ensure_networks` reproduces, or that mean nothing on a bridge. */
const REPRODUCED_KEYS = ["name", "driver", "external", "attachable", "internal", "enable_ipv6"];

/** Returns whether a project publishes a proxy that looks its upstreams up when it starts. */
export function hasLateProxy({ project, processes }: ProjectWithProcesses): boolean {
  const services = composeMap(project.value.services);
  return [...processes].some(
    ([service, { program }]) =>
      composeMap(services[service]).ports !== undefined && serverNamed(guessServer(program)?.name)?.remembersAddresses,
  );
}

/** Leaves the creation of such a proxy's network to the stacks that join it. */
export function detachFromProxy(network: FoundNetwork, projects: readonly ProjectWithProcesses[]): JoinedNetwork {
  const owner = projects.find(({ project }) => project.running.name === network.project);
  if (owner === undefined || network.driver !== "bridge" || !hasLateProxy(owner)) return network;

  const { name } = owner.project.running;
  const { value } = owner.project;
  const definitions = composeMap(value.networks);
  const key = [...Object.keys(definitions), "default"].find(
    (candidate) => engineName({ name, value }, "networks", candidate) === network.name,
  );
  if (key === undefined) return network;

  const isReproduced = Object.keys(composeMap(definitions[key])).every((setting) => REPRODUCED_KEYS.includes(setting));
  return isReproduced ? { ...network, project: null, definedBy: `${name}/${key}` } : network;
}
