import { expect } from "vitest";
import { FleetRepository } from "../../../fleet/command-line.ts";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet } from "./compose-fleet.ts";
import { sh } from "./docker-node.ts";
import { logIn, REGISTRY } from "./registry.ts";
import { touchedBy } from "./shop.ts";

/** The proxy of the HTTPS guide, with its recipe for a second application. */
const NGINX = `mkdir -p /etc/ssl/site; cd /etc/ssl/site
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=example.org -keyout key.pem -out cert.pem 2>/dev/null
cat >/etc/nginx/conf.d/shop.conf <<'END'
server {
  listen 443 ssl;
  ssl_certificate /etc/ssl/site/cert.pem;
  ssl_certificate_key /etc/ssl/site/key.pem;
  location / { proxy_pass http://127.0.0.1:3001; proxy_set_header Host $host; }
  location /api/ { proxy_pass http://127.0.0.1:3002/; }
}
END
systemctl -q enable nginx; systemctl restart nginx`;

const DEFAULTS = {
  tag: "1",
  startSeconds: 5,
  port: 3001,
  /** More services, and more keys of the service `app`, of the stack and of the role. */
  services: {} as object,
  app: {} as object,
  stack: {} as object,
  role: {} as object,
};

export const webService = (port: number, more: object = {}) => ({
  // biome-ignore lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
  image: `${REGISTRY}/app:${"${TAG}"}`,
  restart: "unless-stopped",
  environment: ["START_SECONDS", "GREETING"],
  ports: [`127.0.0.1:${port}:8000`],
  healthcheck: { test: "wget -qO- http://127.0.0.1:8000/", interval: "1s", retries: 8 },
  ...more,
});

/** One server with nginx in front of an application under `start_first`. */
export class Site {
  readonly secrets = { GREETING: "first-greeting" };
  readonly fleet: ComposeFleet;
  readonly node: FleetNode;
  readonly repository: FleetRepository;
  #settings = DEFAULTS;
  #version = 0;

  constructor(fleet: ComposeFleet) {
    this.fleet = fleet;
    [this.node] = fleet.nodes;
    this.repository = new FleetRepository(fleet, this.secrets);
    this.repository.writeFleet({ shop: "" });
  }

  static async start(id: string): Promise<Site> {
    const site = new Site(await startComposeFleet(id, 1, ["nginx", "openssl", "nftables", "ufw"]));
    await Promise.all([sh(site.node, NGINX), logIn(site.node), site.fleet.registry.pushApp("1")]);
    return site;
  }

  async stop(): Promise<void> {
    this.repository.remove();
    await this.fleet.stop();
  }

  commit(settings: Partial<typeof DEFAULTS> = {}): void {
    this.#settings = { ...this.#settings, ...settings };
    const { tag, startSeconds, port, services, app, stack, role } = this.#settings;
    const env = { TAG: tag, START_SECONDS: String(startSeconds), GREETING: { secret_ref: "env:GREETING" } };
    const resources = [{ type: "compose", name: "shop", source: "shop", start_first: ["app"], env, ...stack }];
    this.repository.write({
      "roster/fleet.yaml": `version: 3
counters: written
generation: ${++this.#version}
defaults: { user: ops, connect_timeout: 10s, step_timeout: 90s }
rollout: { health_wait: 300ms, health_timeout: 3s }
secrets: { env: [GREETING, LOGIN] }
`,
      "host-roles/shop.yaml": JSON.stringify({
        role: "shop",
        description: "The shop.",
        version: this.#version,
        resources,
        ...role,
      }),
      "host-roles/shop/files/shop/compose.yaml": JSON.stringify({
        services: { app: webService(port, app), ...services },
      }),
    });
    this.repository.commit();
  }

  /** Pushes an image with a new tag, commits that, and returns it. */
  async commitRelease(settings: Partial<typeof DEFAULTS> = {}, options = {}): Promise<string> {
    const tag = `v${this.#version + 1}`;
    await this.fleet.registry.pushApp(tag, options);
    this.commit({ tag, ...settings });
    return tag;
  }

  /** Runs a command, expects its exit code, and returns all that it printed. */
  async run(code: number, ...words: string[]): Promise<string> {
    const { stdout, stderr, code: actual } = await this.repository.rollcall(...words);
    expect(actual, stdout + stderr).toBe(code);
    return (stdout + stderr).replace(/\s+/g, " ");
  }

  /** Lists the temporary containers, redirects, records and boot units on the node. */
  leftovers(): Promise<string> {
    return sh(
      this.node,
      `docker ps -a --filter label=com.docker.compose.oneoff=True --format '{{.Names}}'
iptables -t nat -S | grep REDIRECT || :
find /var/lib/rollcall /etc/systemd/system -name '*switch-*' ! -name 'initrd*'`,
    );
  }

  async expectClean(): Promise<void> {
    expect(await this.leftovers()).toBe("");
    expect(await touchedBy(this.node, () => sh(this.node, "cd /srv/shop; docker compose up -d 2>&1"))).toEqual([]);
  }
}
