import { copyFileSync, mkdirSync } from "node:fs";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { installCondaPackages } from "../../conda-packages.ts";

export interface Container {
  readonly service: string;
  readonly id: string;
  readonly imageId: string;
  /** Such as `running`, `restarting` or `exited`. */
  readonly state: string;
  /** Null without a health check. */
  readonly health: string | null;
  readonly restarts: number;
  readonly startedAt: string;
}

/** Runs a script on the node as root, and returns its output. Every command in it must succeed. */
export async function sh(node: FleetNode, script: string, timeoutMs = 120_000): Promise<string> {
  const { code, stdout, stderr } = await node.exec(`set -e\n${script}`, { timeoutMs });
  if (code !== 0) throw new Error(`${node.name}: exit ${code}: ${stderr}${stdout}\n${script}`);
  return stdout.trim();
}

/** Asks the engine for the containers of a project, including stopped ones, in the order of their services' names. */
export async function listContainers(node: FleetNode, project: string): Promise<Container[]> {
  const ids = `docker ps -aq --filter label=com.docker.compose.project=${project}`;
  const inspected = JSON.parse((await sh(node, `ids=$(${ids}); [ -z "$ids" ] || docker inspect $ids`)) || "[]");
  const containers: Container[] = inspected.map(({ Id, Image, Config, State, RestartCount }) => ({
    service: Config.Labels["com.docker.compose.service"],
    id: Id,
    imageId: Image,
    state: State.Status,
    health: State.Health?.Status || null,
    restarts: RestartCount,
    startedAt: State.StartedAt,
  }));
  return containers.sort((a, b) => a.service.localeCompare(b.service));
}

/** Moves Docker's data to a disk that `fillDockerDisk` can fill. It restarts Docker, and a reboot loses the data. */
export async function useFillableDisk(node: FleetNode): Promise<void> {
  await sh(
    node,
    `systemctl stop docker.socket docker containerd
mkdir /run/fillable && mount -t tmpfs -o size=2g tmpfs /run/fillable
for name in docker containerd; do cp -a /var/lib/$name /run/fillable && mount --bind /run/fillable/$name /var/lib/$name; done
systemctl start docker`,
  );
}

/** Leaves no free block on Docker's disk, and does not disturb containers. Returns a function that frees it again. */
export async function fillDockerDisk(node: FleetNode): Promise<() => Promise<void>> {
  await sh(
    node,
    `mountpoint -q /run/fillable || { echo 'call useFillableDisk first' >&2; exit 1; }
mount -o remount,size=$(($(df -k --output=used /run/fillable | tail -n 1) + 1024))k /run/fillable
! cat /dev/zero >/run/fillable/filler 2>/dev/null`,
  );
  return async () => void (await sh(node, "rm /run/fillable/filler; mount -o remount,size=2g /run/fillable"));
}

/** Turns Docker's engine off for good, and links its socket to Podman's, as Debian's podman-docker does. */
export async function usePodman(node: FleetNode): Promise<void> {
  await sh(
    node,
    `systemctl -q mask --now docker.socket docker.service containerd.service
# Docker leaves a policy that drops forwarded packets.
iptables -P FORWARD ACCEPT
# Podman's name server needs this file.
touch /etc/resolv.conf
echo 'L+ /run/docker.sock - - - - /run/podman/podman.sock' >/etc/tmpfiles.d/podman-docker.conf
systemd-tmpfiles --create podman-docker.conf
systemctl -q enable --now podman.socket`,
  );
}

/** Installs conda-forge's Compose as the plugin that `docker compose` finds before Debian's. Its version reads `dev`. */
export async function useCompose(node: FleetNode, version: string): Promise<void> {
  const prefix = await installCondaPackages([`docker-compose=${version}`]);
  if (prefix === null)
    throw new Error(`could not install Compose ${version} from conda-forge with micromamba or conda`);
  const plugins = `${node.root}/usr/local/lib/docker/cli-plugins`;
  mkdirSync(plugins, { recursive: true });
  copyFileSync(`${prefix}/bin/docker-compose`, `${plugins}/docker-compose`);
}
