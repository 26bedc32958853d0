import { createHash } from "node:crypto";
import { FleetRepository } from "../command-line.ts";
import { type Fleet, type FleetOptions, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";

const FLEET_FILE = "roster/fleet.yaml";

export interface Given {
  readonly payload?: Readonly<Record<string, string>>;
  /** The default is all nodes. */
  readonly nodes?: readonly string[];
  readonly [key: string]: unknown;
}

/** Real nodes, and a repository into which parcels are merged. */
export class ParcelFleet {
  readonly nodes: readonly FleetNode[];
  readonly repository: FleetRepository;
  /** Further variables for rollcall, such as secrets. */
  readonly environment: Record<string, string> = {};
  readonly #fleet: Fleet;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    this.nodes = fleet.nodes;
    this.repository = new FleetRepository(fleet, this.environment);
    this.repository.writeFleet({});
    this.repository.write({
      [FLEET_FILE]: "version: 3\ncounters: written\ngeneration: 1\nsignatures: off\ndefaults: { user: ops }\n",
    });
    this.repository.commit();
  }

  static async start(
    id: string,
    nodes: number,
    extraPackages?: readonly string[],
    suite?: string,
    light = false,
  ): Promise<ParcelFleet> {
    return new ParcelFleet(
      await startFleet({ id, nodes, suite, light, ...(extraPackages === undefined ? {} : { extraPackages }) }),
    );
  }

  /** Starts nodes whose power cuts lose what was not flushed. */
  static async startOnDisks(options: FleetOptions): Promise<ParcelFleet> {
    return new ParcelFleet(await startFleet({ disk: "ext4", ...options }));
  }

  async stop(): Promise<void> {
    this.repository.remove();
    await this.#fleet.stop();
  }

  get knownHostsFile(): string {
    return this.#fleet.knownHostsFile;
  }

  get canary(): FleetNode {
    const [node] = this.nodes;
    if (node === undefined) throw new Error("there is no node");
    return node;
  }

  /** Merges a parcel with the registration that `register` would write, but without its signature and checks. */
  merge(id: string, { payload = {}, nodes, ...manifest }: Given): void {
    const hashes = Object.entries(payload).map(([name, text]) => [
      name,
      `sha256:${createHash("sha256").update(text).digest("hex")}`,
    ]);
    const targets = nodes ?? this.nodes.map(({ name }) => name);
    this.change({
      [`parcels/${id}/parcel.yaml`]: JSON.stringify({
        id,
        title: "A change",
        targets: ["all"],
        payload: Object.fromEntries(hashes),
        ...manifest,
      }),
      [`parcels/${id}/registration.yaml`]: JSON.stringify({
        generation: String(this.generation + 1),
        by: "octocat",
        at: new Date().toISOString(),
        targets,
      }),
      ...Object.fromEntries(Object.entries(payload).map(([name, text]) => [`parcels/${id}/payload/${name}`, text])),
    });
  }

  /** Commits these files with the next generation, together with any earlier edits in the working tree. */
  change(files: Readonly<Record<string, string>>): void {
    const fleet = this.repository.read(FLEET_FILE);
    this.repository.write({ [FLEET_FILE]: fleet.replace(/^generation: .*$/m, `generation: ${this.generation + 1}`) });
    this.repository.write(files);
    this.repository.commit();
  }

  /** Runs rollcall and returns stdout and stderr as one line. */
  async run(...words: string[]): Promise<{ readonly code: number | null; readonly text: string }> {
    const { code, stdout, stderr } = await this.repository.rollcall(...words);
    return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
  }

  get generation(): number {
    return Number(/^generation: (\d+)$/m.exec(this.repository.read(FLEET_FILE))?.[1]);
  }

  async everywhere(command: string): Promise<readonly string[]> {
    return Promise.all(this.nodes.map(async (node) => (await node.exec(command)).stdout));
  }
}
