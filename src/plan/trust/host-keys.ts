import type { Node } from "../../desired/desired-state.ts";
import { type KnownHostsLine, knownHostsLines } from "../../kit/ssh/known-hosts-line.ts";
import { fingerprint } from "../../kit/ssh/public-key.ts";
import type { TrustChange } from "../../model/document/trust-change.ts";
import type { TrustFact } from "./trust-facts.ts";

/** Node names, keyed by the host names that known_hosts uses for them. */
export type NodesByHost = ReadonlyMap<string, ReadonlySet<string>>;

/** Indexes nodes as OpenSSH looks them up: by address and, for ports other than 22, also by `[address]:port`. */
export function nodesByHost(nodes: Iterable<Pick<Node, "name" | "address" | "port">>): NodesByHost {
  const found = new Map<string, Set<string>>();
  for (const { name, address, port } of nodes) {
    const host = address.toLowerCase();
    for (const place of port === 22 ? [host] : [host, `[${host}]:${port}`])
      found.set(place, (found.get(place) ?? new Set()).add(name));
  }
  return found;
}

/**
 * Lists the host keys in known_hosts by node and key type. A host that matches no node, including a pattern or hash, is
 * listed under its own name.
 */
export function hostKeyFacts(knownHosts: string, nodes: NodesByHost): readonly TrustFact[] {
  return knownHostsLines(knownHosts).flatMap((line) =>
    [...new Set(namesOf(line))].flatMap((host): TrustFact[] => {
      const kind = `${line.marker === null ? "" : `@${line.marker} `}${line.key.type}`;
      const value = fingerprint(line.key);
      const known = nodes.get(host);
      if (known === undefined) return [{ code: "host-key", node: null, subject: `${kind} for ${host}`, value }];
      return [...known].map((node) => ({ code: "host-key", node, subject: kind, value }));
    }),
  );
}

/** Returns the nodes whose host key was replaced by another of the same type, which suggests a different machine. */
export function nodesWithReplacedHostKey(before: string, after: string, nodes: Iterable<Node>): readonly string[] {
  if (before === after) return [];

  const hosts = nodesByHost(nodes);
  const keysIn = (text: string) =>
    Map.groupBy(hostKeyFacts(text, hosts), ({ node, subject }) => (node === null ? "" : `${node} ${subject}`));
  const old = keysIn(before);

  const now = keysIn(after);
  const isKnown = (key: string, value: string) => old.get(key)?.some((fact) => fact.value === value) !== false;
  return [...now].flatMap(([key, facts]) => {
    const replaced = facts.find(({ value }) => !isKnown(key, value));
    return replaced?.node ?? [];
  });
}

function namesOf({ names }: KnownHostsLine): readonly string[] {
  return names.startsWith("|") ? [`the hashed name ${names}`] : names.toLowerCase().split(",");
}

/** Returns the nodes that get another host key, and so probably another machine. */
export function replacedMachines(trust: readonly TrustChange[]): ReadonlySet<string> {
  return new Set(trust.flatMap(({ code, nodes, from, to }) => (code === "host-key" && from && to ? nodes : [])));
}
