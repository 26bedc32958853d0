import { addToGroup } from "../add-to-group.ts";
import { isHashOf, knownHostName } from "./host-names.ts";
import { formatKnownHostsLine, type KnownHostsLine, knownHostsLines } from "./known-hosts-line.ts";
import type { PublicKey } from "./public-key.ts";

/**
 * The parsed `roster/known_hosts` file in OpenSSH format. It is the only source of host keys, and no run ever adds
 * one.
 */
export interface KnownHosts {
  /** The valid lines as text, for the OpenSSH client. */
  readonly text: string;
  /** Lines with literal host names, indexed by lowercase name for fast lookup in large fleets. */
  readonly named: ReadonlyMap<string, readonly KnownHostsLine[]>;
  /** The known_hosts lines whose names contain wildcards or negations. */
  readonly patterns: readonly KnownHostsLine[];
  readonly hashed: readonly KnownHostsLine[];
}

/** The known_hosts entries for one host. */
export interface HostIdentity {
  readonly keys: readonly PublicKey[];
  readonly revoked: readonly PublicKey[];
  /** True if the host is known only through a certificate authority, which the ssh2 library cannot verify. */
  readonly authorityOnly: boolean;
  /**
   * True if the keys come from entries without the port. As in OpenSSH, a different key is then unknown rather than
   * changed.
   */
  readonly withoutPort: boolean;
}

export type HostVerdict = "known" | "unknown" | "changed" | "revoked";

export function parseKnownHosts(text: string): KnownHosts {
  const named = new Map<string, KnownHostsLine[]>();
  const patterns: KnownHostsLine[] = [];
  const hashed: KnownHostsLine[] = [];

  const lines = knownHostsLines(text);
  for (const line of lines) {
    if (line.names.startsWith("|1|")) hashed.push(line);
    else if (/[*?!]/.test(line.names)) patterns.push(line);
    else for (const name of new Set(line.names.toLowerCase().split(","))) addToGroup(named, name, line);
  }
  return { text: lines.map(formatKnownHostsLine).join(""), named, patterns, hashed };
}

/** Looks up the known_hosts entries for an address and port. */
export function lookUpHostIdentity(hosts: KnownHosts, address: string, port: number): HostIdentity {
  const plain = address.toLowerCase();
  const exact = knownHostName(address, port);
  const found = matching(hosts, exact);

  // A `@revoked` line does not count as an entry for the host.
  const isListed = found.some(({ marker }) => marker !== "revoked");
  const other = isListed || port === 22 ? [] : matching(hosts, plain);
  const lines = [...found, ...other];
  const keys = (marker: KnownHostsLine["marker"]) =>
    lines.filter((line) => line.marker === marker).map((line) => line.key);

  return {
    keys: keys(null),
    revoked: keys("revoked"),
    authorityOnly: keys(null).length === 0 && keys("cert-authority").length > 0,
    withoutPort: other.length > 0,
  };
}

/** Returns true if known_hosts can identify the host, by a key or by a certificate authority. */
export function isIdentified({ keys, authorityOnly }: HostIdentity): boolean {
  return keys.length > 0 || authorityOnly;
}

export function verifyHostKey(identity: HostIdentity, presented: PublicKey): HostVerdict {
  const isPresented = (key: PublicKey) => key.base64 === presented.base64;
  if (identity.revoked.some(isPresented)) return "revoked";
  if (identity.keys.some(isPresented)) return "known";
  return identity.keys.length === 0 || identity.withoutPort ? "unknown" : "changed";
}

/** Returns true if the two hosts have a host key in common. */
export function haveCommonHostKey(one: HostIdentity, other: HostIdentity): boolean {
  return one.keys.some(({ base64 }) => other.keys.some((key) => key.base64 === base64));
}

function matching(hosts: KnownHosts, name: string): readonly KnownHostsLine[] {
  return [
    ...(hosts.named.get(name) ?? []),
    ...hosts.patterns.filter((line) => matchesPatterns(line.names, name)),
    ...hosts.hashed.filter((line) => isHashOf(line.names, name)),
  ];
}

/**
 * Matches a name against comma-separated patterns. A matching negated pattern excludes the line regardless of its
 * position.
 */
function matchesPatterns(patterns: string, name: string): boolean {
  let matches = false;
  for (const pattern of patterns.toLowerCase().split(",")) {
    const negated = pattern.startsWith("!");
    if (!matchesPattern(negated ? pattern.slice(1) : pattern, name)) continue;
    if (negated) return false;
    matches = true;
  }
  return matches;
}

/**
 * Matches `*` and `?` wildcards without exponential backtracking, since patterns come from the repository. Brackets are
 * literal, as in `[node]:2222`.
 */
function matchesPattern(pattern: string, name: string): boolean {
  let star = -1;
  let resume = 0;
  let at = 0;

  let position = 0;
  while (position < name.length) {
    if (pattern[at] === "*") {
      star = at++;
      resume = position;
    } else if (at < pattern.length && (pattern[at] === "?" || pattern[at] === name[position])) {
      at++;
      position++;
    } else if (star !== -1) {
      at = star + 1;
      position = ++resume;
    } else return false;
  }

  while (pattern[at] === "*") at++;
  return at === pattern.length;
}
