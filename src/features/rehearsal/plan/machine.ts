/** A throwaway machine that stands for one node. */
export interface Machine {
  /** The node's name in the change, followed by its name in the base if the change renames it. */
  readonly names: readonly [string, ...string[]];
  readonly hostname: string;
  readonly image: string;
  /** The node's IP addresses from the roster. Those that only work from one place, such as loopback, are left out. */
  readonly addresses: readonly string[];
  /** The names under which other machines find this one. */
  readonly hostNames: readonly string[];
  readonly sshPorts: readonly number[];
  readonly logins: readonly string[];
  /** The files in /proc/sys that its roles set. */
  readonly sysctls: readonly string[];
}

/** A server that machines may connect to. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Decides what machines can reach besides each other. */
export interface NetworkRules {
  /** The servers that machines may reach, in addition to the package mirrors of their images. */
  readonly allowed: readonly Endpoint[];
  /** The hosts that may have a loopback, private or link-local address. */
  readonly mayBePrivate: readonly string[];
  /** The addresses and names of all nodes. No connection to them leaves the machines' own network. */
  readonly roster: readonly string[];
  /** The names by which machines may refer to nodes. Each resolves, even if its node is not booted. */
  readonly nodeNames: readonly string[];
  readonly controllerAddress: string | null;
}

/** Returns the server of an HTTP URL, or nothing for any other text. */
export function endpointsOfUrl(url: string): readonly Endpoint[] {
  const [, scheme, host, port] = /^(https?):\/\/(?:[^/@]*@)?([a-z0-9.-]+)(?::(\d{1,5}))?(?:[/?#]|$)/i.exec(url) ?? [];
  if (host === undefined) return [];
  return [{ host: host.toLowerCase(), port: Number(port ?? (scheme?.toLowerCase() === "http" ? 80 : 443)) }];
}
