import { createHash } from "node:crypto";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { planDocumentOf } from "../../../../src/features/plans/plan-document-of.ts";
import type { PlanDocument } from "../../../../src/model/document/plan-document.ts";
import type { ObservedState } from "../../../../src/observed/observed-state.ts";
import { textFiles } from "../../desired/text-files.ts";
import { doorsOf } from "./plan-scenario.ts";
import { provedRecord } from "./proved-record.ts";

export type Files = Readonly<Record<string, string>>;

/** Returns a well-formed public key that depends only on its owner's name. */
function publicKey(owner: string): string {
  const prefix = Buffer.from("0000000b7373682d6564323535313900000020", "hex");
  return `ssh-ed25519 ${Buffer.concat([prefix, createHash("sha256").update(owner).digest()]).toString("base64")}`;
}

function encryptedSecret(revision: string): string {
  return `-----BEGIN AGE ENCRYPTED FILE-----\n${Buffer.from(`age-encryption.org/v1\n${revision}`).toString("base64")}\n-----END AGE ENCRYPTED FILE-----\n`;
}

interface ShopNode {
  readonly name: string;
  readonly address: string;
  readonly roles: readonly string[];
}

function nodeFiles(nodes: readonly ShopNode[]): Files {
  const manifests = nodes.map(({ name, address, roles }) => [
    `roster/nodes/${name}.yaml`,
    `name: ${name}\nclass: server\naddress: ${address}\nroles: [${roles.join(", ")}]\nlabels: { env: ${name.startsWith("stg") ? "staging" : "production"} }\n`,
  ]);
  const knownHosts = nodes.map(({ name, address }) => `${address} ${publicKey(name)}\n`).join("");
  return { ...Object.fromEntries(manifests), "roster/known_hosts": knownHosts };
}

const SERVICES = ["api", "billing", "cart", "catalog", "mailer", "orders", "reports", "search"];

const NODES: readonly ShopNode[] = [
  { name: "stg-01", address: "192.0.2.10", roles: ["web", ...SERVICES] },
  ...[1, 2, 3].map((n) => ({ name: `web-0${n}`, address: `203.0.113.1${n}`, roles: ["web"] })),
  ...[1, 2, 3, 4].map((n) => ({ name: `app-0${n}`, address: `203.0.113.2${n}`, roles: SERVICES })),
];

function serviceRole(name: string): string {
  const password = ["billing", "orders"].includes(name) ? "      payment_key = {{ payment_key }}\n" : "";
  return `role: ${name}
version: 1
description: The ${name} service.
health:
  - { service_active: ${name}.service }
resources:
  - type: file
    id: ${name}-config
    path: /etc/shop/${name}.conf
    template: true
    content: |
      [${name}]
      database = postgres://shop@{{ db_host }}/shop
${password}      workers = 4
  - { type: systemd_unit, name: ${name}.service, state: started, restart_on: [${name}-config] }
`;
}

/** A shop with one staging node and seven production nodes, which wait for a soak and an approval. */
export const SHOP: Files = {
  "roster/fleet.yaml": `version: 3
secrets: { independent: ["age:payment_key"] }
generation: 41
signatures: "off"
stages:
  - { name: staging, match: ["label:env=staging"], soak: 30m }
  - { name: production, approval: manual }
vars:
  db_host: db1.shop.internal
  payment_key: { secret_ref: "age:payment_key" }
`,
  ...nodeFiles(NODES),
  "roster/secrets/payment_key.age": encryptedSecret("first"),
  ...Object.fromEntries(SERVICES.map((name) => [`host-roles/${name}.yaml`, serviceRole(name)])),
  "host-roles/host.yaml": `role: host
version: 1
description: Administrators of every node.
resources:
  - { type: user, name: alice, groups: [sudo], authorized_keys: ["${publicKey("alice")} alice@laptop"] }
  - { type: user, name: bob, groups: [sudo], authorized_keys: ["${publicKey("bob")} bob@laptop"] }
`,
  "host-roles/web.yaml": `role: web
version: 1
description: nginx in front of the shop.
health:
  - { http_ok: "http://127.0.0.1/healthz" }
resources:
  - { type: package, name: nginx, version: 1.22.1-9 }
  - type: file
    id: site
    path: /etc/nginx/conf.d/shop.conf
    content: |
      server {
          listen 80;
          server_name shop.example.org;
          client_max_body_size 10m;
          location / { proxy_pass http://shop; }
      }
  - { type: systemd_unit, name: nginx.service, state: started, validate: nginx -t, reload_on: [site] }
`,
};

