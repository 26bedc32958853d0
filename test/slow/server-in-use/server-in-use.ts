import { cpSync, readFileSync } from "node:fs";
import { DOCKER_LAYER, type Fleet, startFleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { buildLayers } from "../compose/support/registry.ts";
import { Traffic } from "./traffic.ts";

/** The parts, in the order in which they are set up. README.md describes them. */
const PARTS = ["accounts", "docker", "container", "project", "postgresql", "nginx", "ufw", "ssh"] as const;
export type Part = (typeof PARTS)[number];

const NEEDS: Partial<Record<Part, readonly Part[]>> = { container: ["docker"], project: ["accounts", "docker"] };

/** Every selection of parts shares one image, in which the other parts' services are turned off. */
const PACKAGES = ["postgresql", "nginx", "ufw", "cron", "wireguard-tools", "wireguard-go"];

/**
 * Commands for the client, which succeed only if the part on `$SERVER` answers with its data. Each runs four times a
 * second, and curl takes much longer to start than BusyBox.
 */
const REQUESTS: Partial<Record<Part, string>> = {
  container: 'busybox wget -T 5 -qO- "http://$SERVER:8081/" | grep file=pages',
  project: "busybox wget -T 5 -qO- \"http://$SERVER:8080/\" | grep 'file=uploaded rows=[1-9]'",
  postgresql:
    '/usr/lib/postgresql/17/bin/psql "postgres://crm:crm-password@$SERVER/crm?connect_timeout=5" -c "table customers" | grep first',
  nginx: 'busybox wget -T 5 -qO- "http://$SERVER/" | grep welcome',
};

export interface ServersInUse extends Fleet {
  /** The machine from which requests come. It is not one of `nodes`. */
  readonly client: FleetNode;
  /** Returns the address at which other nodes reach a server or the client. */
  addressOf(node: FleetNode): string;
  /** Keeps requests and queries flowing to a server, by default the first, until `stop` is called. */
  startTraffic(server?: FleetNode): Traffic;
}

export interface ServerOptions {
  readonly id: string;
  /** The default is 1. */
  readonly servers?: number;
  /** The default is all parts. Those that they need are added. */
  readonly parts?: readonly Part[];
  /** Further packages, which need an image of their own. */
  readonly packages?: readonly string[];
}

/** Boots Debian 13 servers that were set up without rollcall, and one client. */
export async function startServersInUse(options: ServerOptions): Promise<ServersInUse> {
  const { id, servers = 1, parts = PARTS, packages = [] } = options;
  const chosen = PARTS.filter((part) => parts.some((one) => one === part || NEEDS[one]?.includes(part)));
  const fleet = await startFleet({
    id,
    nodes: servers + 1,
    suite: "trixie",
    sharedLayers: [DOCKER_LAYER, PACKAGES],
    extraPackages: packages,
  });
  const [nodes, client] = [fleet.nodes.slice(0, servers), fleet.nodes[servers]];
  const addresses = new Map<FleetNode, string>();
  try {
    for (const node of fleet.nodes) addresses.set(node, (await sh(node, "hostname -I")).split(" ")[0]);
    await Promise.all(fleet.nodes.map((node) => setUp(node, addresses.get(client), node === client ? [] : chosen)));
  } catch (error) {
    await fleet.stop();
    throw error;
  }
  const requestsTo = (server: FleetNode): Record<string, string> =>
    Object.fromEntries(
      chosen
        .filter((part) => part in REQUESTS)
        .map((part) => [part, `SERVER=${addresses.get(server)}; ${REQUESTS[part]}`]),
    );
  return {
    ...fleet,
    nodes,
    client,
    addressOf: (node) => addresses.get(node),
    startTraffic: (server = nodes[0]) => new Traffic(client, requestsTo(server)),
  };
}

export async function setUp(node: FleetNode, clientAddress: string, parts: readonly Part[]): Promise<void> {
  if (parts.includes("docker")) cpSync(await buildLayers(), `${node.root}/tmp/layers`, { recursive: true });
  const { code, stderr } = await node.exec(`bash -c "$(cat)" set-up.sh ${clientAddress} ${parts.join(" ")}`, {
    stdin: readFileSync(new URL("set-up.sh", import.meta.url)),
    timeoutMs: 600_000,
  });
  if (code !== 0) throw new Error(`${node.name} could not be set up: ${stderr}`);
}
