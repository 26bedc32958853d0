import { unitKey } from "../../../src/model/node/node-query.ts";
import { contentText } from "../../../src/model/text-content.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { FleetDesk } from "../workspace/fleet-desk.ts";
import { fleetFile, nodeFile } from "./upgrade-desk.ts";
import { installed, upgradeFiles } from "./upgrade-files.ts";

export const CONFIG = "/etc/api/config.toml";

export const BREAKING = {
  state_compatibility: { migration_type: "breaking" },
  recovery_plan: "Restore the snapshot.",
  acknowledge_state_risk: "true",
  strategy: { type: "canary" },
};

const ROLE = JSON.stringify({
  role: "api",
  version: "1",
  description: "Installs the first version.",
  resources: [
    { type: "directory", path: "/etc/api" },
    { type: "directory", path: "/usr/local/bin", parents: "true" },
    { type: "file", path: CONFIG, content: "auth=off\n", create_only: "true" },
    { type: "file", path: "/usr/local/bin/api", content: "api 1.0.0", mode: "0755", create_only: "true" },
    { type: "file", path: "/etc/systemd/system/api.service", content: "[Service]\nExecStart=/usr/local/bin/api\n" },
    { type: "systemd_unit", name: "api.service", state: "started" },
  ],
});

/** A fleet whose role installs version 1.0.0 of a service. Its nodes report the version that they really have. */
export class UpgradeStory {
  readonly desk: FleetDesk;
  /** Every start of the service, as `NODE VERSION`. */
  readonly starts: string[] = [];
  /** The starts that fail, as `NODE VERSION`. */
  readonly crashing = new Set<string>();
  onStart: (node: string, version: string) => void = () => {};
  readonly #versions = ["1.0.0"];
  readonly #withdrawn: object[] = [];
  #generation = 1;
  #machines = 0;

  constructor(names: readonly string[] = ["n1", "n2", "n3"]) {
    const nodes = names.map((name) => [`roster/nodes/${name}.yaml`, nodeFile(name, { roles: ["api"] })]);
    this.desk = new FleetDesk(names, {
      "roster/fleet.yaml": fleetFile(1),
      "roster/profiles/api.yaml": upgradeFiles()["roster/profiles/api.yaml"] ?? "",
      "host-roles/api.yaml": ROLE,
      ...Object.fromEntries(nodes),
    });
    for (const name of names) this.rebuild(name);
  }

  static async start(names?: readonly string[]): Promise<UpgradeStory> {
    const story = new UpgradeStory(names);
    await story.desk.reconcile();
    return story;
  }

  rebuild(name: string): void {
    const node = debianNode({ name: `${name}-${++this.#machines}` });
    node.saying.get = (key) => (key === "version:api" ? this.#versionOn(node) : undefined);
    const where = (): boolean => {
      const version = this.#versionOn(node) ?? "none";
      this.starts.push(`${name} ${version}`);
      this.onStart(name, version);
      return this.crashing.has(`${name} ${version}`);
    };
    node.crashing.set(unitKey({ name: "api.service", user: null }), { afterMs: 1, says: "", where });
    this.desk.nodes.set(name, node);
  }

  commit(files: Readonly<Record<string, string>> = {}, fleet: object = {}): void {
    const more = { ...(this.#withdrawn.length > 0 && { withdrawn: this.#withdrawn }), ...fleet };
    this.desk.merge({ ...files, "roster/fleet.yaml": fleetFile(++this.#generation, more) });
  }

  /** Merges an upgrade. With `config`, it also writes that line to the config file. */
  merge(version: string, keys: object = {}, config?: string): void {
    this.#versions.push(version);
    const more = { ...keys, ...(config && { config_changes: [{ path: CONFIG, template: "config" }] }) };
    const templates = config === undefined ? {} : { config: `${config}\n` };
    this.commit(upgradeFiles({ version, generation: this.#generation + 1, more, templates }));
  }

  async apply(version: string, keys: object = {}, config?: string) {
    this.merge(version, keys, config);
    return this.desk.reconcile();
  }

  async rollBack(version: string) {
    await this.desk.signal("rollback", `parcel:${version}`, { reason: "bad", allowIrreversible: true });
    return this.desk.reconcile();
  }

  withdraw(parcel: string): void {
    this.#withdrawn.push({ parcel, reason: "wrong", by: "octocat", at: "2026-11-30" });
    this.commit();
  }

  setDown(name: string, isDown: boolean): void {
    const down = isDown ? { down: { since: "2026-11-30", reason: "repair", by: "octocat" } } : {};
    this.commit({ [`roster/nodes/${name}.yaml`]: nodeFile(name, { roles: ["api"], ...down }) });
    const others = this.desk.faults.filter(({ node }) => node !== name);
    this.desk.faults = isDown ? [...others, { node: name, fault: "unreachable" }] : others;
  }

  /** Returns each node's program and config, as read from the machine. */
  running(): string[] {
    return [...this.desk.nodes.values()].map((node) => {
      const config = node.files.get(CONFIG);
      return `${this.#versionOn(node)} ${config?.type === "file" ? contentText(config.content).trim() : ""}`;
    });
  }

  startsOn(name: string): string[] {
    return this.starts.flatMap((one) => (one.startsWith(`${name} `) ? one.slice(name.length + 1) : []));
  }

  #versionOn(node: MemoryNode): string | undefined {
    return [installed(node, this.#versions)].find((one) => one !== "other");
  }
}
