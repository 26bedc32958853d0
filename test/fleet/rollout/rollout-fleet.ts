import { readFileSync } from "node:fs";
import { FleetRepository, type Ran, type Running } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { type Snapshot, snapshot } from "../snapshot.ts";
import { WatchedRemote } from "../watched-remote.ts";

/**
 * Two nodes of the majority class and one each of two others. They give a canary, a second single node, and then two at
 * once.
 */
const CLASSES = { n1: "server", n2: "server", n3: "desktop", n4: "box" } as const;
export type Name = keyof typeof CLASSES;
/** The waves expected for these classes. */
export const WAVES: readonly (readonly Name[])[] = [["n1"], ["n3"], ["n2", "n4"]];

/** Logs each invocation. If the test has created /run/held, it signals that it has started and waits to be released. */
const WORK = `#!/bin/sh
echo "$1" >>/root/counts
if [ -p /run/held ]; then
  echo x >/run/held
  read -r _ </run/go
fi
: >"/var/lib/app-$1"
`;

/** Four light nodes with their repository and its remote. Each change is merged as a new role version. */
export class RolloutFleet {
  readonly fleet: Fleet;
  readonly repository: FleetRepository;
  readonly remote: WatchedRemote;
  #version = 0;

  private constructor(fleet: Fleet) {
    this.fleet = fleet;
    this.repository = new FleetRepository(fleet);
    this.remote = new WatchedRemote(this.repository);
  }

  static async start(id: string): Promise<RolloutFleet> {
    const started = new RolloutFleet(await startFleet({ id, nodes: 4, light: true }));
    started.repository.writeFleet({}, ({ name }) => ({ class: CLASSES[name as Name], roles: ["app"] }));
    return started;
  }

  node(name: Name): FleetNode {
    const node = this.fleet.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  }

  /** Merges a new version of the role. `more` is appended to the resources that every version has. */
  merge(content: string, more: readonly object[] = []): void {
    this.#version++;
    const resources = [
      { type: "file", path: "/usr/local/sbin/work", mode: "0755", content: WORK },
      { type: "file", path: "/etc/app.conf", content },
      ...more,
    ];
    const role = { role: "app", version: String(this.#version), description: "Test.", resources };
    const defaults = { user: "ops", step_timeout: "60s", connect_timeout: "10s" };
    const fleet = { version: "3", counters: "written", generation: String(this.#version), defaults };
    this.repository.write({
      "host-roles/app.yaml": JSON.stringify(role),
      "roster/fleet.yaml": JSON.stringify(fleet),
      "roster/known_hosts": readFileSync(this.fleet.knownHostsFile, "utf8"),
    });
    this.remote.merge();
  }

  rollcall(...words: string[]): Promise<Ran> {
    return this.repository.rollcall(...words);
  }

  /** Starts a controller that the test or the remote's hook can kill. */
  start(...words: string[]): Running {
    return this.repository.start(this.remote.pidFile, ...words);
  }

  /** Runs a command on all nodes. */
  async exec(command: string): Promise<readonly string[]> {
    return Promise.all(this.fleet.nodes.map(async (node) => (await node.exec(command)).stdout));
  }

  async snapshots(): Promise<Readonly<Record<string, Snapshot>>> {
    const taken = this.fleet.nodes.map(async (node) => [node.name, await snapshot(node)] as const);
    return Object.fromEntries(await Promise.all(taken));
  }

  async stop(): Promise<void> {
    this.remote.remove();
    this.repository.remove();
    await this.fleet.stop();
  }
}

/** A command resource that must not run twice. It logs each run in /root/counts. */
export function work(name: string): object {
  return { type: "command", run: `/usr/local/sbin/work ${name}`, creates: `/var/lib/app-${name}` };
}

/** Makes a {@link work} step block on this node until it is released. */
export async function holdWork(
  node: FleetNode,
): Promise<{ readonly begun: () => Promise<void>; readonly letGo: () => Promise<void> }> {
  await node.exec("rm -f /run/held /run/go; mkfifo /run/held /run/go");
  return {
    begun: async () => void (await node.exec("cat /run/held")),
    letGo: async () => void (await node.exec("echo x >/run/go; rm -f /run/held /run/go")),
  };
}

/** Kills the controller without letting it clean up. */
export async function killed(run: Running): Promise<void> {
  run.process.kill("SIGKILL");
  await run.ended;
}

/** Waits until no run holds the node's lock. */
export async function untilIdle(node: FleetNode): Promise<void> {
  await node.exec("flock /var/lib/rollcall/lock true");
}
