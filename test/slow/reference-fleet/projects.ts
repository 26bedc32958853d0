import { REGISTRY } from "../compose/support/registry.ts";
import { CADDY, GITEA } from "./images.ts";

export type Files = Readonly<Record<string, string>>;

/** The checkouts on the server. */
export const CHECKOUT = "/home/ops/server";
export const NOTES_CHECKOUT = "/home/ops/notes";
export const NOTES_URL = "https://git.invalid/notes.git";

export const PASSWORDS = { gitea: "qV7xk29LmT4wZr", shop: "Hn38dKq0pLx7Ve", token: "Zt61cWm8yRb4Qa" };

const WEB = "networks: { web: { external: true } }";

const DATABASE = `  db:
    image: ${REGISTRY}/postgres:17
    restart: unless-stopped
    environment: { POSTGRES_PASSWORD: "\${DB_PASSWORD}" }
    volumes: ["db:/var/lib/postgresql/data"]
volumes: { db: {} }`;

/** The sites that the proxy serves below a path of their name, with the port of each. */
const SITES = { gitea: 3000, shop: 8000, blog: 8000, wiki: 8000, notes: 8000 };

const CADDYFILE = `:80 {
	respond /edition first
${Object.entries(SITES)
  .map(([name, port]) => `	handle_path /${name}/* {\n		reverse_proxy ${name}:${port}\n	}`)
  .join("\n")}
}
`;

function readerOfCommonFile(name: string): string {
  return `services:
  ${name}:
    image: ${REGISTRY}/app:1
    restart: unless-stopped
    env_file: [../common.env]
    networks: [web]
${WEB}
`;
}

export function tinyPort(number: number): number {
  return 8100 + number;
}

export function tinyStack(number: number): string {
  return `services:
  app:
    image: ${REGISTRY}/app:1
    restart: unless-stopped
    ports: ["${tinyPort(number)}:8000"]
`;
}

/** Returns the repository of the server's stacks. */
export function serverFiles(tinyStacks: number): Files {
  const tiny = Array.from({ length: tinyStacks }, (_, index) => [
    `tiny${index + 1}/compose.yaml`,
    tinyStack(index + 1),
  ]);
  return {
    ".gitignore": ".env\ndata/\nprivate/\n",
    "README.md": "Run `docker compose up -d` in each directory.\n",
    "common.env": "GREETING=hello\n",
    "blog/compose.yaml": readerOfCommonFile("blog"),
    "wiki/compose.yaml": readerOfCommonFile("wiki"),
    "gitea/README.md": "The password of the database is in `.env`.\n",
    "gitea/compose.yaml": `services:
  gitea:
    image: ${REGISTRY}/gitea:${GITEA.old}
    restart: unless-stopped
    environment: { DB_PASSWORD: "\${DB_PASSWORD}" }
    ports: ["127.0.0.1:3000:3000"]
    networks: [default, web]
    volumes: ["./data:/data"]
    depends_on: [db]
${DATABASE}
${WEB}
`,
    "shop/compose.yaml": `services:
  shop:
    image: ${REGISTRY}/app:1
    restart: unless-stopped
    env_file: .env
    secrets: [token]
    networks: [default, web]
    depends_on: [db]
  seed:
    image: ${REGISTRY}/app:1
    restart: on-failure
    command: [sh, -c, "until wget -qO- shop:8000/cgi-bin/index.cgi; do sleep 1; done"]
${DATABASE}
secrets: { token: { file: ./private/token } }
${WEB}
`,
    "proxy/README.md": "Add each site to the Caddyfile.\n",
    "proxy/Caddyfile": CADDYFILE,
    "proxy/compose.yaml": `services:
  caddy:
    image: ${REGISTRY}/caddy:${CADDY}
    restart: unless-stopped
    ports: ["80:80"]
    networks: [web]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "./data:/data"]
${WEB}
`,
    ...Object.fromEntries(tiny),
  };
}

/** The repository of the owner's own application. It serves the notes in its data directory. */
export const NOTES_FILES: Files = {
  ".gitignore": ".env\ndata/\n",
  ".dockerignore": ".env\ndata\nREADME.md\n",
  "README.md": "Deploy with `git pull && docker compose up -d --build`.\n",
  Dockerfile: `FROM ${REGISTRY}/app:1\nCOPY message /etc/app/message\n`,
  TODO: "Write a second message.\n",
  message: "first\n",
  "compose.yaml": `services:
  notes:
    build: .
    restart: unless-stopped
    networks: [web]
    volumes: [{ type: bind, source: ./data, target: /www/data }]
${WEB}
`,
};

/** The files that only the server has. */
export const UNTRACKED_FILES: Files = {
  [`${CHECKOUT}/gitea/.env`]: `DB_PASSWORD=${PASSWORDS.gitea}\n`,
  [`${CHECKOUT}/shop/.env`]: `DB_HOST=db\nDB_PASSWORD=${PASSWORDS.shop}\n`,
  [`${CHECKOUT}/shop/private/token`]: PASSWORDS.token,
  [`${NOTES_CHECKOUT}/data/monday`]: "Buy milk.\n",
};
