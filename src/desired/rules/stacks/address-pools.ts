import { contentText } from "../../../model/text-content.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { BUILT_IN_NETWORKS } from "./networks.ts";
import type { NodeDeclarations, PlacedResource, StackProblem } from "./placed-service.ts";

/** Docker's default pools have 31 subnets, and its own bridge takes one. */
const AVAILABLE = 30;
/** Docker also skips the subnets that the machine has routes to, and closed releases and drills need networks of their own. */
const WARNED_FROM = 26;

const SETTING = "default-address-pools";
const DAEMON_FILE = "/etc/docker/daemon.json";
/** The library's role renders that file from this variable. */
const LIBRARY_VARIABLE = "docker_settings";

/** Finds a node whose stacks need nearly all subnets of Docker's default pools. */
export function findFullAddressPools({ resources, services }: NodeDeclarations): readonly StackProblem[] {
  const joined = services.flatMap(({ claims }) => claims.networks);
  const ensured = services
    .flatMap(({ stack }) => Object.entries(stack.ensure_networks ?? {}))
    .map(([name, { subnet = "" }]) => ({ name, hasSubnet: subnet.includes(".") }));

  const networks = [...joined, ...ensured].filter(({ name }) => !BUILT_IN_NETWORKS.has(name));
  const pooled = new Set(networks.map(({ name }) => name));
  for (const { name, hasSubnet } of networks) if (hasSubnet) pooled.delete(name);

  const last = services.at(-1);
  if (last === undefined || pooled.size < WARNED_FROM || resources.some(setsPools)) return [];
  return [
    {
      at: last.at,
      code: "address-pools",
      message: `the stacks need ${pooled.size} networks, and Docker's default address pools have room for at most ${AVAILABLE}`,
      hint: `${describeWhereToSet(resources.find(isDaemonFile))} Choose a range that your networks do not use.`,
    },
  ];
}

function isDaemonFile({ declared }: PlacedResource): boolean {
  return declaredPath(declared) === DAEMON_FILE;
}

function setsPools(resource: PlacedResource): boolean {
  const { content } = resource.declared;
  return isDaemonFile(resource) && content !== null && contentText(content).includes(SETTING);
}

/** A second declaration of the file would conflict with the first. */
function describeWhereToSet(file: PlacedResource | undefined): string {
  const setting = `"${SETTING}": [{ "base": "10.200.0.0/16", "size": 24 }]`;
  if (file === undefined) return `Declare ${setting} in ${DAEMON_FILE}, and restart Docker.`;

  const { stem, value } = file.role;
  return Object.hasOwn(value.vars, LIBRARY_VARIABLE)
    ? `Add ${setting} to the variable ${LIBRARY_VARIABLE} of the role ${stem}.`
    : `Add ${setting} to the ${DAEMON_FILE} of the role ${stem}, and restart Docker.`;
}
