import { stableJson } from "../../../kit/stable-json.ts";
import type { PublishedPort } from "../../../model/node/stack-facts.ts";
import {
  asText,
  type ComposeMap,
  type ComposeValue,
  composeList,
  composeMap,
  isComposeMap,
  isTrue,
  resolvePath,
} from "./compose-value.ts";
import type { Mount } from "./stack-model.ts";

const NAMESPACES = ["network_mode", "pid", "ipc", "uts", "userns_mode", "cgroup"];
const LISTED = ["cap_add", "devices", "device_cgroup_rules", "gpus", "runtime"];

/** The keys of a service that decide what it can do to the node. They must be reviewable, and so hold no secret. */
export const TRUST_KEYS = [
  ...["image", "privileged", "use_api_socket", "security_opt", "volumes", "volumes_from", "ports", "networks"],
  ...NAMESPACES,
  ...LISTED,
];

/** Describes what a service may do to the node, apart from its mounts. */
export function privilegesOf(service: ComposeMap, project: ComposeMap): readonly string[] {
  const hooks = [...composeList(service.post_start), ...composeList(service.pre_stop)].map(composeMap);
  const listed = (key: string, values: readonly ComposeValue[]): string[] =>
    values.map((value) => `${key} ${typeof value === "string" ? value : stableJson(value)}`);
  const matching = (key: string, pattern: RegExp): string[] =>
    listed(
      key,
      composeList(service[key]).filter((value) => pattern.test(asText(value))),
    );

  return [
    ...([service, ...hooks].some(({ privileged }) => isTrue(privileged)) ? ["privileged"] : []),
    ...(isTrue(service.use_api_socket) ? ["use_api_socket"] : []),
    ...NAMESPACES.flatMap((key) => matching(key, /^(host$|container:|ns:)/)),
    ...LISTED.flatMap((key) => listed(key, composeList(service[key]))),
    ...listed("devices", reservedDevices(service)),
    ...matching("security_opt", /^(?!no-new-privileges)/),
    ...matching("volumes_from", /^container:/),
    ...networkNames(service).flatMap((name) =>
      describeHostNetwork(name, composeMap(composeMap(project.networks)[name])),
    ),
    ...Object.values(composeMap(service.volumes)).flatMap((mount) => describeOverlay(composeMap(mount), project)),
    ...composeList(service.ports).flatMap(describePublishedPort),
  ];
}

/**
 * Returns the lines with which `check-grants.sh` compares what the node's Compose reads. Compose rewrites devices and
 * ports, so those are reduced to their side on the node.
 */
export function grantsOf(service: ComposeMap, project: ComposeMap, mounts: readonly Mount[]): readonly string[] {
  const devices = composeList(service.devices).map(
    (entry) => asText(isComposeMap(entry) ? entry.source : entry).split(":")[0],
  );
  const paths = mounts.filter(({ source }) => source.startsWith("/"));

  return [
    `image ${asText(service.image)}`,
    ...privilegesOf({ ...service, devices: null, ports: null, gpus: null, deploy: null }, project),
    ...devices.map((source) => `devices ${source}`),
    ...(composeList(service.gpus).length + reservedDevices(service).length > 0 ? ["gpus"] : []),
    ...composeList(service.ports).flatMap((port) =>
      describePublishedPort(port).map(() => `publishes port ${publishedRange(port)}`),
    ),
    ...paths.flatMap(({ source, isWritable }) => {
      const grant = `mounts ${resolvePath(source, "/")}`;
      return [`${grant} read-only`, ...(isWritable ? [grant] : [])];
    }),
  ];
}

export function publishedPorts({ ports }: ComposeMap): readonly PublishedPort[] {
  return composeList(ports).map((port) => {
    if (isComposeMap(port)) {
      const [address = "", published = "", target = "", protocol] = [
        port.host_ip,
        port.published,
        port.target,
        port.protocol,
      ].map(asText);
      return { address, published, target, protocol: protocol?.toLowerCase() || "tcp" };
    }

    const [numbers = "", protocol = "tcp"] = asText(port).split("/");
    const parts = numbers.split(":");
    return {
      address: parts.slice(0, -2).join(":"),
      published: parts.at(-2) ?? "",
      target: parts.at(-1) ?? "",
      protocol: protocol.toLowerCase(),
    };
  });
}

/** Returns a port or range of the node, or 0 if the engine chooses one. */
function publishedRange(port: ComposeValue): string {
  return (isComposeMap(port) ? asText(port.published) : asText(port).split(":").at(-2)) || "0";
}

function reservedDevices({ deploy }: ComposeMap): readonly ComposeValue[] {
  return composeList(composeMap(composeMap(composeMap(deploy).resources).reservations).devices);
}

/** An overlay names the node's directories in its options, and not as its device. */
function describeOverlay({ type, source }: ComposeMap, { volumes }: ComposeMap): readonly string[] {
  const options = composeMap(composeMap(composeMap(volumes)[asText(source)]).driver_opts);
  return type === "volume" && options.type === "overlay" ? [`mounts an overlay with ${asText(options.o)}`] : [];
}

export function networkNames({ networks, network_mode }: ComposeMap): readonly string[] {
  if (network_mode !== undefined) return [];
  const names = Object.keys(composeMap(networks));
  return names.length === 0 ? ["default"] : names;
}

function describeHostNetwork(key: string, network: ComposeMap): readonly string[] {
  const { driver, external, name = composeMap(external).name ?? key } = network;
  if (driver === "host" || (name === "host" && (isTrue(external) || network.name === "host")))
    return ["network_mode host"];
  return driver === "macvlan" || driver === "ipvlan" ? [`joins the node's network by ${driver}`] : [];
}

/** A published port bypasses the node's firewall, unless it is bound to loopback. */
function describePublishedPort(port: ComposeValue): readonly string[] {
  const { host_ip, published, target, protocol } = composeMap(port);
  const long = [host_ip, published, target].map(asText).filter((part) => part !== "");
  const text = isComposeMap(port) ? `${long.join(":")}${protocol ? `/${asText(protocol)}` : ""}` : asText(port);
  return /^(127\.\d+\.\d+\.\d+|\[?::1\]?):/.test(text) ? [] : [`publishes port ${text}`];
}
