import { readFileSync } from "node:fs";
import { expect } from "vitest";
import type { FleetOptions } from "../../../fleet/fleet.ts";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { sh } from "../../compose/support/docker-node.ts";
import { REGISTRY } from "../../compose/support/registry.ts";
import { DataFleet, FLEET_FILE } from "./data-fleet.ts";
import { askShop, Writer } from "./writer.ts";

export interface OrdersOptions {
  /** Whether a job migrates, or the application when it starts. */
  readonly migrates?: "job" | "start";
  readonly keys?: string;
  /** Whether the role sets no `health_timeout`, which would also be the time for which a container may crash. */
  readonly hasDefaultWaits?: boolean;
  readonly rollout?: string;
  readonly databaseTag?: string;
  readonly volume?: string;
  readonly fleetFile?: string;
  /** Replaces the first `reconcile`. */
  readonly setUp?: (data: DataFleet) => Promise<void>;
}

/** The stack of orders-app.sh. It answers on port 80, and through the stack `edge` on port 81. */
function ordersFiles(tag: string, options: OrdersOptions = {}): Record<string, string> {
  const { migrates = "job", keys = "rollback_data: true", rollout = "", databaseTag = "1", volume = "pg" } = options;
  const timeout = tag.endsWith("hang") ? "30s" : "2m";
  const job = `
  migrate:
    <<: *app
    command: [migrate]
    depends_on: { db: { condition: service_healthy } }`;
  return {
    "host-roles/orders.yaml": `role: orders
description: Orders.
health: [{ http_ok: "http://127.0.0.1/cgi-bin/index.cgi" }]
rollout: { ${options.hasDefaultWaits ? "" : "health_timeout: 10s,"} ${rollout} }
resources:
  - { type: compose, name: orders, source: orders, timeout: ${timeout}, modes: { app.sh: "0755" }, ensure_networks: { edge: {} }, ${keys} }
`,
    "host-roles/orders/files/orders/app.sh": readFileSync(new URL("orders-app.sh", import.meta.url), "utf8"),
    "host-roles/orders/files/orders/compose.yaml": `x-app: &app
  image: ${REGISTRY}/stores:${tag}
  volumes: ["./ledger:/data", "./app.sh:/bin/shop:ro", "/run/gate:/gate:ro"]
services:
  db:
    image: ${REGISTRY}/stores:${databaseTag}
    restart: always
    command: [postgres]
    stop_signal: SIGINT
    volumes: ["${volume}:/data", "/var/lib/postgresql/unused"]
    healthcheck: { test: "pg_isready -h 127.0.0.1", interval: 30s, start_period: 60s, start_interval: 300ms }${migrates === "job" ? job : ""}
  app:
    <<: *app
    restart: always
    command: [${migrates === "job" ? "serve" : "migrate-and-serve"}]
    ports: ["80:8000"]
    networks: { default: {}, edge: { aliases: [orders] } }
    healthcheck: { test: "while [ -e /tmp/migrating ]; do sleep 0.1; done; wget -qO- 127.0.0.1:8000/cgi-bin/index.cgi?health", interval: 1s, retries: 3 }
    depends_on: { db: { condition: service_healthy }${migrates === "job" ? ", migrate: { condition: service_completed_successfully }" : ""} }
volumes: { ${volume}: {} }
networks: { edge: { external: true } }
`,
  };
}

const EDGE_FILES = {
  "host-roles/edge.yaml": `role: edge
description: A proxy.
resources: [{ type: compose, name: edge, source: edge, ensure_networks: { edge: {} } }]
`,
  "host-roles/edge/files/edge/compose.yaml": `services:
  proxy:
    image: ${REGISTRY}/stores:1
    restart: always
    init: true
    entrypoint: [nc, -ll, -p, "8000", -e, nc, orders, "8000"]
    ports: ["81:8000"]
    networks: [edge]
networks: { edge: { external: true } }
`,
};

/** A fleet whose first node runs version 1 of the orders. */
export class Orders {
  readonly writer = new Writer(["postgres", "sqlite"]);
  readonly data: DataFleet;
  readonly node: FleetNode;

  private constructor(data: DataFleet) {
    this.data = data;
    [this.node] = data.nodes;
  }

  static async start(id: string, options: OrdersOptions = {}, disk?: FleetOptions["disk"], count = 1): Promise<Orders> {
    const orders = new Orders(await DataFleet.start(id, count, disk));
    const roles = Object.fromEntries(
      orders.data.nodes.map((_, index) => [`n${index + 1}`, ["backup", "edge", "orders"]]),
    );
    if (options.fleetFile !== undefined) orders.data.repository.write({ "roster/fleet.yaml": options.fleetFile });
    orders.data.commit({ ...EDGE_FILES, ...ordersFiles("1", options) }, roles);
    if (options.hasDefaultWaits) orders.data.commit({ "roster/fleet.yaml": FLEET_FILE.replace(/^rollout.*\n/m, "") });
    await (options.setUp?.(orders.data) ?? orders.data.run(0, "reconcile"));
    await orders.writer.order(orders.node.address);
    return orders;
  }

  async merge(tag: string, options?: OrdersOptions): Promise<void> {
    await this.data.registry.pushStores(tag);
    this.data.commit(ordersFiles(tag, options));
  }

  /** Sends orders to the published port and through the proxy while `act` runs. */
  whileOrdering<Result>(act: () => Promise<Result>): Promise<Result> {
    return this.writer.during([this.node.address, `${this.node.address}:81`], act);
  }

  /** Expects this version at both addresses, with these orders in its own schema. */
  async expectRunning(tag: string, wanted?: readonly number[]): Promise<Set<number>> {
    // Docker may still be waiting before it starts the database again.
    await expect.poll(() => askShop(this.node.address, "health").catch(String), { timeout: 120_000 }).toMatch(/^\d+$/);
    for (const address of [this.node.address, `${this.node.address}:81`])
      await expect.poll(() => askShop(address, "").catch(String), { timeout: 120_000 }).toBe(`version=${tag}`);
    expect(await sh(this.node, "docker network ls -q -f name=closed; docker ps -aq -f name=drill")).toBe("");
    return this.writer.expectOrders(this.node.address, wanted);
  }
}
