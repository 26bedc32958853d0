import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { sh } from "../../compose/support/docker-node.ts";

/** Makes these programs wait before the Nth call that matches a pattern. A boot ends that. A restore cannot write to /run. */
const TRAPS = `for program in docker restic mv; do cat >/usr/local/sbin/$program <<END
#!/bin/sh
if [ -e /run/trap ]; then
  case "$program \\$*" in \\$(cat /run/trap))
    [ "\\$(cat /run/nth)" = 1 ] || echo >>/run/calls
    [ "\\$(wc -l </run/calls)" != "\\$(cat /run/nth)" ] || while [ -e /run/trap ]; do sleep 0.123; done ;;
  esac
fi
exec /usr/bin/$program "\\$@"
END
chmod +x /usr/local/sbin/$program; done; sync`;

const AWAIT_TRAP = `timeout 400 sh -c 'until ps -o ppid= -p "$(pgrep -xf "sleep 0.123")" 2>/dev/null; do sleep 0.2; done' | tr -d ' ' | grep . >/run/trapped`;

export const installTraps = (node: FleetNode) => sh(node, TRAPS);
export const awaitTrap = (node: FleetNode) => sh(node, AWAIT_TRAP, 420_000);
export const releaseTrap = (node: FleetNode) => sh(node, "rm -f /run/trap");

export const setTrap = (node: FleetNode, pattern: string, nth: number) =>
  sh(node, `echo >/run/calls; [ ${nth} = 1 ] || : >/run/calls; echo ${nth} >/run/nth; echo '${pattern}' >/run/trap`);
