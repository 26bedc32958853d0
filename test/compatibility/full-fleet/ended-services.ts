// What the fleet of release 0.9.0 adds on n3: a stack that is declared stopped, and a stack with a oneshot.

/**
 * Containers are not saved, so the record of the stopped one gets the ID of its replacement. The oneshot runs again in its
 * new container, so its saved result is put back.
 */
export const CREATE_ENDED_SERVICES = `set -e
cd /srv/parked; docker compose up -d; docker update --restart no parked-app-1; docker compose stop
sed -i "s/^[0-9a-f]*/$(docker inspect -f '{{printf "%.12s" .ID}}' parked-app-1)/" /var/lib/rollcall/stack-parked.stopped
cd /srv/seeded; cp -p accounts/names /run; docker compose up -d; docker wait seeded-seed-1; cp -p /run/names accounts`;

export const READ_PARKED =
  "docker inspect -f '{{.Config.Image}} {{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' parked-app-1";

/** Prints one line for each run of the oneshot. */
export const READ_ACCOUNTS = "cat /srv/seeded/accounts/names";

function idleService(release: number): string {
  return `  app:
    image: front:${release}
    pull_policy: never
    network_mode: none
    restart: unless-stopped
    stop_signal: SIGKILL
    command: [/usr/bin/sleep, infinity]
    volumes: ["/usr:/usr:ro"]
`;
}

export function parkedFiles(state: "present" | "stopped", release: number): Record<string, string> {
  return {
    "host-roles/parked.yaml": `role: parked
description: A stack that is stopped for a season.
resources:
  - { type: compose, name: parked, source: parked, path: /srv/parked, state: ${state} }
`,
    "host-roles/parked/files/parked/compose.yaml": `services:\n${idleService(release)}`,
  };
}

export function seededFiles(release: number, account: string): Record<string, string> {
  return {
    "host-roles/seeded.yaml": `role: seeded
description: A stack with a service that creates an account, and ends.
resources:
  - { type: compose, name: seeded, source: seeded, path: /srv/seeded, oneshots: [seed] }
`,
    "host-roles/seeded/files/seeded/compose.yaml": `services:
${idleService(release)}  seed:
    image: front:1
    pull_policy: never
    network_mode: none
    restart: on-failure
    command: [/bin/sh, -c, "echo ${account} >>/accounts/names"]
    volumes: ["/usr:/usr:ro", "./accounts:/accounts"]
`,
  };
}
