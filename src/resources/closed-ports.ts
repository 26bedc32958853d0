// A port that went is only named, because a deliberate move looks just like a mistake. Listening on nothing is a fault.

import type { ListenerRecord, PartListeners } from "../model/node/listeners.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import type { ProbeQuery } from "../model/node/probe.ts";
import { listenersQuery, readListeners } from "../shell/listeners/listeners.ts";
import type { DeclaredResource, ResourceFinding } from "./contract.ts";
import { type DeclaredService, declaredService } from "./declared-services.ts";
import { brokenFinding, joinWarnings, warningFinding } from "./not-in-force.ts";

/** The sockets of an engine come and go with its containers. */
const ENGINE = /^(docker|containerd|podman)\.service$/;

const NOT_LISTENING = "not-listening";
const FIRST_EPHEMERAL_PORT = 32_768;
const LOOPBACK = "127.0.0.1:";

function listeningServiceOf({ spec }: DeclaredResource): DeclaredService | null {
  const service = declaredService(spec);
  return service?.isStarted && service.runsCode && !ENGINE.test(service.key) ? service : null;
}

export function listenerQueries(resource: DeclaredResource): readonly ProbeQuery[] {
  const service = listeningServiceOf(resource);
  return service === null ? [] : [listenersQuery(service.key)];
}

/** Returns what the node needs to find the processes of a service. A unit stands for its parts too. */
export function planListenerRecord(
  resource: DeclaredResource,
  digest: string,
  { units, stacks }: NodeFacts,
): ListenerRecord | null {
  const service = listeningServiceOf(resource);
  if (service === null) return null;

  const { key, stack } = service;
  if (stack !== undefined) {
    const containers = stacks?.containers.filter((container) => container.stack === stack.name) ?? [];
    return { key, digest, groups: containers.map(({ service, id }) => ({ part: service, name: id })) };
  }

  const { id, parts = [], activeState } = units.get(key) ?? {};
  const groups = [id || service.name.name, ...parts].map((name) => ({ part: "", name }));
  return { key, digest, groups, ...(activeState !== "active" && { isNew: true }) };
}

/** Names each address that a resource's service has lost since this visit began. */
export function describeClosedPorts(resource: DeclaredResource, visit: string, facts: NodeFacts): readonly string[] {
  const service = listeningServiceOf(resource);
  const listeners = service && readListeners(service.key, facts);
  if (service === null || listeners?.visit !== visit) return [];

  return listeners.parts.flatMap((listening) => {
    const { part, was, now } = withoutPassing(service, listening);
    const gone = was.filter((address) => !isServed(address, now) && !isRenumbered(address, was, now));
    if (gone.length === 0) return [];

    const added = now.filter((address) => !was.includes(address) && !isEphemeral(address));
    const instead = added.length === 0 ? "" : `, but on ${added.join(", ")}`;
    return `${nameOf(service, part)} no longer listens on ${gone.join(", ")}${instead}`;
  });
}

/** Describes each part of a service that has lost all its addresses since they were recorded, or that of a published port. */
export function describeSilencedParts(resource: DeclaredResource, facts: NodeFacts): ReadonlyMap<string, string> {
  const service = listeningServiceOf(resource);
  if (service === null) return new Map();

  const silenced = (readListeners(service.key, facts)?.parts ?? []).flatMap((listening): [string, string][] => {
    const { part, was, now, open } = withoutPassing(service, listening);
    const name = nameOf(service, part);
    if (was.length > 0 && now.length === 0) return [[name, `${name} listens on nothing, and had ${was.join(", ")}`]];

    const lost = publishedPortsOf(service, part).find(
      ({ target }) => was.includes(`${target}/tcp`) && !open.includes(`${target}/tcp`),
    );
    return lost ? [[name, `${name} publishes its port ${lost.target}, on which nothing listens any more`]] : [];
  });
  return new Map(silenced);
}

/**
 * Reports a service that has lost its listener, or that serves none of its published ports. A further port without a
 * listener is only named, because projects often publish one that their configuration leaves unused.
 */
export function silenceFinding(resource: DeclaredResource, facts: NodeFacts): ResourceFinding | null {
  const service = listeningServiceOf(resource);
  if (service === null) return null;

  const { parts = [], withoutProcess = [] } = readListeners(service.key, facts) ?? {};
  // The unit of an init script stays active when its daemon dies.
  if (withoutProcess.length > 0 && service.state(facts)?.lacksDaemon)
    return brokenFinding(NOT_LISTENING, `${service.key} has no process left, and had ${withoutProcess.join(", ")}`);

  const findings = parts.map((listening) => {
    const { part, was, now, open } = withoutPassing(service, listening);
    const name = nameOf(service, part);
    if (was.length > 0 && now.length === 0)
      return brokenFinding(NOT_LISTENING, `${name} listens on nothing, and had ${was.join(", ")}`);

    const published = new Set(publishedPortsOf(service, part).map(({ target }) => target));
    const unserved = [...published].filter((port) => !open.includes(`${port}/tcp`));
    if (unserved.length === 0) return null;

    const detail = `${name} publishes its port ${unserved.join(", ")}, on which nothing listens`;
    const isBroken = unserved.length === published.size || unserved.some((port) => was.includes(`${port}/tcp`));
    return isBroken ? brokenFinding(NOT_LISTENING, detail) : warningFinding(NOT_LISTENING, detail);
  });
  return joinWarnings(findings);
}

function nameOf({ key }: DeclaredService, part: string): string {
  return part === "" ? key : `${key}/${part}`;
}

/** The kernel itself may answer on a UDP port, as for WireGuard, and a range is rarely all in use. */
function publishedPortsOf({ stack }: DeclaredService, part: string): readonly { target: string }[] {
  const { ports = [] } = stack?.services.find(({ name, isJob }) => name === part && !isJob) ?? {};
  return ports.filter(({ protocol, target }) => protocol === "tcp" && /^\d+$/.test(target));
}

/** Leaves out the sockets of UDP clients, those with temporary names, and what the sessions of sshd forward. */
function withoutPassing({ key }: DeclaredService, listening: PartListeners): PartListeners {
  const isOfSession = (address: string): boolean => /^sshd?\.service$/.test(key) && !/^\d+\/tcp$/.test(address);
  const isLasting = (address: string): boolean =>
    !(address.endsWith("/udp") && isEphemeral(address)) &&
    !/^\/(tmp\/.+\/|proc\/)/.test(address) &&
    !isOfSession(address);
  return { ...listening, was: listening.was.filter(isLasting), now: listening.now.filter(isLasting) };
}

function isServed(address: string, now: readonly string[]): boolean {
  return now.includes(address) || (address.startsWith(LOOPBACK) && now.includes(address.slice(LOOPBACK.length)));
}

function portOf(address: string): number {
  return Number(/(?:^|:)(\d+)\/(?:tcp|udp)$/.exec(address)?.[1]);
}

function isEphemeral(address: string): boolean {
  return portOf(address) >= FIRST_EPHEMERAL_PORT;
}

/** Returns whether a port that the kernel may have chosen, or a socket named after a process, has a successor. */
function isRenumbered(address: string, was: readonly string[], now: readonly string[]): boolean {
  if (!address.startsWith("/") && !isEphemeral(address)) return false;

  const shapeOf = (other: string): string => (isEphemeral(other) ? "ephemeral" : other.replace(/\d{2,}/g, "0"));
  return now.some((other) => !was.includes(other) && shapeOf(other) === shapeOf(address));
}