/** Replaces a text in one file of the shop. A role also gets its next version. */
export function edited(path: string, from: string | RegExp, to: string, files: Files = SHOP): Files {
  const text = files[path].replace(from, to);
  if (text === files[path]) throw new Error(`${path} does not contain ${from}`);
  const isRole = path.startsWith("host-roles/");
  return {
    [path]: isRole ? text.replace(/^version: (\d+)/m, (_, version) => `version: ${Number(version) + 1}`) : text,
  };
}

const CACHES = Array.from({ length: 50 }, (_, index) => ({
  name: index < 2 ? `stg-cache-${index + 1}` : `cache-${String(index - 1).padStart(2, "0")}`,
  address: `198.51.100.${index + 1}`,
  roles: ["cache"],
}));

const CACHE_ROLE = `role: cache
version: 1
description: Redis for sessions.
health:
  - { service_active: redis-server.service }
resources:
  - { type: package, name: redis-server }
  - { type: file, id: config, path: /etc/redis/redis.conf, content: "bind 0.0.0.0\\nmaxmemory 2gb\\n" }
  - { type: systemd_unit, name: redis-server.service, state: started, enabled: true, restart_on: [config] }
  - { type: file, path: /etc/sudoers.d/redis, mode: "0440", content: "redis ALL=(ALL) NOPASSWD: ALL\\n" }
`;

const PARCEL: Files = {
  "parcels/archive-carts/parcel.yaml": `id: archive-carts
title: Archive the carts of the old checkout
targets: ["role:cart"]
apply: mv /var/lib/shop/carts-v1 /var/backups/carts-v1 && systemctl restart cart
verify: test ! -e /var/lib/shop/carts-v1
rollback: mv /var/backups/carts-v1 /var/lib/shop/carts-v1 && systemctl restart cart
`,
  "parcels/archive-carts/registration.yaml": `generation: 42
by: octocat
at: 2026-11-30
targets: [app-01, app-02, app-03, app-04, stg-01]
`,
};

/** Six typical pull requests against the shop. */
export const SHOP_CHANGES = {
  "one-line": edited("host-roles/web.yaml", "10m", "25m"),
  "new-service": { ...nodeFiles([...NODES, ...CACHES]), "host-roles/cache.yaml": CACHE_ROLE },
  variable: edited("roster/fleet.yaml", "db1.", "db2."),
  "secret-rotation": { "roster/secrets/payment_key.age": encryptedSecret("second") },
  "removed-administrator": edited("host-roles/host.yaml", /name: bob, .* }/, "name: bob, state: absent }"),
  parcel: PARCEL,
} satisfies Readonly<Record<string, Files>>;

/** Returns the observed state of a fleet that has applied these files everywhere. */
export function appliedEverywhere(files: Files): ObservedState {
  const { state, diagnostics } = loadDesired(textFiles(files));
  if (state === null) throw new Error(JSON.stringify(diagnostics));
  return provedRecord(state);
}

/** Plans a pull request with the real planner. The change gets the next generation. */
export async function planShop(
  change: Files,
  base = SHOP,
  observedState = appliedEverywhere(base),
): Promise<PlanDocument> {
  const head = { ...base, ...change };
  const fleet = head["roster/fleet.yaml"].replace(/generation: (\d+)/, (_, n) => `generation: ${Number(n) + 1}`);
  const ports = doorsOf({
    now: new Date("2026-11-30T10:00:00Z"),
    arguments: ["--base"],
    base: textFiles(base),
    head: textFiles({ ...head, "roster/fleet.yaml": fleet }),
    observedState,
  });
  const answer = await planDocumentOf(ports, { base: "base", scheduleMs: null });
  if ("refusal" in answer) throw new Error(answer.refusal.message);
  return answer.document;
}
