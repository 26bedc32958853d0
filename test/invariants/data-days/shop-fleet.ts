import { dataFilePath } from "../../../src/model/data/data-status.ts";
import { contentText } from "../../../src/model/text-content.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { MemoryRefs } from "../../../src/simulation/adapters/observed/memory-refs.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { type Answer, FleetDesk } from "../../support/workspace/fleet-desk.ts";

export const DATA = "directory:/var/lib/shop";

/** Where the shop can keep its orders: their directory on the node, and the mounts of its stack. */
export const STORAGE = {
  "a data directory": { directory: "/var/lib/shop", volumes: null },
  "a named volume": { directory: "/var/lib/docker/volumes/shop_data", volumes: ["data:/data"] },
  "an image's volume": { directory: "/var/lib/docker/volumes/unnamed", volumes: [] },
  "a mount": { directory: "/srv/shop/data", volumes: ["./data:/data"] },
  "a mount with a file from git": { directory: "/srv/shop/kept", volumes: ["./kept:/data"] },
  "the stack's directory": { directory: "/srv/shop", volumes: [".:/data"] },
  "a path outside the stack": { directory: "/opt/shop", volumes: ["/opt/shop:/data"] },
  "an uncovered path": { directory: "/etc/shop.d", volumes: ["/etc/shop.d:/data"] },
  "no storage": { directory: "/tmp", volumes: [] },
} as const;
export type Storage = keyof typeof STORAGE;

export const SAVED_STORAGE = Object.keys(STORAGE).filter(
  (kind) => kind !== "an uncovered path" && kind !== "no storage",
) as Storage[];

export interface ShopNode {
  name: string;
  readonly aliases: string[];
  readonly stage: string;
  hasRole: boolean;
  lacksBackup?: boolean;
}

/**
 * A fleet in memory whose shop keeps its orders in a directory or a stack. Nodes in memory have no repository, so this class does what
 * restic would do for the requests that rollcall leaves on them.
 */
export class ShopFleet {
  readonly desk = new FleetDesk([], {});
  nodes: ShopNode[] = [];
  role = "shop";
  release = 1;
  storage: Storage = "a data directory";
  /** Further keys of the stack. */
  stack: object = {};
  image = "app:1";
  /** Further mounts of its service. */
  mounts: string[] = [];
  /** Why no repository gives a list, if that is so. */
  outage: string | null = null;
  /** Further keys of both roles. Only the shop gets `drain` and `health`. */
  keys: object = {};
  backup: object | null = { repository: "sftp:vault:backups", password: { secret_ref: "env:KEY" } };
  /** Further keys of the role with the backup. */
  backupKeys: object = {};
  /** Further resources of the role with the backup. */
  beside: object[] = [];
  /** Further resources above the shop's data. */
  above: object[] = [];
  /** The resources of further roles of all nodes, by their names. */
  others: Record<string, object[]> = {};
  /** The orders in the newest snapshot of each repository. */
  readonly saved = new Map<string, string>();
  #generation = 0;
  #machines = 0;

  constructor() {
    const answerRequests = (): void => {
      this.desk.afterVisit = answerRequests;
      for (const node of this.nodes) this.#answerRequest(node);
    };
    answerRequests();
    this.desk.secrets = { "env:KEY": "correct-horse" };
  }

  add(name: string, hasRole: boolean, stage = "production"): ShopNode {
    const node = { name, aliases: [], stage, hasRole };
    this.nodes.push(node);
    this.rebuild(node);
    return node;
  }

  rebuild(node: ShopNode): void {
    const machine = debianNode({ name: `machine-${++this.#machines}` });
    const { engine, values } = machine;
    engine.state = "running";
    this.desk.nodes.set(node.name, machine);

    const getValue = values.get.bind(values);
    values.get = (key) => {
      if (key === "volumes app:1" && this.storage === "an image's volume") return "/data";
      return key === "backed-up" ? this.#listBackups(node) : getValue(key);
    };

    const configure = engine.configurations.set.bind(engine.configurations);
    const mounts = [{ source: "a".repeat(64), target: "/data" }];
    engine.configurations.set = (key, value) =>
      configure(key, this.storage === "an image's volume" ? { ...value, mounts } : value);
    // A simulated snapshot has the storage of the configurations that its node knows.
    configure("saved", {
      replicas: 0,
      ports: [],
      mounts: ["shop_data", "/srv/shop", "/opt/shop"].map((source) => ({ source, target: "" })),
    });
  }

  loseObservedState(): void {
    Object.assign(this.desk.refs, new MemoryRefs());
  }

