import { cpSync, readFileSync } from "node:fs";
import { expect } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { offerDebianPackages } from "../debian-packages.ts";

const EXAMPLE_NODES = ["core", "web-01", "web-02", "staging"];
const SECRETS = ["db_password", "api_token", "staging_db_password", "staging_api_token"];
const exampleFile = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

/** The example fleet of this repository on fresh Debian nodes, with one spare machine for web-03. Nothing is applied yet. */
export class ExampleStack {
  /** Everything that rollcall has printed. */
  printed = "";

  static async start(id) {
    const stack = new ExampleStack(await startFleet({ id, nodes: 5 }));
    await stack.#prepare();
    return stack;
  }

  constructor(fleet) {
    this.fleet = fleet;
    this.nodes = Object.fromEntries([...EXAMPLE_NODES, "web-03"].map((name, index) => [name, fleet.nodes[index]]));
    this.repository = new FleetRepository(fleet, { ROLLCALL_AGE_KEY_FILE: `${fleet.keyFile}.age` });
  }

  async #prepare() {
    await offerDebianPackages(this.fleet.nodes, [
      "haproxy",
      "socat",
      "nginx",
      "postgresql",
      "python3",
      "python3-psycopg2",
      "tmux",
    ]);
    for (const directory of ["host-roles", "roster/groups", "roster/profiles", "parcels"])
      cpSync(new URL(`../../../${directory}`, import.meta.url), `${this.repository.directory}/${directory}`, {
        recursive: true,
      });
    const settings =
      "signatures: off\ndefaults: { user: ops, step_timeout: 600s }\nrollout: { health_wait: 1s, health_timeout: 15s }";
    this.repository.write({
      "roster/fleet.yaml": exampleFile("roster/fleet.yaml").replace(/^defaults: .*/m, settings),
      "roster/known_hosts": readFileSync(this.fleet.knownHostsFile, "utf8"),
    });
    for (const name of EXAMPLE_NODES) this.writeNode(name, name);
    await this.succeed("node", "facts", "--write");
    await this.succeed("secret", "keygen", "--output", `${this.fleet.keyFile}.age`);
    for (const name of SECRETS) this.setSecret(name, `zq-${name}`);
    this.repository.commit();
  }

  /** A copy of an example node's file, with the address of a real machine and without facts. */
  writeNode(name, model) {
    const { address, port } = this.nodes[name];
    const text = exampleFile(`roster/nodes/${model}.yaml`)
      .replace(/^name: .*/m, `name: ${name}`)
      .replace(/^address: .*/m, `address: ${address}\nport: ${port}`)
      .replace(/^facts: .*\n/m, "");
    this.repository.write({ [`roster/nodes/${name}.yaml`]: text });
  }

  setSecret(name, value) {
    this.printed += this.repository.pipe(value, "secret", "set", name);
  }

  async rollcall(...words) {
    const result = await this.repository.rollcall(...words);
    this.printed += result.stdout + result.stderr;
    return result;
  }

  async succeed(...words) {
    const { code, stdout, stderr } = await this.rollcall(...words);
    expect(code, stdout + stderr).toBe(0);
  }

  /** Commits these files and reconciles once. Returns a line for each unit on each node that it changed. */
  async merge(files = {}) {
    this.repository.write(files);
    this.repository.commit();
    const { stdout } = await this.rollcall("reconcile", "--json");
    return (
      JSON.parse(stdout).outcomes?.map(({ unit, node, outcome, message }) =>
        `${unit} ${node} ${outcome} ${message}`.trim(),
      ) ?? [stdout]
    );
  }

  async output(node, command) {
    return (await this.nodes[node].exec(command)).stdout.trim();
  }

  async stop() {
    this.repository.remove();
    await this.fleet.stop();
  }
}
