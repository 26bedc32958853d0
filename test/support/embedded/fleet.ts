import type { NodeSeed } from "../../../src/simulation/adapters/debian-node.ts";
import { Machine, type Ran } from "./machine/machine.ts";
import { type KeyPair, newKeyPair } from "./ssh-keys.ts";
import { type SshServer, startSshServer } from "./ssh-server.ts";

export interface EmbeddedNodePlan extends NodeSeed {
  /** How long one apt call takes, in milliseconds. The default is 0. */
  readonly aptMs?: number;
  /** Whether sudo refuses the login user. */
  readonly refusesSudo?: boolean;
}

/** A node of the embedded fleet, which tests and the demo can reach over SSH or directly. */
export interface EmbeddedNode {
  readonly name: string;
  readonly port: number;
  /** The node's known_hosts line, such as `[127.0.0.1]:PORT ssh-ed25519 …`. */
  readonly knownHostsLine: string;
  readonly machine: Machine;
  /** Runs a script as root without SSH, to inspect or modify the node. */
  shell(script: string): Promise<Ran>;
  /** Stops listening and closes all open connections. */
  unplug(): Promise<void>;
  plugIn(): Promise<void>;
}

export interface EmbeddedFleet {
  /** The nodes in the order in which they were given. */
  readonly nodes: readonly EmbeddedNode[];
  /** The only login user of every node. It may become root with `sudo -n`. */
  readonly user: string;
  /** The SSH key that every node accepts. */
  readonly clientKey: KeyPair;
  node(name: string): EmbeddedNode;
  close(): Promise<void>;
}

const LOGIN = "deploy";

/**
 * Starts simulated nodes in this process, each with an SSH server on its own port of 127.0.0.1. They support enough for
 * check and apply over real connections. README.md in this directory lists the limits.
 */
export async function startEmbeddedFleet(plans: readonly EmbeddedNodePlan[]): Promise<EmbeddedFleet> {
  const clientKey = newKeyPair();
  const servers: SshServer[] = [];
  const nodes: EmbeddedNode[] = [];
  for (const plan of plans) {
    const machine = new Machine(plan, plan.aptMs ?? 0);
    await machine.boot(LOGIN);
    const hostKey = newKeyPair();
    const login = { user: LOGIN, publicKey: clientKey.publicKey, mayBecomeRoot: plan.refusesSudo !== true };
    const server = await startSshServer(machine, hostKey, login);
    servers.push(server);
    nodes.push({
      name: plan.name,
      port: server.port,
      knownHostsLine: `[127.0.0.1]:${server.port} ${hostKey.publicKey}`,
      machine,
      shell: (script) => machine.run(script),
      unplug: () => server.close(),
      plugIn: () => server.listen(),
    });
  }
  return {
    nodes,
    user: LOGIN,
    clientKey,
    node: (name) => {
      const node = nodes.find((one) => one.name === name);
      if (node === undefined) throw new Error(`there is no embedded node ${name}`);
      return node;
    },
    close: async () => {
      await Promise.all(servers.map((server) => server.close()));
    },
  };
}
