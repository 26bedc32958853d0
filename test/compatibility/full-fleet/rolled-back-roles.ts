// What the fleet of release 0.5.0 adds: roles that were rolled back, an assertion, and a stack with `start_first` on n3.
import { loadImage } from "./served-node.ts";

export const FRONT_URL = "http://127.0.0.1:3001/";

/** The service answers with the number of its image. */
export const LOAD_FRONT_IMAGES = [1, 2, 3]
  .map((release) => loadImage(`front:${release}`, { Env: [`RELEASE=${release}`] }))
  .join("\n");

/**
 * The saved file checks the service's health every second, which takes a twelfth of a core for as long as the fleet runs.
 * Editing that file would be drift, so the interval after the start is lengthened in the engine's record of the container.
 * This restarts the engine.
 */
export const START_FRONT = `${LOAD_FRONT_IMAGES}
cd /srv/front; docker compose create; systemctl stop docker.socket docker
sed -i 's/"Interval":1000000000,/"Interval":30000000000,"StartInterval":1000000000,/' /var/lib/docker/containers/*/config.v2.json
systemctl start docker; docker compose up -d --wait
test "$(docker inspect -f '{{.Config.Healthcheck.Interval}}' front-app-1)" = 30s`;

export function frontFiles(release: number): Record<string, string> {
  return {
    "host-roles/front.yaml": `role: front
description: A stack that is released without interruption.
resources:
  - { type: assert, name: Docker listens, check: test -S /run/docker.sock }
  - { type: compose, name: front, source: front, path: /srv/front, start_first: [app] }
`,
    "host-roles/front/files/front/compose.yaml": `services:
  app:
    image: front:${release}
    pull_policy: never
    restart: unless-stopped
    stop_signal: SIGKILL
    command: [/bin/sh, -c, "mkdir -p /www; echo $$RELEASE >/www/index.html; exec busybox httpd -f -p 8000 -h /www"]
    ports: ["127.0.0.1:3001:8000"]
    volumes: ["/usr:/usr:ro"]
    healthcheck: { test: "busybox wget -qO- http://127.0.0.1:8000/", interval: 1s, start_period: 60s }
`,
  };
}

/** A role whose releases change the price in `/srv/NAME`. The note is in a file of its own. */
export function priceRole(name: string, price: number, note = "first"): Record<string, string> {
  return {
    [`host-roles/${name}.yaml`]: `role: ${name}
description: The ${name} role.
resources:
  - { type: file, path: /srv/${name}, content: "currency=EUR\\nprice=${price}\\n" }
  - { type: file, path: /srv/${name}.note, content: ${note} }
`,
  };
}
