import { expect } from "vitest";
import { FleetRepository, type Ran } from "../../../fleet/command-line.ts";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import type { ComposeFleet } from "./compose-fleet.ts";
import { listContainers } from "./docker-node.ts";
import { LOGIN, REGISTRY } from "./registry.ts";

export const DB_PASSWORD = "first pa$$word'1";

const DEFAULTS = {
  tag: "1.0",
  greeting: "hello",
  message: "one",
  /** How often the database's health is checked. */
  intervals: "interval: 1s",
  /** More keys of the service `app`, more services, and more keys of the resource and of the role. */
  app: "",
  services: `  worker: { <<: *app, command: [app, worker], container_name: worker }\n`,
  stack: "",
  role: "",
  isDeclared: true,
};

export type ShopSettings = typeof DEFAULTS;

/** A fleet repository whose one role runs an application with its database. */
export class Shop {
  readonly secrets: Record<string, string> = { DB_PASSWORD, REGISTRY_PASSWORD: LOGIN.password };
  readonly repository: FleetRepository;
  /** All that rollcall has printed. */
  output = "";
  #settings = DEFAULTS;
  #version = 0;

  constructor(fleet: ComposeFleet) {
    this.repository = new FleetRepository(fleet, this.secrets);
    this.repository.writeFleet({ shop: "" });
  }

  /** Commits a new version of the role, which differs from the last one in these settings. */
  commit(settings: Partial<ShopSettings> = {}): void {
    this.#settings = { ...this.#settings, ...settings };
    this.#version += 1;
    const { message, intervals, app, services } = this.#settings;
    this.repository.write({
      "roster/fleet.yaml": `version: 3
counters: written
generation: ${this.#version}
defaults: { user: ops, connect_timeout: 10s, step_timeout: 120s }
rollout: { health_wait: 300ms, health_timeout: 20s }
secrets: { env: [DB_PASSWORD, REGISTRY_PASSWORD] }
`,
      "host-roles/shop.yaml": this.#role(),
      "host-roles/shop/files/shop/message": `${message}\n`,
      "host-roles/shop/files/shop/compose.yaml": `x-app: &app
  image: ${REGISTRY}/app:\${TAG}
  restart: unless-stopped
services:
  db:
    image: ${REGISTRY}/postgres:17
    restart: unless-stopped
    environment: { POSTGRES_PASSWORD: "\${DB_PASSWORD}" }
    volumes: [data:/var/lib/postgresql/data, socket:/var/run/postgresql]
    healthcheck: { test: pg_isready -h 127.0.0.1, ${intervals}, start_period: 60s }
  app:
    <<: *app
    depends_on: { db: { condition: service_healthy } }
    environment: [GREETING, DB_HOST=db, "DB_PASSWORD=\${DB_PASSWORD}"]
    ports: ["80:8000"]
    volumes: ["./message:/etc/app/message:ro"]
    ${app}
${services}volumes: { data: {}, socket: {} }
`,
    });
    this.repository.commit();
  }

  #role(): string {
    const { tag, greeting, stack, role, isDeclared } = this.#settings;
    const head = `role: shop\ndescription: The shop.\nversion: ${this.#version}\non_release: remove\n${role}\n`;
    if (!isDeclared) return `${head}resources: []\n`;
    return `${head}health: [{ http_ok: "http://127.0.0.1/" }]
resources:
  - type: compose
    name: shop
    source: shop
    env: { TAG: "${tag}", GREETING: ${greeting}, DB_PASSWORD: { secret_ref: "env:DB_PASSWORD" } }
    registries: { "${REGISTRY}": { user: ${LOGIN.user}, password: { secret_ref: "env:REGISTRY_PASSWORD" } } }
    ${/holds_data|rollback_data/.test(stack) ? "" : "holds_data: [db]"}
    ${stack}
`;
  }

  /** Runs a command, expects its exit code, and returns all that it printed. */
  async run(code: number, ...words: string[]): Promise<string> {
    const ran: Ran = await this.repository.rollcall(...words);
    const printed = ran.stdout + ran.stderr;
    this.output += printed;
    expect(ran.code, printed).toBe(code);
    return printed.replace(/\s+/g, " ");
  }

  change(code: number, settings: Partial<ShopSettings>): Promise<string> {
    this.commit(settings);
    return this.run(code, "reconcile");
  }
}

/** Returns the application's answer. */
export async function pageOf(node: FleetNode): Promise<string> {
  return (await (await fetch(`http://${node.address}/`, { headers: { connection: "close" } })).text()).trim();
}

/** Returns each service's container id and start time, which change if it is created or started again. */
async function instancesOf(node: FleetNode): Promise<Record<string, string>> {
  const containers = await listContainers(node, "shop");
  return Object.fromEntries(containers.map(({ service, id, startedAt }) => [service, `${id} ${startedAt}`]));
}

/** Returns the services whose containers were created, started or removed while `act` ran. */
export async function touchedBy(node: FleetNode, act: () => Promise<unknown>): Promise<string[]> {
  const before = await instancesOf(node);
  await act();
  const after = await instancesOf(node);
  return Object.keys({ ...before, ...after })
    .filter((service) => before[service] !== after[service])
    .sort();
}
