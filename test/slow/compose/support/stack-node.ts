import { existsSync, readFileSync, rmSync } from "node:fs";
import { expect } from "vitest";
import { FleetRepository } from "../../../fleet/command-line.ts";
import { type ComposeFleet, startComposeFleet } from "./compose-fleet.ts";
import { sh } from "./docker-node.ts";
import { logIn, REGISTRY } from "./registry.ts";

/** Files by their paths below `stacks/`. A map is written as JSON, which is YAML too. */
type Files = Readonly<Record<string, string | object>>;

const textOf = (file: string | object) => (typeof file === "string" ? file : JSON.stringify(file));

export const service = (keys: object = {}) => ({ image: `${REGISTRY}/app:1`, restart: "always", ...keys });

/** One real node, and a repository that keeps its stacks in `stacks/`. */
export class StackNode {
  readonly secrets = { KEY: "the-first-key" };
  /** The test application under a database's name. */
  readonly database = `${REGISTRY}/mariadb:11`;
  readonly fleet: ComposeFleet;
  readonly repository: FleetRepository;
  readonly #roles: Record<string, string> = {};

  private constructor(fleet: ComposeFleet) {
    this.fleet = fleet;
    this.repository = new FleetRepository(fleet, this.secrets);
  }

  static async start(id: string, packages: readonly string[] = []): Promise<StackNode> {
    const node = new StackNode(await startComposeFleet(id, 1, packages));
    await Promise.all([node.fleet.registry.pushApp("1"), logIn(node.fleet.nodes[0])]);
    await node.sh(`docker pull -q ${REGISTRY}/app:1; docker tag ${REGISTRY}/app:1 ${node.database}`);
    return node;
  }

  sh(script: string): Promise<string> {
    return sh(this.fleet.nodes[0], script);
  }

  /** Writes a checkout of the account `deploy` on the node, and starts its stacks without rollcall. */
  async startByHand(directory: string, files: Files, stacks: readonly string[]): Promise<void> {
    for (const [name, file] of Object.entries(files)) {
      const path = `${directory}/${name}`;
      await this.sh(`mkdir -p $(dirname ${path}); echo ${btoa(textOf(file))} | base64 -d >${path}`);
    }
    await this.sh(`chown -R deploy: ${directory}`);
    for (const name of stacks) await this.sh(`cd ${directory}/${name}; docker compose up -d 2>&1`);
  }

  writeRole(role: string, resources: readonly object[], keys: object = {}): void {
    this.#roles[role] = JSON.stringify({ role, description: "Test.", resources, ...keys });
  }

  deleteRole(role: string): void {
    delete this.#roles[role];
    rmSync(`${this.repository.directory}/host-roles/${role}.yaml`);
  }

  /** Writes the roles and these files into the working tree and the index. */
  write(files: Files = {}, stepTimeout = "180s"): void {
    const { repository } = this;
    // The first edit by a command gives the fleet its id.
    const path = `${repository.directory}/roster/fleet.yaml`;
    const id = existsSync(path) ? /\bid: "?(\w{32})/.exec(readFileSync(path, "utf8"))?.[1] : undefined;

    repository.writeFleet(this.#roles);
    repository.write({
      "roster/fleet.yaml": `version: 3
counters: derived
generation: 1
defaults: { user: ops, connect_timeout: 30s, step_timeout: ${stepTimeout} }
rollout: { health_wait: 300ms }
secrets: { env: [KEY] }
${id === undefined ? "" : `fleet: { id: "${id}" }\n`}`,
    });
    for (const [name, file] of Object.entries(files)) repository.write({ [`stacks/${name}`]: textOf(file) });
    repository.git("add", "-A");
  }

  merge(code: number, files: Files = {}, stepTimeout?: string): Promise<string> {
    this.write(files, stepTimeout);
    this.repository.commit();
    return this.run(code, "reconcile");
  }

  /** Runs a command, expects its exit code, and returns all that it printed. */
  async run(code: number, ...words: string[]): Promise<string> {
    const { stdout, stderr, code: actual } = await this.repository.rollcall(...words);
    expect(actual, stdout + stderr).toBe(code);
    return (stdout + stderr).replace(/\s+/g, " ");
  }

  async stop(): Promise<void> {
    this.repository.remove();
    await this.fleet.stop();
  }
}
