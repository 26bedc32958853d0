// What the fleet of release 0.6.0 adds on n3: a stack with a built image, `reload_with` and `ensure_networks`.

/** The image that the release built is saved among the node's files, so that it keeps its ID. */
export const SAVE_BUILT_IMAGE = `docker save -o /srv/edge-image.tar "$(docker inspect -f '{{.Config.Image}}' edge-proxy-1)"`;

export const START_EDGE = `set -e
docker load -qi /srv/edge-image.tar; docker network create web
cd /srv/edge; docker compose up -d`;

/** Prints the file that the image was built with, and the route that the service last loaded. */
export const READ_EDGE = "docker exec edge-proxy-1 /usr/bin/cat /plugin /loaded";

export function edgeFiles(plugin: string, route: string): Record<string, string> {
  return {
    "host-roles/edge.yaml": `role: edge
description: A stack whose image is built on the node, and whose service is reloaded.
resources:
  - type: compose
    name: edge
    source: edge
    path: /srv/edge
    build: [proxy]
    ensure_networks: { web: {} }
    reload_with:
      proxy: { validate: test -s /conf/route, run: cp /conf/route /loaded }
`,
    "host-roles/edge/files/edge/image/Dockerfile": "FROM idle:1\nCOPY plugin /plugin\n",
    "host-roles/edge/files/edge/image/plugin": `${plugin}\n`,
    "host-roles/edge/files/edge/conf/route": `${route}\n`,
    "host-roles/edge/files/edge/compose.yaml": `services:
  proxy:
    build: ./image
    restart: unless-stopped
    stop_signal: SIGKILL
    command: [/bin/sh, -c, "cp /conf/route /loaded; exec sleep infinity"]
    networks: [web]
    volumes: ["/usr:/usr:ro", "./conf:/conf:ro"]
networks: { web: { external: true } }
`,
  };
}
