// What the fleet of release 0.7.0 adds on n2: backups, a dump, a role that waits for data, and a release that has stayed.
import { LOAD_FRONT_IMAGES } from "./rolled-back-roles.ts";
import { postponeTimers } from "./served-node.ts";

/** A drill's copy of a service gets no directory from outside its stack, so `books` has its own programs. They are not saved. */
export const PREPARE_DATA_STACKS = `${LOAD_FRONT_IMAGES}
mkdir -p /srv/books/usr; cd /srv/books/usr
cp -L --parents /bin/busybox /bin/sh /bin/cat $(ldd /bin/busybox | grep -o '/[^ ]*') .`;

export const START_DATA_STACKS = `${PREPARE_DATA_STACKS}
for stack in books converted; do cd /srv/$stack; docker compose up -d --wait; done
${postponeTimers("rollcall-backup")}`;

/** A file in a volume, one that is saved as a dump, and one in a data directory. */
const DATA_FILES = [
  "/var/lib/docker/volumes/books_uploads/_data/scan",
  "/var/lib/docker/volumes/books_tables/_data/rows",
  "/srv/notes/today",
].join(" ");

export const READ_DATA = `cat ${DATA_FILES}`;

export const BOOKS_RESTORE_REASON = "a table was dropped";

export function writeData(text: string): string {
  return `echo ${text} | tee ${DATA_FILES}`;
}

function directoryRole(name: string): string {
  return `role: ${name}
description: A data directory.
resources:
  - { type: directory, path: /srv/${name}, data: { written_by: [] } }
`;
}

export const DATA_ROLES = {
  "host-roles/backup.yaml": `role: backup
description: Backups to a directory.
resources:
  - { type: backup, repository: /srv/backups, password: { secret_ref: "env:APP_KEY" } }
`,
  "host-roles/notes.yaml": directoryRole("notes"),
  "host-roles/archive.yaml": directoryRole("archive"),
  "host-roles/books.yaml": `role: books
description: A stack with a volume and a dump.
resources:
  - type: compose
    name: books
    source: books
    path: /srv/books
    data: { tables: { service: db, dump: cat /tables/rows, load: cat >/tables/rows } }
`,
  "host-roles/books/files/books/compose.yaml": `services:
  db:
    image: front:1
    pull_policy: never
    restart: unless-stopped
    stop_signal: SIGKILL
    command: [/usr/bin/busybox, httpd, -f, -p, "8000"]
    volumes: ["./usr:/usr:ro", "tables:/tables", "uploads:/uploads"]
    healthcheck: { test: "true", interval: 30s, start_interval: 1s, start_period: 60s }
volumes: { tables: {}, uploads: {} }
`,
};

/** Each release converts the data to its own schema when it starts. The second then fails its health check. */
export function convertedFiles(release: number): Record<string, string> {
  return {
    "host-roles/converted.yaml": `role: converted
description: A stack whose releases cannot be rolled back.
resources:
  - { type: compose, name: converted, source: converted, path: /srv/converted, holds_data: [db] }
health: ["grep -qvx 2 /srv/converted/data/schema"]
rollout: { health_timeout: 5s }
`,
    "host-roles/converted/files/converted/compose.yaml": `services:
  db:
    image: front:${release}
    pull_policy: never
    network_mode: none
    restart: unless-stopped
    stop_signal: SIGKILL
    command: [/bin/sh, -c, "echo $$RELEASE >/data/schema; exec sleep infinity"]
    volumes: ["/usr:/usr:ro", "./data:/data"]
`,
  };
}
