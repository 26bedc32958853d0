import { expect } from "vitest";
import type { FleetNode } from "./fleet-node.ts";
import { ParcelFleet } from "./parcels/parcel-fleet.ts";

export interface Said {
  readonly code: number;
  /** Both streams, with whitespace collapsed. */
  readonly text: string;
}

const FLEET_FILE = `version: 3
counters: written
generation: 1
signatures: off
defaults: { user: ops, confirm_wait: 60s }
rollout: { health_wait: 100ms }
`;

/** One real node whose base role a test rewrites and rolls out through the command line. */
export class RoleFleet {
  readonly fleet: ParcelFleet;
  readonly node: FleetNode;
  #version = 0;

  constructor(fleet: ParcelFleet) {
    this.fleet = fleet;
    this.node = fleet.canary;
    fleet.repository.write({ "roster/fleet.yaml": FLEET_FILE });
  }

  static async start(id: string, extraPackages?: readonly string[], suite?: string): Promise<RoleFleet> {
    return new RoleFleet(await ParcelFleet.start(id, 1, extraPackages, suite));
  }

  merge(resources: readonly object[], keys: object = {}): void {
    this.#version += 1;
    // Each test of a file declares only its own resources, and relies on those of earlier tests staying.
    const role = {
      role: "host",
      version: String(this.#version),
      description: "Base.",
      on_release: "keep",
      resources,
      ...keys,
    };
    this.fleet.change({ "host-roles/host.yaml": JSON.stringify(role) });
  }

  async rollcall(...words: string[]): Promise<Said> {
    const { code, stdout, stderr } = await this.fleet.repository.rollcall(...words);
    return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
  }

  async applies(resources: readonly object[], keys: object = {}): Promise<void> {
    this.merge(resources, keys);
    const { code, text } = await this.rollcall("reconcile");
    expect(code, text).toBe(0);
  }

  /** Expects the rollout to fail with this message. */
  async fails(resources: readonly object[], message: string | RegExp, keys: object = {}): Promise<void> {
    this.merge(resources, keys);
    const { code, text } = await this.rollcall("reconcile");
    expect(text, text).toMatch(message);
    expect(code, text).toBe(1);
  }

  /** Runs a command on the node as root, which must succeed. */
  async sh(command: string): Promise<string> {
    const { code, stdout, stderr } = await this.node.exec(command, { timeoutMs: 120_000 });
    expect(code, `${stderr}${stdout}\n${command}`).toBe(0);
    return stdout.trim();
  }
}

/** A resource that always fails, to force a rollback. */
export const FAILING = { type: "file", path: "/srv/failing", content: "x", owner: "nosuch" };
