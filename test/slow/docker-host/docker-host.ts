import { copyFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { expect, vi } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet } from "../compose/support/compose-fleet.ts";
import { sh } from "../compose/support/docker-node.ts";
import { logIn, REGISTRY } from "../compose/support/registry.ts";
import { ask, underLoad } from "../compose/support/requests.ts";
import { installCondaPackages } from "../conda-packages.ts";
import { edgeProject, type ProjectFiles, type ProxyName, shopProject, wikiProject } from "./projects.ts";

const DB_PASSWORD = "the-shops-password";
const SITES = ["", "/wiki"];

/** Shell that prints the process ids of nginx's workers. */
export const NGINX_WORKERS = "docker top edge-proxy-1 | awk '/worker process/ { print $2 }'";

/** Shell that reloads nginx and waits for a new worker, because `nginx -s reload` only sends a signal. */
export const RELOAD_NGINX = `workers=$(${NGINX_WORKERS})
docker exec edge-proxy-1 nginx -s reload
until ${NGINX_WORKERS} | grep -qvxF "$workers"; do sleep 0.1; done`;

type StackName = "shop" | "wiki" | "edge";

/** What a commit changes of one stack: files, more keys of the resource and of its role, and the resources above it. */
export interface StackEdit {
  readonly files?: ProjectFiles;
  readonly stack?: object;
  readonly role?: object;
  readonly above?: readonly object[];
}

/** A server whose proxy and two applications run in Compose projects that were started by hand. */
export class DockerHost {
  readonly secrets = { DB_PASSWORD, TOKEN: "the-first-token" };
  readonly fleet: ComposeFleet;
  readonly node: FleetNode;
  readonly repository: FleetRepository;
  readonly #stacks: Record<StackName, Required<StackEdit> & { version: number }>;
  #generation = 0;

