import type { Node } from "../../../desired/desired-state.ts";
import { asSysctl, procPath } from "../../../resources/sysctl/sysctl-spec.ts";
import type { Machine } from "./machine.ts";
import { identifiersOf, type NodeVersions, resourcesOfNode } from "./node-versions.ts";

const DEFAULT_IMAGE = "debian:12";

const IMAGES_BY_CODENAME: ReadonlyMap<string, string> = new Map([
  ["bullseye", "debian:11"],
  ["bookworm", "debian:12"],
  ["trixie", "debian:13"],
  ["jammy", "ubuntu:22.04"],
  ["noble", "ubuntu:24.04"],
]);

/** Returns the official image of a node's system, or null if there is none that rollcall can make bootable. */
export function imageForFacts({ facts }: Pick<Node, "facts">): string | null {
  const { codename, distribution, release, os_family: family } = facts;
  if (codename !== undefined && IMAGES_BY_CODENAME.has(String(codename)))
    return IMAGES_BY_CODENAME.get(String(codename)) ?? null;
  const tag = String(release ?? codename ?? "");
  if ((distribution === "debian" || distribution === "ubuntu") && /^[a-z0-9][a-z0-9.]*$/.test(tag))
    return `${distribution}:${tag}`;
  const mayBeDebian = [distribution, family].every((fact) => fact === undefined || fact === "debian");
  return mayBeDebian && codename === undefined ? DEFAULT_IMAGE : null;
}

export function isOfficialImage(image: string): boolean {
  return /^(debian|ubuntu):[a-z0-9][a-z0-9.-]*$/.test(image);
}

/** Returns whether an address or name means a different host on every machine, or cannot be given to one. */
export function isLocalHost(host: string): boolean {
  return /^(localhost$|127\.[\d.]+$|0\.0\.0\.0$|::1?$|fe80:)/.test(host);
}

function isIpAddress(host: string): boolean {
  return /^\d+(\.\d+){3}$/.test(host) || /^[0-9a-f]*:[0-9a-f:.]+$/.test(host);
}

/** Describes the machines for these nodes. An address that several nodes share, as behind NAT, is given to none. */
export function layOutMachines(
  nodes: readonly NodeVersions[],
  imageOf: (node: NodeVersions) => string | null,
): readonly Machine[] {
  const identifiers = nodes.map(({ all }) => unique(all.flatMap(({ node }) => identifiersOf(node))));
  const isOwn = (identifier: string): boolean =>
    /^[\w.:-]+$/.test(identifier) &&
    !isLocalHost(identifier) &&
    identifiers.filter((ofNode) => ofNode.includes(identifier)).length === 1;

  return nodes.map((versions, index): Machine => {
    const { name, all } = versions;
    const own = identifiers[index]?.filter(isOwn) ?? [];
    return {
      names: [name, ...all.flatMap(({ node }) => (node.name === name ? [] : node.name))],
      hostname: String(all[0].node.facts.hostname ?? name)
        .replace(/[^A-Za-z0-9.-]/g, "-")
        .slice(0, 63),
      image: imageOf(versions) ?? DEFAULT_IMAGE,
      addresses: own.filter(isIpAddress),
      hostNames: own.filter((identifier) => !isIpAddress(identifier)),
      sshPorts: unique(all.map(({ node }) => node.port)),
      logins: unique(all.map(({ node }) => node.user)),
      sysctls: unique(
        resourcesOfNode(versions)
          .flatMap(({ spec }) => asSysctl(spec) ?? [])
          .map(procPath),
      ).sort(),
    };
  });
}

function unique<Item>(items: readonly Item[]): Item[] {
  return [...new Set(items)];
}
