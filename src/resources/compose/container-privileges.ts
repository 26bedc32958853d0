import { stableJson } from "../../kit/stable-json.ts";
import { asList, asMap, asText, type ComposeMap, type ComposeValue, isComposeMap, isTrue } from "./compose-value.ts";

const NAMESPACES = ["network_mode", "pid", "ipc", "uts", "userns_mode", "cgroup"];
const LISTED = ["cap_add", "devices", "device_cgroup_rules", "gpus", "runtime"];

/** The keys of a service that decide what it can do to the node. They must be reviewable, and so hold no secret. */
export const TRUST_KEYS = [
  ...["image", "privileged", "use_api_socket", "security_opt", "volumes", "volumes_from", "ports", "networks"],
  ...NAMESPACES,
  ...LISTED,
];

/** Describes what a service may do to the node, apart from its mounts. `networks` are those of the project. */
export function privilegesOf(service: ComposeMap, networks: ComposeMap): readonly string[] {
  const hooks = [...asList(service.post_start), ...asList(service.pre_stop)].map(asMap);
  const reserved = asMap(asMap(asMap(service.deploy).resources).reservations).devices;
  const listed = (key: string, values: readonly ComposeValue[]): string[] =>
    values.map((value) => `${key} ${typeof value === "string" ? value : stableJson(value)}`);
  const matching = (key: string, pattern: RegExp): string[] =>
    listed(
      key,
      asList(service[key]).filter((value) => pattern.test(asText(value))),
    );
  return [
    ...([service, ...hooks].some(({ privileged }) => isTrue(privileged)) ? ["privileged"] : []),
    ...(isTrue(service.use_api_socket) ? ["use_api_socket"] : []),
    ...NAMESPACES.flatMap((key) => matching(key, /^(host$|container:|ns:)/)),
    ...LISTED.flatMap((key) => listed(key, asList(service[key]))),
    ...listed("devices", asList(reserved)),
    ...matching("security_opt", /^(?!no-new-privileges)/),
    ...matching("volumes_from", /^container:/),
    ...networkNames(service).flatMap((name) => describeHostNetwork(name, asMap(networks[name]))),
    ...asList(service.ports).flatMap(describePublishedPort),
  ];
}

export function networkNames({ networks, network_mode }: ComposeMap): readonly string[] {
  if (network_mode !== undefined) return [];
  const names = Object.keys(asMap(networks));
  return names.length === 0 ? ["default"] : names;
}

function describeHostNetwork(key: string, network: ComposeMap): readonly string[] {
  const { driver, external, name = asMap(external).name ?? key } = network;
  if (driver === "host" || (isTrue(external) && name === "host")) return ["network_mode host"];
  return driver === "macvlan" || driver === "ipvlan" ? [`joins the node's network by ${driver}`] : [];
}

/** A published port bypasses the node's firewall, unless it is bound to loopback. */
function describePublishedPort(port: ComposeValue): readonly string[] {
  const { host_ip, published, target, protocol } = asMap(port);
  const long = [host_ip, published, target].map(asText).filter((part) => part !== "");
  const text = isComposeMap(port) ? `${long.join(":")}${protocol ? `/${asText(protocol)}` : ""}` : asText(port);
  return /^(127\.\d+\.\d+\.\d+|\[?::1\]?):/.test(text) ? [] : [`publishes port ${text}`];
}
