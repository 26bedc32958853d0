// What the fleet of release 0.4.0 adds on n3: a stack, a certificate, a self-check and a vendored role.
import { AUTHORITY } from "../../fleet/authority.ts";

/** Compose 2 needs Debian 13. */
export const SERVED_SUITE = "trixie";
export const SERVED_PACKAGES = ["certbot", "pebble", "restic"];

/** The certificate must outlive the fixture. */
export const CERTIFICATE_SECONDS = 80 * 365 * 86_400;

/** The image has only links into the node's `/usr`, so its ID is the same on every machine and needs no registry. */
export function loadImage(tag: string, config: object = {}): string {
  return `set -e
cd "$(mktemp -d)"; mkdir root; for name in bin lib lib64; do ln -s usr/$name root/$name; done
tar -C root --format=ustar --mtime=@0 --sort=name --numeric-owner -cf layer.tar bin lib lib64
layer=$(sha256sum layer.tar | cut -c-64)
echo '{"architecture":"amd64","os":"linux","config":${JSON.stringify(config)},"rootfs":{"type":"layers","diff_ids":["sha256:'$layer'"]}}' >config.json
echo '[{"Config":"config.json","RepoTags":["${tag}"],"Layers":["layer.tar"]}]' >manifest.json
tar -c layer.tar config.json manifest.json | docker load -q`;
}

/** Containers are not among the saved files. Compose creates the same ones from the files that the release wrote. */
export const START_STACK = `${loadImage("idle:1")}
cd /srv/store; docker compose up -d`;

/** The timers must be active, but a run of theirs would show up in snapshots. */
export function postponeTimers(...names: string[]): string {
  return `set -e
for timer in ${names.join(" ")}; do
  mkdir /run/systemd/system/$timer.timer.d
  printf '[Timer]\\nOnCalendar=\\nOnCalendar=2150-01-01\\n' >/run/systemd/system/$timer.timer.d/never.conf
done
systemctl daemon-reload; systemctl restart ${names.map((name) => `${name}.timer`).join(" ")}`;
}

export const START_TIMERS = postponeTimers("certbot", "rollcall-self-check");

export function storeFiles(greeting: string): Record<string, string> {
  return {
    "host-roles/store.yaml": `role: store
description: A stack with a secret, a certificate and a self-check.
resources:
  - { type: certificate, name: store, domains: [store.test], webroot: /srv/acme, server: "${AUTHORITY}", reloads: [] }
  - type: compose
    name: store
    source: store
    path: /srv/store
    env: { GREETING: ${greeting}, KEY: { secret_ref: "env:APP_KEY" } }
    holds_data: [db]
  - { type: self_check, metrics_file: /srv/metrics/rollcall.prom }
`,
    "host-roles/store/files/store/app.conf": "level=info\n",
    "host-roles/store/files/store/compose.yaml": `x-idle: &idle
  image: idle:1
  pull_policy: never
  network_mode: none
  restart: unless-stopped
  stop_signal: SIGKILL
  command: [/usr/bin/sleep, infinity]
services:
  app:
    <<: *idle
    environment: { GREETING: "\${GREETING}", KEY: "\${KEY}" }
    volumes: ["/usr:/usr:ro", "./app.conf:/app.conf:ro"]
  db:
    <<: *idle
    volumes: ["/usr:/usr:ro", "data:/data"]
volumes: { data: {} }
`,
  };
}
