import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import { FleetNode, type NodeDescription } from "./fleet-node.ts";
import { runProcess } from "./run-process.ts";

export interface FleetOptions {
  /** Lowercase letters, digits and dashes. A fleet that a killed run left under this id is removed first. */
  readonly id: string;
  readonly nodes: number;
  /** Runs sshd as PID 1 without systemd, so that many nodes start quickly. */
  readonly light?: boolean;
  /** Extra Debian packages, such as docker.io. They are installed in a separate image layer. */
  readonly extraPackages?: readonly string[] | undefined;
  /** Lists of packages below `extraPackages`. Each is a layer, which images that start with the same lists share. */
  readonly sharedLayers?: readonly (readonly string[])[];
  /** Mounts the storage that Docker needs, on nodes that install it only after their first boot. */
  readonly getsDocker?: boolean;
  /** The Debian release. The default is bookworm. */
  readonly suite?: string | undefined;
  /** Gives each node a system disk and one at /data with this file system, so that `kill` loses what was not flushed. */
  readonly disk?: "ext4" | "xfs" | undefined;
}

export interface Fleet {
  readonly id: string;
  readonly nodes: readonly FleetNode[];
  /** A private key that every account of every node accepts. */
  readonly keyFile: string;
  readonly knownHostsFile: string;
  /** Removes the nodes and everything created for them. It is safe to call twice. */
  stop(): Promise<void>;
}

/**
 * The extra packages for container and bootstrap tests, which share one image. `fleet.sh image` builds it in advance.
 */
export const RICH_IMAGE = ["docker.io", "iptables", "docker-registry", "cloud-init"];

/** The first shared layer of every Debian 13 image with Docker. */
export const DOCKER_LAYER = ["docker.io", "docker-cli", "docker-compose", "iptables"];

interface Inventory {
  readonly keyFile: string;
  readonly knownHostsFile: string;
  readonly image: string;
  readonly nodes: readonly NodeDescription[];
}

const SCRIPT = fileURLToPath(new URL("./fleet.sh", import.meta.url));
// Two checkouts on one machine may run the same test at once.
const CHECKOUT = createHash("sha256").update(SCRIPT).digest("hex").slice(0, 6);

/** Boots `nodes` nodes, n1 first. The first call on a machine builds the image, in less than a minute. */
export async function startFleet(options: FleetOptions): Promise<Fleet> {
  const id = `${options.id}-${CHECKOUT}`;
  const env: NodeJS.ProcessEnv = { ...process.env, ROLLCALL_FLEET_OWNER: String(process.pid) };
  if (options.suite !== undefined) env.ROLLCALL_FLEET_SUITE = options.suite;
  if (options.getsDocker) env.ROLLCALL_FLEET_GETS_DOCKER = "yes";
  if (options.disk !== undefined) env.ROLLCALL_FLEET_DISK = options.disk;
  const layers = [...(options.sharedLayers ?? []), options.extraPackages ?? []].filter((names) => names.length > 0);
  if (layers.length > 0) env.ROLLCALL_FLEET_EXTRA_PACKAGES = layers.map((names) => names.join(",")).join("/");

  const verb = async (name: string, ...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runProcess(SCRIPT, [name, id, ...args], { env, timeoutMs: 900_000 });
    if (code !== 0) throw new Error(`fleet.sh ${name} ${id} ${args.join(" ")} ended with ${code}: ${stderr.trim()}`);
    return stdout;
  };
  const stop = async (): Promise<void> => {
    await verb("down");
  };

  try {
    await verb("up", String(options.nodes), ...(options.light === true ? ["--light"] : []));
    const read = async (): Promise<Inventory> => JSON.parse(await verb("inventory")) as Inventory;
    const { keyFile, knownHostsFile, image, nodes } = await read();
    const describe = async (name: string): Promise<NodeDescription> => {
      const found = (await read()).nodes.find((node) => node.name === name);
      if (found === undefined) throw new Error(`fleet ${id} has no node ${name}`);
      return found;
    };
    const handle = { keyFile, knownHostsFile, image: image.split(":"), verb, describe };
    return { id, keyFile, knownHostsFile, stop, nodes: nodes.map((node) => new FleetNode(handle, node)) };
  } catch (cause) {
    throw new Error(`fleet ${id} did not start; \`fleet.sh down ${id}\` removes what is left`, { cause });
  }
}