  private constructor(fleet: ComposeFleet, proxy: ProxyName, shopKeys: object) {
    this.fleet = fleet;
    [this.node] = fleet.nodes;
    this.repository = new FleetRepository(fleet, this.secrets);
    const stack = (files: ProjectFiles, env: object) => ({ files, stack: { env }, role: {}, above: [], version: 0 });
    this.#stacks = {
      shop: stack(shopProject(shopKeys), { VERSION: "1", DB_PASSWORD: { secret_ref: "env:DB_PASSWORD" } }),
      wiki: stack(wikiProject(), { VERSION: "1" }),
      edge: { ...stack(edgeProject(proxy), {}), stack: { build: ["proxy"] } },
    };
  }

  static async start(id: string, proxy: ProxyName, shopKeys: object = {}): Promise<DockerHost> {
    const host = new DockerHost(await startComposeFleet(id, 1, ["caddy", "nginx"]), proxy, shopKeys);
    try {
      await host.#pushImages(proxy);
      await host.#startProjects();
    } catch (error) {
      await host.stop();
      throw error;
    }
    return host;
  }

  async stop(): Promise<void> {
    this.repository.remove();
    await this.fleet.stop();
  }

  get origin(): string {
    return `http://${this.node.address}`;
  }

  async #pushImages(proxy: ProxyName): Promise<void> {
    const { node, fleet } = this;
    await Promise.all([fleet.registry.pushApp("1"), fleet.registry.pushPostgres("17"), logIn(node)]);
    for (const name of ["site.pl", "push-images.sh"])
      copyFileSync(new URL(name, import.meta.url), `${node.root}/root/${name}`);
    if (proxy === "traefik") {
      const prefix = await installCondaPackages(["traefik=3.7.1"]);
      if (prefix === null) throw new Error("could not install Traefik from conda-forge with micromamba or conda");
      copyFileSync(`${prefix}/bin/traefik`, `${node.root}/usr/local/bin/traefik`);
    }
    await sh(node, `systemctl -q disable --now caddy nginx; sh /root/push-images.sh ${REGISTRY} ${proxy}`);
  }

  async #startProjects(): Promise<void> {
    const variables = { shop: `VERSION=1\nDB_PASSWORD=${DB_PASSWORD}\n`, wiki: "VERSION=1\n", edge: "" };
    // Containers that came and went have left free addresses below those of the projects.
    await sh(
      this.node,
      `docker network create web\nfor name in gone1 gone2; do docker run -d --name $name --network web ${REGISTRY}/app:1; done`,
    );
    for (const [name, { files }] of Object.entries(this.#stacks)) {
      for (const [path, text] of Object.entries({ ...files, ".env": variables[name] })) {
        const file = `${this.node.root}/srv/${name}/${path}`;
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, text, { mode: path === ".env" ? 0o600 : 0o644 });
      }
      await sh(this.node, `cd /srv/${name}; docker compose up -d 2>&1`);
    }
    await sh(this.node, "docker rm -f gone1 gone2");
    await this.awaitSites();
  }

  async awaitSites(): Promise<void> {
    await vi.waitFor(() => Promise.all(SITES.map((path) => ask(this.origin, path))), {
      timeout: 60_000,
      interval: 500,
    });
  }

  /** Declares each project as a role, and applies them. */
  async takeOver(edits: Partial<Record<StackName, StackEdit>> = {}): Promise<void> {
    this.repository.writeFleet({ shop: "", wiki: "", edge: "" });
    this.commit({ shop: {}, wiki: {}, edge: {}, ...edits });
    await this.run(0, "reconcile");
  }

  /** Commits new versions of these roles. Files and keys are added to the earlier ones, and `undefined` removes one. */
  commit(edits: Partial<Record<StackName, StackEdit>>): void {
    for (const [name, edit] of Object.entries(edits)) {
      const old = this.#stacks[name as StackName];
      const { files, stack, role, above, version } = Object.assign(old, {
        files: { ...old.files, ...edit.files },
        stack: { ...old.stack, ...edit.stack },
        role: { ...old.role, ...edit.role },
        above: edit.above ?? old.above,
        version: old.version + 1,
      });
      const resources = [...above, { type: "compose", name, source: name, ...stack }];
      const manifest = { role: name, description: `The ${name}.`, version, resources, ...role };
      this.repository.write({ [`host-roles/${name}.yaml`]: JSON.stringify(manifest, null, 2) });
      const source = `host-roles/${name}/files/${name}`;
      rmSync(`${this.repository.directory}/${source}`, { recursive: true, force: true });
      for (const [path, text] of Object.entries(files))
        if (text !== undefined) this.repository.write({ [`${source}/${path}`]: text });
    }
    this.repository.write({
      "roster/fleet.yaml": `version: 3
counters: written
generation: ${++this.#generation}
defaults: { user: ops, connect_timeout: 60s, step_timeout: 120s }
rollout: { health_wait: 300ms, health_timeout: 3s }
secrets: { env: [DB_PASSWORD, TOKEN] }
`,
    });
    this.repository.commit();
  }

  /** Runs a command, expects its exit code, and returns all that it printed. */
  async run(code: number, ...words: string[]): Promise<string> {
    const { stdout, stderr, code: actual } = await this.repository.rollcall(...words);
    expect(actual, stdout + stderr).toBe(code);
    return (stdout + stderr).replace(/\s+/g, " ");
  }

  /** Expects that both sites answer every request while `act` runs, and returns its result. */
  async losingNothing<Result>(act: () => Promise<Result>): Promise<Result> {
    let result: Result;
    const { failures, count } = await underLoad(
      this.origin,
      async () => {
        result = await act();
      },
      SITES,
    );
    expect(failures).toEqual([]);
    expect(count).toBeGreaterThan(6);
    return result;
  }

  /** Returns a text that changes whenever a container is created or started. */
  instances(): Promise<string> {
    return sh(this.node, "docker inspect -f '{{.Name}} {{.Id}} {{.State.StartedAt}}' $(docker ps -aq) | sort");
  }

  /** Asks the proxy which configuration it has loaded. */
  edition(): Promise<string> {
    return sh(this.node, "curl -fs 127.0.0.1/edition");
  }
}
