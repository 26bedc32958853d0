import type { DesiredState } from "../../../desired/desired-state.ts";
import { declaredContainers } from "../../../resources/compose/container-settings.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { resourceType } from "../../../resources/index.ts";
import { type Endpoint, endpointsOfUrl, type NetworkRules } from "./machine.ts";
import { isLocalHost } from "./machine-layout.ts";
import { type FleetChange, identifiersOf, type NodeVersions, resourcesOfNode } from "./node-versions.ts";

/** The fields in which resource types name a server to download from. */

/** GitHub answers downloads with a redirect to one of these hosts. */
const GITHUB_DOWNLOADS = [
  "codeload.github.com",
  "objects.githubusercontent.com",
  "raw.githubusercontent.com",
  "release-assets.githubusercontent.com",
];

/** The other hosts from which public registries serve their tokens and layers. */
const REGISTRY_SERVERS: ReadonlyMap<string, readonly string[]> = new Map([
  ["docker.io", ["registry-1.docker.io", "auth.docker.io", "production.cloudflare.docker.com"]],
  ["ghcr.io", ["pkg-containers.githubusercontent.com"]],
  ["quay.io", ["cdn.quay.io", "cdn01.quay.io", "cdn02.quay.io", "cdn03.quay.io"]],
]);

/**
 * Lets the machines reach the servers that their resources and the settings name. `main` is the reviewed fleet, which
 * alone can open private addresses, and whose nodes stay protected even if the change removes them.
 */
export function networkRulesOf(
  { base, head }: FleetChange,
  main: DesiredState | null,
  booted: readonly NodeVersions[],
): NetworkRules {
  const states = [base, head, main].filter((state) => state !== null);
  const named = booted.flatMap(resourcesOfNode).flatMap(endpointsOfResource);
  const redirects = named.some(({ host }) => host === "github.com") ? GITHUB_DOWNLOADS : [];
  const listed = [...states.flatMap(listedHosts), ...redirects].flatMap(parseHost);
  const roster = states.flatMap(({ nodes }) => nodes.flatMap((node) => identifiersOf({ ...node, name: node.address })));

  return {
    allowed: [...named, ...listed].filter(({ host }) => !isLocalHost(host)),
    mayBePrivate: (main === null ? [] : listedHosts(main)).flatMap(parseHost).map(({ host }) => host),
    roster: [...new Set(roster)],
    nodeNames: [...new Set([base, head].flatMap((state) => state?.nodes.flatMap(identifiersOf) ?? []))],
    controllerAddress: head.fleet.rehearsal?.controllerAddress ?? null,
  };
}

function listedHosts({ fleet }: DesiredState): readonly string[] {
  return fleet.rehearsal?.hosts ?? [];
}

function parseHost(written: string): readonly Endpoint[] {
  const [host = "", port] = written.split(":");
  return (port === undefined ? [80, 443] : [Number(port)]).map((number) => ({ host, port: number }));
}

function endpointsOfResource({ spec }: DeclaredResource): readonly Endpoint[] {
  const urls = (resourceType(spec.type).network?.urls(spec) ?? []).filter((url) => url !== undefined);
  const registries = declaredContainers(spec)
    .flatMap((settings) => settings.registries)
    .flatMap(({ host }) => [host, ...(REGISTRY_SERVERS.get(host) ?? [])]);
  return [...urls, ...registries.map((registry) => `https://${registry}`)].flatMap(endpointsOfUrl);
}
