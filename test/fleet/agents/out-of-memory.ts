import { execFileSync } from "node:child_process";
import type { FleetNode } from "../fleet-node.ts";

/**
 * Nodes have no memory controller, so the limit is set on the host: in a separate tree with cgroup v1, at the root with
 * v2.
 */
const SCRIPT = `set -eu
init=\${1#/proc/} init=\${init%/root}
tree=$(findmnt -nt cgroup2 -o TARGET | head -n 1)
node=$(sed -n 's/^0:://p' "/proc/$init/cgroup")
service=$(find "$tree\${node%%/init.scope}" -name "$2" -type d)
if [ -d /sys/fs/cgroup/memory ]; then group=/sys/fs/cgroup/memory limit=memory.limit_in_bytes; else group=$tree limit=memory.max; fi
group=$group/rollcall-fleet-memory-$init
mkdir -p "$group"
echo 33554432 >"$group/$limit"
for process in $(cat "$service/cgroup.procs"); do echo "$process" >"$group/cgroup.procs"; done
echo "$group"`;

/**
 * Makes the kernel kill the service's processes above 32 MB. Returns a function that removes the limit after they have
 * ended.
 */
export function limitMemory(node: FleetNode, service: string): () => void {
  const group = execFileSync("sh", ["-c", SCRIPT, "sh", node.root, service], { encoding: "utf8" }).trim();
  return () => void execFileSync("rmdir", [group]);
}