  #listBackups({ name, aliases }: ShopNode): string {
    return this.outage ?? (this.saved.has(aliases[0] ?? name) ? `data ${this.#data}\ndone` : "done");
  }

  get #data(): string {
    return this.storage === "a data directory" ? DATA : "compose:shop";
  }

  get #orders(): string {
    return `${STORAGE[this.storage].directory}/orders`;
  }

  rename(node: ShopNode, name: string): void {
    this.desk.nodes.set(name, this.desk.nodes.get(node.name));
    this.desk.nodes.delete(node.name);
    node.aliases.push(node.name);
    node.name = name;
  }

  /** Merges the fleet as this object describes it. */
  merge(): void {
    const version = String(++this.#generation);
    const stages = [{ name: "staging", match: ["label:env=staging"] }, { name: "production" }];
    const hasStages = this.nodes.some(({ stage }) => stage === "staging");
    const role = (name: string, resources: readonly object[]) => ({
      [`host-roles/${name}.yaml`]: JSON.stringify({
        role: name,
        version,
        description: "A role.",
        resources,
        ...this.keys,
        ...(name === "backup" && { drain: undefined, health: undefined, ...this.backupKeys }),
      }),
    });
    const nodeFile = ({ name, aliases, stage, hasRole, lacksBackup }: ShopNode) => {
      const roles = [...(lacksBackup ? [] : ["backup"]), ...(hasRole ? [this.role] : []), ...Object.keys(this.others)];
      const address = `${aliases[0] ?? name}.example.org`;
      return [
        `roster/nodes/${name}.yaml`,
        JSON.stringify({ name, aliases, class: "server", address, labels: { env: stage }, roles }),
      ];
    };
    const { volumes } = STORAGE[this.storage];
    const app = { image: this.image, restart: "always", volumes: [...(volumes ?? []), ...this.mounts] };
    const compose = { services: { app }, volumes: { data: {} } };
    this.desk.merge({});
    this.desk.files = {
      "roster/fleet.yaml": JSON.stringify({
        version: "3",
        generation: version,
        signatures: "off",
        secrets: { env: ["KEY"] },
        drift: { heal: "true" },
        ...(hasStages && { stages }),
      }),
      ...Object.fromEntries(this.nodes.map(nodeFile)),
      ...role("backup", this.backup === null ? [] : [{ type: "backup", ...this.backup }, ...this.beside]),
      ...Object.assign({}, ...Object.entries(this.others).map(([name, resources]) => role(name, resources))),
      ...role(this.role, [
        ...this.above,
        volumes === null
          ? { type: "directory", path: "/var/lib/shop", data: { written_by: [] } }
          : { type: "compose", name: "shop", source: "shop", ...this.stack },
        { type: "file", path: "/etc/shop", content: `release ${this.release}` },
      ]),
      ...(volumes && {
        [`host-roles/${this.role}/files/shop/compose.yaml`]: JSON.stringify(compose),
        [`host-roles/${this.role}/files/shop/kept/.gitkeep`]: "",
      }),
    };
  }

  #read({ name }: ShopNode, path: string): string | null {
    const entry = this.desk.nodes.get(name).files.get(path);
    return entry?.type === "file" ? contentText(entry.content) : null;
  }

  /** Asks the machine whether the shop would answer there. */
  serves(node: ShopNode): boolean {
    return this.#read(node, "/etc/shop") !== null && this.#read(node, dataFilePath(this.#data, "handed-over")) === null;
  }

  releaseOn(node: ShopNode): string | null {
    return this.#read(node, "/etc/shop");
  }

  orders(node: ShopNode): string {
    return this.#read(node, this.#orders) ?? "";
  }

  setOrders({ name }: ShopNode, orders: string): void {
    putFile(this.desk.nodes.get(name), this.#orders, orders);
  }

  save(node: ShopNode): void {
    if (this.orders(node) !== "") this.saved.set(node.aliases[0] ?? node.name, this.orders(node));
  }

  /** Types a printed `restore`. */
  type(command: string): Promise<Answer> {
    const words = command
      .replace(/ --reason.*/, "")
      .split(" ")
      .slice(2);
    const option = (name: string): string | null => (words.includes(name) ? words[words.indexOf(name) + 1] : null);
    const unit = words[0].startsWith("role:") ? words.shift() : null;
    return this.desk.restore(words[0], {
      unit,
      from: option("--from"),
      snapshot: option("--snapshot"),
      allowsMissing: words.includes("--allow-missing"),
      isEmpty: words.includes("--empty") || words.includes("--as-is"),
    });
  }

  #answerRequest(node: ShopNode): void {
    if (this.#read(node, dataFilePath(this.#data, "handed-over")) !== null) this.save(node);
    const name = /^repository (.*)/m.exec(this.#read(node, dataFilePath(this.#data, "request")) ?? "")?.[1];
    const first = this.nodes.find((one) => [one.name, ...one.aliases].includes(name))?.aliases[0] ?? name;
    if (name !== undefined) this.setOrders(node, this.saved.get(first) ?? this.saved.get(name) ?? "");
  }
}
