import { DOCKER_LAYER, type Fleet, type FleetOptions, startFleet } from "../../../fleet/fleet.ts";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { sh } from "./docker-node.ts";
import { buildLayers, REGISTRY, Registry, serveRegistry } from "./registry.ts";

const PODMAN = ["podman", "crun", "netavark", "aardvark-dns"];

/** `ROLLCALL_TEST_IMAGE_STORE=containerd` runs every test of these fleets in the default store of new Docker installations. */
const IMAGE_STORE = process.env.ROLLCALL_TEST_IMAGE_STORE ?? "classic";

export interface ComposeFleet extends Fleet {
  readonly registry: Registry;
  /** The extra node that serves the registry. It is not one of `nodes`. */
  readonly registryNode: FleetNode;
}

/** Boots Debian 13 nodes with Docker, Compose 2, Podman and restic. They trust an empty registry, and nobody is logged in. */
export async function startComposeFleet(
  id: string,
  count: number,
  packages: readonly string[] = [],
  disk: FleetOptions["disk"] = undefined,
  store = IMAGE_STORE,
): Promise<ComposeFleet> {
  const layers = await buildLayers();
  const fleet = await startFleet({
    id,
    nodes: count + 1,
    suite: "trixie",
    disk,
    sharedLayers: [DOCKER_LAYER, ["docker-registry", ...PODMAN, "restic"]],
    extraPackages: packages,
  });
  const [nodes, registryNode] = [fleet.nodes.slice(0, count), fleet.nodes[count]];
  try {
    const [address] = (await sh(registryNode, "hostname -I")).split(" ");
    await Promise.all([serveRegistry(registryNode), ...nodes.map((node) => sh(node, trustRegistry(address, store)))]);
  } catch (error) {
    await fleet.stop();
    throw error;
  }
  return {
    ...fleet,
    nodes,
    registryNode,
    registry: new Registry(registryNode.address, layers, store === "containerd"),
  };
}

export function trustRegistry(address: string, store = IMAGE_STORE): string {
  const settings = {
    "insecure-registries": [REGISTRY],
    features: { "containerd-snapshotter": store === "containerd" },
  };
  return `systemctl -q disable --now docker-registry
echo '${address} ${REGISTRY.split(":")[0]}' >>/etc/hosts
echo '${JSON.stringify(settings)}' >/etc/docker/daemon.json
printf '[[registry]]\\nlocation = "${REGISTRY}"\\ninsecure = true\\n' >/etc/containers/registries.conf.d/test.conf
# Nodes have no cgroup controllers, so Podman's default limit on processes would fail.
printf '[containers]\\npids_limit = 0\\n' >/etc/containers/containers.conf
# After a reload, Docker would use its cached copy of /etc/hosts for some seconds.
systemctl restart docker`;
}
