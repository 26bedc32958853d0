import { setTimeout as pause } from "node:timers/promises";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { sh } from "../../compose/support/docker-node.ts";
import { REGISTRY } from "../../compose/support/registry.ts";
import { withPolicy } from "./data-fleet.ts";

export const NOTES = "/var/lib/docker/volumes/notes_notes/_data";

/** A stack that starts in a second. It appends to `log` all the time, and to `starts` what it finds at each start. */
export function notesFiles(keys = "", volumes = ""): Record<string, string> {
  return {
    "host-roles/notes.yaml": `role: notes\ndescription: Notes.\nresources: [{ type: compose, name: notes, source: notes, ${withPolicy(keys)} }]\n`,
    "host-roles/notes/files/notes/compose.yaml": `services:
  app:
    image: ${REGISTRY}/app:1.0
    restart: always
    stop_grace_period: 1s
    init: true
    command: [sh, -c, "ls /data | grep -c note >>/data/starts; while :; do echo x >>/data/log; sleep 0.2; done"]
    volumes: ["notes:/data", ${volumes}]
volumes: { notes: {} }
`,
  };
}

/** Replaces the 20 notes, and returns their sum. */
export async function writeNotes(node: FleetNode): Promise<string> {
  await sh(node, `for n in $(seq 20); do head -c 200000 /dev/urandom >${NOTES}/note$n; done; sync`);
  return sumNotes(node);
}

export const sumNotes = (node: FleetNode): Promise<string> => sh(node, `cat ${NOTES}/note* 2>/dev/null | sha256sum`);

export async function isWriting(node: FleetNode): Promise<boolean> {
  const size = `stat -c %s ${NOTES}/log 2>/dev/null`;
  const script = `before=$(${size}); for n in $(seq 30); do [ "$(${size})" = "$before" ] || exit 0; sleep 0.1; done; exit 1`;
  return (await node.exec(script)).code === 0;
}

/** Makes restic wait before each call whose control group and arguments match a pattern of the shell. */
export async function trapRestic(node: FleetNode, pattern: string) {
  await sh(
    node,
    `cat >/usr/local/sbin/restic <<'END'
#!/bin/sh
case "$(cat /proc/self/cgroup) $*" in $(cat /run/trap 2>/dev/null)) while [ -e /run/trap ]; do sleep 0.123; done ;; esac
exec /usr/bin/restic "$@"
END
chmod +x /usr/local/sbin/restic; echo '${pattern}' >/run/trap; sync`,
  );
  return {
    async reached(): Promise<void> {
      for (const end = Date.now() + 120_000; (await node.exec("pgrep -xf 'sleep 0.123'")).code !== 0; await pause(200))
        if (Date.now() > end) throw new Error(`restic was never called with ${pattern}`);
    },
    release: () => sh(node, "rm -f /run/trap"),
  };
}
