# A role with a stack whose images have the version as their tag, and whose database never changes. One service starts first,
# and one is built and reloads its file, on a network that the stack creates. One reads a file above the stack, and one ends.
unit: role:NAME
always:
  roster/nodes/NODE.yaml: { roles: [NAME] }
  host-roles/NAME/files/stack/compose.yaml:
    services:
      app: { image: "app:TEXT", restart: always, env_file: [.env, ../NAME.env] }
      web: { image: "app:TEXT", restart: always, ports: ["127.0.0.1:3001:8000"], healthcheck: { test: check } }
      db: { image: "postgres:17", restart: always }
      seed: { image: "seed:1" }
      proxy: { build: { context: image }, restart: always, volumes: ["./site:/etc/site:ro"], networks: [NAME-web] }
    networks: { NAME-web: { external: true } }
  host-roles/NAME/files/stack/site: TEXT
  host-roles/NAME/files/stack/image/Dockerfile: FROM proxy:1
  host-roles/NAME.yaml:
    role: NAME
    version: VERSION
    description: A stack.
    resources:
      - { type: file, path: /srv/NAME, content: TEXT }
      - { type: file, path: /opt/NAME.env, content: EDITION=TEXT }
      - type: compose
        name: NAME
        path: /opt/NAME
        source: stack
        holds_data: [db]
        start_first: [web]
        oneshots: [seed]
        build: [proxy]
        reload_with: { proxy: { run: reload } }
        ensure_networks: { NAME-web: {} }
remove: { host-roles/NAME.yaml: { on_release: remove } }
keep: { host-roles/NAME.yaml: { on_release: keep } }
dies: {}
runs: { host-roles/NAME.yaml: { resources: [{ type: command, run: RUN, creates: /srv/NAME-TEXT }] } }
drained: { host-roles/NAME.yaml: { rollout: { max_unavailable: "1" }, drain: { out: take out, in: PUTBACK } } }
healthy: { host-roles/NAME.yaml: { health: [pg_isready -d NAME] } }
