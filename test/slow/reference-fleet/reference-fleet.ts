import { cpSync } from "node:fs";
import { vi } from "vitest";
import { DOCKER_LAYER, type Fleet, startFleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh, useCompose } from "../compose/support/docker-node.ts";
import { buildLayers, REGISTRY, Registry, serveRegistry } from "../compose/support/registry.ts";
import { offerDebianPackages } from "../debian-packages.ts";
import { pushImages } from "./images.ts";
import { CHECKOUT, NOTES_CHECKOUT, NOTES_FILES, NOTES_URL, serverFiles, UNTRACKED_FILES } from "./projects.ts";
import { Workstation } from "./workstation.ts";

export interface ReferenceOptions {
  readonly tinyStacks?: number;
  /** The Debian release, which decides the version of Docker. The default is trixie. */
  readonly suite?: string;
  /** A version of conda-forge's Compose, to use instead of Debian's. */
  readonly compose?: string;
}

const INSTALL = "apt-get -qq update; DEBIAN_FRONTEND=noninteractive apt-get -qq install";
const SLOW_STEP_MS = 900_000;

/** A server with Compose projects, set up without rollcall, and the machine of its owner. */
export class ReferenceFleet {
  readonly fleet: Fleet;
  readonly server: FleetNode;
  /** A machine that nobody manages. It serves the images, and stores backups by SFTP. */
  readonly vault: FleetNode;
  readonly workstation: Workstation;
  /** The address at which the server reaches the vault. */
  vaultAddress: string;
  readonly #options: ReferenceOptions;
  #giteaToken: string;

  private constructor(fleet: Fleet, options: ReferenceOptions) {
    this.fleet = fleet;
    [this.server, this.vault] = fleet.nodes;
    this.workstation = new Workstation(fleet.keyFile);
    this.#options = options;
  }

  static async start(id: string, options: ReferenceOptions = {}): Promise<ReferenceFleet> {
    const fleet = await startFleet({ id, nodes: 2, suite: options.suite ?? "trixie", getsDocker: true });
    const started = new ReferenceFleet(fleet, options);
    try {
      [started.vaultAddress] = (await sh(started.vault, "hostname -I")).split(" ");
      await Promise.all([started.#serveImages(), started.#installDocker()]);
      await started.#startProjects();
      await started.#createGiteaUser();
    } catch (error) {
      await started.stop();
      throw error;
    }
    return started;
  }

  async stop(): Promise<void> {
    this.workstation.remove();
    await this.fleet.stop();
  }

  get origin(): string {
    return `http://${this.server.address}`;
  }

  /** Runs a script on the server as its login. */
  asLogin(script: string): Promise<string> {
    return sh(this.server, `su - ops -c 'sh -e' <<'SCRIPT' 2>&1\numask 002\n${script}\nSCRIPT`, SLOW_STEP_MS);
  }

  /** Returns the body of a page that the proxy serves, and throws unless the request succeeds. */
  async get(path: string, { headers, ...request }: RequestInit = {}): Promise<string> {
    const options = { ...request, headers: { ...headers, connection: "close" }, signal: AbortSignal.timeout(60_000) };
    const response = await fetch(this.origin + path, options);
    if (!response.ok) throw new Error(`${path}: status ${response.status}`);
    return (await response.text()).trim();
  }

  /** Returns the line in which a site reports its version and settings. */
  askSite(name: string): Promise<string> {
    return this.get(`/${name}/cgi-bin/index.cgi`);
  }

  async askGitea(path: string, body?: object) {
    const headers = { authorization: `token ${this.#giteaToken}`, "content-type": "application/json" };
    const method = body === undefined ? "GET" : "POST";
    return JSON.parse(await this.get(`/gitea/api/v1/${path}`, { method, headers, body: JSON.stringify(body) }));
  }

  /** Returns the names of the containers that were created, started or removed while `act` ran. */
  async touchedBy(act: () => Promise<unknown>): Promise<string[]> {
    const script = "docker inspect -f '{{.Name}} {{.Id}} {{.State.StartedAt}}' $(docker ps -aq)";
    const before = (await sh(this.server, script)).split("\n");
    await act();
    const after = (await sh(this.server, script)).split("\n");

    const changed = [...before, ...after].filter((line) => before.includes(line) !== after.includes(line));
    return [...new Set(changed.map((line) => line.slice(1, line.indexOf(" "))))].sort();
  }

  /** Replaces the server with a machine that has its address and login, and no Docker. */
  async loseServer(): Promise<void> {
    await this.server.wipe();
    await this.server.start();
    await this.#provideServer();
  }

  /** Stands in for the Internet: a mirror of Debian, and the name of the registry. */
  async #provideServer(): Promise<void> {
    // Compose 5 refuses Debian 13's buildx and conda-forge's, which has no version. Without one, it uses the classic builder.
    const { compose, suite = "trixie" } = this.#options;
    const buildx = compose !== undefined && suite === "trixie" ? [] : ["docker-buildx"];
    await offerDebianPackages([this.server], [...DOCKER_LAYER, ...buildx, "restic", "openssh-client"]);
    await sh(this.server, `echo '${this.vaultAddress} ${REGISTRY.split(":")[0]}' >>/etc/hosts`);
    if (compose !== undefined) await useCompose(this.server, compose);
  }

  async #serveImages(): Promise<void> {
    await offerDebianPackages([this.vault], ["docker-registry", "restic"]);
    await sh(this.vault, `${INSTALL} docker-registry restic`, SLOW_STEP_MS);
    await serveRegistry(this.vault, { isPublic: true });
    await pushImages(new Registry(this.vault.address, await buildLayers()));
  }

  /** apt adds the client as a recommendation, so that is not among the manually installed packages. */
  async #installDocker(): Promise<void> {
    await this.#provideServer();
    const script = `mkdir /etc/docker; echo '{ "insecure-registries": ["${REGISTRY}"] }' >/etc/docker/daemon.json
${INSTALL} --install-recommends docker.io docker-compose
usermod -aG docker ops; chmod 700 /home/ops`;
    await sh(this.server, script, SLOW_STEP_MS);
  }

  async #startProjects(): Promise<void> {
    const { server, workstation } = this;
    await workstation.createRepository("server", serverFiles(this.#options.tinyStacks ?? 1));
    await workstation.createRepository("notes", NOTES_FILES);
    await workstation.type(`git -C ~/notes remote set-url origin ${NOTES_URL}`);

    cpSync(workstation.clone, server.root + CHECKOUT, { recursive: true });
    cpSync(`${workstation.home}/notes`, server.root + NOTES_CHECKOUT, { recursive: true });
    for (const [path, text] of Object.entries(UNTRACKED_FILES)) workstation.write({ [server.root + path]: text });
    await sh(server, `chown -R ops: /home/ops; chmod -R g+w ${CHECKOUT} ${NOTES_CHECKOUT}`);

    await this.asLogin(`docker network create web
for project in ${CHECKOUT}/*/ ${NOTES_CHECKOUT}; do (cd "$project" && docker compose up -d --quiet-pull </dev/null); done
docker wait shop-seed-1`);
    await vi.waitFor(() => this.get("/gitea/api/healthz"), { timeout: 300_000, interval: 1000 });
  }

  async #createGiteaUser(): Promise<void> {
    const admin = "docker exec -u git gitea-gitea-1 gitea admin user";
    const script = `${admin} create --username ops --email ops@example.org --random-password --must-change-password=false >&2
${admin} generate-access-token --username ops --scopes all --raw | tail -n 1`;
    this.#giteaToken = await sh(this.server, script);
  }
}
