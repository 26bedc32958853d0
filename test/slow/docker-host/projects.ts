// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { REGISTRY } from "../compose/support/registry.ts";

export type ProxyName = "caddy" | "nginx" | "traefik";

/** The files of a Compose project, by their paths within it. */
export type ProjectFiles = Readonly<Record<string, string>>;

const NETWORKS = { web: { external: true } };

/** Both configurations answer /edition themselves, which shows which one is loaded. `more` goes into the site. */
function caddyfile(edition: string, more = ""): string {
  return `:80 {
	respond /edition "${edition}"
	reverse_proxy /wiki/* wiki:8000
	reverse_proxy /cgi-bin/* shop:8000
	${more}
}
`;
}

function nginxConf(edition: string, more = ""): string {
  return `user root;
pid /tmp/nginx.pid;
error_log stderr;
events {}
http {
  access_log off;
  server {
    listen 80;
    location = /edition { return 200 "${edition}"; }
    location /wiki/ { proxy_pass http://wiki:8000; }
    location / { proxy_pass http://shop:8000; }
    ${more}
  }
}
`;
}

/** Caddy mounts a single file, and nginx a directory. Traefik reads the labels of the applications. */
export const PROXIES = {
  caddy: {
    file: "Caddyfile",
    text: caddyfile,
    // A reload closes the old listening socket, and the kernel would reset the connections in its queue.
    service: { volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro"] },
    reload: {
      validate: "caddy validate --config /etc/caddy/Caddyfile",
      run: "caddy reload --force --config /etc/caddy/Caddyfile",
    },
  },
  nginx: {
    file: "conf/nginx.conf",
    text: nginxConf,
    service: { volumes: ["./conf:/etc/nginx:ro"] },
    reload: { validate: ["nginx", "-t"], run: ["nginx", "-s", "reload"] },
  },
  traefik: {
    service: {
      command: [
        "traefik",
        "--global.checknewversion=false",
        "--entrypoints.web.address=:80",
        "--providers.docker.exposedbydefault=false",
        "--providers.docker.network=web",
      ],
      volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"],
    },
  },
} as const;

/** The proxy's image is built on the node. `more` has other keys of its service. */
export function edgeProject(name: ProxyName, more: object = {}): ProjectFiles {
  const settings = PROXIES[name];
  const common = {
    build: "image",
    restart: "unless-stopped",
    ports: ["80:80"],
    networks: ["web"],
  };
  return {
    "compose.yaml": JSON.stringify({
      services: { proxy: { ...common, ...settings.service, ...more } },
      networks: NETWORKS,
    }),
    "image/Dockerfile": `FROM ${REGISTRY}/${name}:1\nCOPY motd /etc/motd\n`,
    "image/motd": "first\n",
    ...("file" in settings && { [settings.file]: settings.text("first") }),
  };
}

const HEALTH_TEST = "wget -qO- http://127.0.0.1:8000/";

/** These keys suit a site that never becomes unhealthy. A check in every second takes a twelfth of a core. */
export const RARELY_CHECKED = {
  healthcheck: { test: HEALTH_TEST, interval: "30s", start_period: "60s", start_interval: "1s" },
};

function site(name: string, path: string, more: object): object {
  return {
    image: `${REGISTRY}/site:1`,
    restart: "unless-stopped",
    environment: { SITE: name, VERSION: "${VERSION}", START_SECONDS: "3" },
    healthcheck: { test: HEALTH_TEST, interval: "1s", retries: 6 },
    stop_grace_period: "5s",
    networks: ["web"],
    labels: {
      "traefik.enable": "true",
      [`traefik.http.routers.${name}.rule`]: `PathPrefix("${path}")`,
      [`traefik.http.services.${name}.loadbalancer.server.port`]: "8000",
    },
    ...more,
  };
}

export function shopProject(more: object = {}): ProjectFiles {
  const db = {
    image: `${REGISTRY}/postgres:17`,
    restart: "unless-stopped",
    environment: { POSTGRES_PASSWORD: "${DB_PASSWORD}" },
    volumes: ["data:/var/lib/postgresql/data"],
  };
  const shop = site("shop", "/cgi-bin/", { networks: ["default", "web"], depends_on: ["db"], ...more });
  return { "compose.yaml": JSON.stringify({ services: { db, shop }, volumes: { data: {} }, networks: NETWORKS }) };
}

/** `services` and `networks` are added to its own. */
export function wikiProject(services: object = {}, networks: object = {}): ProjectFiles {
  const wiki = site("wiki", "/wiki/", RARELY_CHECKED);
  return {
    "compose.yaml": JSON.stringify({ services: { wiki, ...services }, networks: { ...NETWORKS, ...networks } }),
  };
}
