import { dataFilePath } from "../../../src/model/data/data-status.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { simulatedImageId } from "../../../src/simulation/stacks/memory-engine.ts";
import { FleetDesk } from "../../support/workspace/fleet-desk.ts";
import { editableText } from "../record-days/shop.ts";

/** What a test changes. `stack` has further keys of the resource, and `services` further services or keys of them. */
export interface MigratingOptions {
  tag: string;
  databaseTag: string;
  volume: string;
  greeting: string;
  backup: object | null;
  stack: object;
  role: object;
  services: Record<string, object>;
}

const CHECKED = { restart: "always", healthcheck: { test: "ready" } };

/** A fleet in memory whose stack has a database, a job that migrates it, and an application. Tags are numbers. */
export class MigratingFleet {
  desk = new FleetDesk([], {});
  readonly options: MigratingOptions = {
    tag: "1",
    databaseTag: "17",
    volume: "pg",
    greeting: "hello",
    backup: { repository: "sftp:vault:backups", password: { secret_ref: "env:KEY" } },
    stack: { rollback_data: "true" },
    role: {},
    services: {},
  };
  /** The tags whose application fails the role's health check, which runs only once the stack has opened. */
  readonly late = new Set<string>();
  readonly #stages: Readonly<Record<string, string>>;
  readonly #tags = new Map<string, string>();
  #generation = 0;

  constructor(stages: Readonly<Record<string, string>> = { n1: "production" }) {
    this.#stages = stages;
    this.desk.secrets = { "env:KEY": "correct-horse", "env:TOKEN": "first-token" };
    for (const name of Object.keys(stages)) {
      const node = debianNode({ name });
      node.engine.state = "running";
      this.#adopt(name, node);
    }
  }

  #adopt(name: string, node: MemoryNode): void {
    node.journal = [];
    node.program = (_node, run) =>
      run === "answers" && this.late.has(this.tagOn(name)) ? { exitCode: 1, output: "500" } : undefined;
    this.desk.nodes.set(name, node);
  }

  clone(): MigratingFleet {
    const copy = new MigratingFleet({});
    Object.assign(copy, { desk: this.desk.clone(), options: this.options, late: this.late });
    for (const [id, tag] of this.#tags) copy.#tags.set(id, tag);
    for (const [name, node] of copy.desk.nodes) copy.#adopt(name, node);
    return copy;
  }

  crashes(tag: string): void {
    for (const { engine } of this.desk.nodes.values())
      engine.crashing.set(simulatedImageId(`app:${tag}`), { afterMs: 0, says: "no such column" });
  }

  /** Asks the machine which version runs. */
  tagOn(name: string): string | undefined {
    const app = this.desk.nodes.get(name).engine.containers.find((one) => one.service === "app" && one.isRunning);
    return this.#tags.get(app?.imageId);
  }

  hasRequest(name: string): boolean {
    return this.desk.nodes.get(name).files.get(dataFilePath("compose:shop", "request")) !== undefined;
  }

  merge(changes: Partial<MigratingOptions> = {}): void {
    const { tag, databaseTag, volume, greeting, backup, stack, role, services } = Object.assign(this.options, changes);
    this.#tags.set(simulatedImageId(`app:${tag}`), tag);
    const own = {
      db: { ...CHECKED, image: `postgres:${databaseTag}`, volumes: [`${volume}:/var/lib/postgresql/data`] },
      migrate: { image: `app:${tag}`, depends_on: ["db"] },
      app: { ...CHECKED, image: `app:${tag}`, ports: ["80:80"], environment: [`GREETING=${greeting}`, "TOKEN"] },
    };
    const names = [...new Set([...Object.keys(own), ...Object.keys(services)])];
    const compose = {
      services: Object.fromEntries(names.map((name) => [name, { ...own[name], ...services[name] }])),
      volumes: { [volume]: {} },
    };
    const env = { TOKEN: { secret_ref: "env:TOKEN" } };
    const policy = "rollback_data" in stack ? {} : { holds_data: ["db"] };
    const resource = { type: "compose", name: "shop", source: "shop", jobs: ["migrate"], env, ...policy, ...stack };
    const manifest = (name: string, keys: object, resources: readonly object[]) => ({
      [`host-roles/${name}.yaml`]: editableText({
        role: name,
        version: name === "shop" ? this.#generation : 1,
        description: "A role.",
        resources,
        ...keys,
      }),
    });
    const stages = [{ name: "staging", match: ["label:env=staging"] }, { name: "production" }];
    const nodeFile = ([name, env]: readonly string[]) => [
      `roster/nodes/${name}.yaml`,
      JSON.stringify({ name, class: "server", address: `${name}.test`, labels: { env }, roles: ["backup", "shop"] }),
    ];
    this.desk.merge({});
    this.#generation++;
    this.desk.files = {
      "roster/fleet.yaml": editableText({
        version: "3",
        generation: this.#generation,
        signatures: "off",
        drift: { heal: "true" },
        secrets: { env: ["KEY", "TOKEN"] },
        ...(Object.values(this.#stages).includes("staging") && { stages }),
      }),
      ...Object.fromEntries(Object.entries(this.#stages).map(nodeFile)),
      ...manifest("backup", {}, backup === null ? [] : [{ type: "backup", ...backup }]),
      ...manifest("shop", { health: ["answers"], ...role }, [resource]),
      "host-roles/shop/files/shop/compose.yaml": JSON.stringify(compose),
    };
  }
}
