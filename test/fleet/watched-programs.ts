import type { FleetNode } from "./fleet-node.ts";

/**
 * Returns search strings for an alphanumeric part of a secret: plain, in base64 at each of three offsets, and in
 * hexadecimal.
 */
export function marksOf(part: string): readonly string[] {
  const inBase64 = [0, 1, 2].map((at) => Buffer.from(part.slice(at, at + 9)).toString("base64"));
  return [part, ...inBase64, Buffer.from(part).toString("hex")];
}

const PROGRAMS =
  "base64 cat chmod chown cp cut date df dpkg-query find flock getent id ln ls lsattr mkdir mv readlink rm rmdir sha256sum sleep stat sync systemctl tail timeout touch tr uname";

/** The directories in which a temporary or outdated copy of a file could appear. */
const PLACES = "/etc /srv /var/lib/rollcall /var/lib/rollcall-payload /tmp /var/tmp /dev/shm";

/**
 * A wrapper that logs each program's arguments and environment, those of its caller, and any secret that an
 * unprivileged user can read at that moment.
 */
const WATCH = `#!/bin/sh
name=\${0##*/}
{ printf '%s\\n' "$name $*"; export -p; /usr/bin/cat /proc/$PPID/cmdline /proc/$PPID/environ; } >>/run/watched/given
/usr/bin/setpriv --reuid=nobody --regid=nogroup --clear-groups \\
/usr/bin/grep -rsF -f /run/marks ${PLACES} </dev/null >>/run/watched/readable
/usr/bin/grep -rlsF -f /run/marks /tmp /var/tmp /dev/shm </dev/null >>/run/watched/temporary
exec "/usr/bin/$name" "$@"
`;

/**
 * Searches for `marks` before each program that root's scripts start on the node, so that even a brief exposure is
 * caught.
 */
export async function watchPrograms(node: FleetNode, marks: readonly string[]): Promise<void> {
  await node.exec("cat >/run/marks; rm -rf /run/watched; install -d -m 700 /run/watched", {
    stdin: `${marks.join("\n")}\n`,
  });
  await node.exec("cat >/usr/local/sbin/watched; chmod 755 /usr/local/sbin/watched", { stdin: WATCH });
  await node.exec(`for program in ${PROGRAMS}; do ln -s watched /usr/local/sbin/$program; done`);
}

/** Stops watching. Returns where the marks were seen and how many programs were watched. */
export async function seenByPrograms(node: FleetNode): Promise<{ readonly seen: string; readonly programs: number }> {
  const { stdout } = await node.exec(`find /usr/local/sbin -lname watched -delete
cd /run/watched; /usr/bin/grep -aoF -f /run/marks given; cat readable temporary; echo; grep -ac '^export PWD\\|^export PATH' given`);
  const lines = stdout.trimEnd().split("\n");
  return { seen: lines.slice(0, -1).join("\n").trim(), programs: Number(lines.at(-1)) };
}
