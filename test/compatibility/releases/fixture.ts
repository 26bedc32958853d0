import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { fileURLToPath } from "node:url";
import type { Fleet } from "../../fleet/fleet.ts";
import { relay } from "../../support/embedded/relay.ts";

/** The releases that ran the scenario in `write-fixture.ts`. Later ones ran that of `../full-fleet/`. */
export const EARLY_RELEASES = ["6bb5089", "c8a4ab4a"] as const;
/** The commit of each later release. */
export const RELEASE_COMMITS = {
  "0.2.0": "be11443d",
  "0.3.0": "244d970d",
  "0.4.0": "15b91e3c",
  "0.5.0": "e47b3af6",
  "0.6.0": "74424224",
  "0.7.0": "3a0a9b06",
  "0.8.0": "ea487b50",
  "0.9.0": "ee2a3494",
  "0.10.0": "c9032545",
} as const;
export type ReleaseVersion = keyof typeof RELEASE_COMMITS;
export const STORED_FORMATS: Readonly<Record<ReleaseVersion, number>> = {
  "0.2.0": 2,
  "0.3.0": 3,
  "0.4.0": 4,
  "0.5.0": 5,
  "0.6.0": 6,
  "0.7.0": 7,
  "0.8.0": 7,
  "0.9.0": 7,
  "0.10.0": 7,
};

export function isAtLeast(version: ReleaseVersion, earliest: ReleaseVersion): boolean {
  const versions = Object.keys(RELEASE_COMMITS);
  return versions.indexOf(version) >= versions.indexOf(earliest);
}

export const RELEASES = [...EARLY_RELEASES, ...Object.values(RELEASE_COMMITS)] as const;
export type Release = (typeof RELEASES)[number];

export const SECRETS = { APP_KEY: "a-value-for-tests" };

export function fixturePath(release: Release, file: string): string {
  return fileURLToPath(new URL(`${release}/${file}`, import.meta.url));
}

export const PORT = 22036;

export function addressOf(release: Release, index: number): string {
  return `127.36.${RELEASES.indexOf(release)}.${index + 1}`;
}

export interface FixedAddresses {
  readonly knownHosts: string;
  /** The name of the node for each connection made so far. */
  readonly contacted: string[];
  close(): void;
}

/** Observed state names addresses, and test nodes get new ones on each start. These forwarders give them the fixture's addresses. */
export async function forwardTo(fleet: Fleet, release: Release): Promise<FixedAddresses> {
  const contacted: string[] = [];
  const servers = fleet.nodes.map((node, index) =>
    createServer({ noDelay: true }, (client: Socket) => {
      contacted.push(node.name);
      relay(client, connect({ host: node.address, port: node.port, noDelay: true }));
    }).listen(PORT, addressOf(release, index)),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  return {
    knownHosts: fleet.nodes
      .map(({ hostKey }, index) => `[${addressOf(release, index)}]:${PORT} ${hostKey.type} ${hostKey.base64}\n`)
      .join(""),
    contacted,
    close: () => {
      for (const server of servers) server.close();
    },
  };
}
