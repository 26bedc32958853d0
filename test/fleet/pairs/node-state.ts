import type { FleetNode } from "../fleet-node.ts";
import { snapshot } from "../snapshot.ts";

/** What is on a node, by path, without times. The key `look` has the state that is not in files. */
export type NodeState = ReadonlyMap<string, string>;

/** The databases and backup files of rollcall, apt, systemd, git and shadow, whose bytes a rollback need not restore. */
const BOOKKEEPING =
  /^\/(var|tmp|root|srv\/sources)(\/|$)|\/\.git\/|\/rollcall-undo-|^\/etc\/(\w+-|sub[ug]id|\.pwd\.lock|ld\.so\.cache)$/;

export async function nodeState(node: FleetNode, look: string): Promise<NodeState> {
  const describe = ({ type, mode, uid, gid, sha256, target }) =>
    `${type} ${mode.toString(8)} ${uid}:${gid} ${sha256?.slice(0, 12) ?? target ?? ""}`;
  const written = [...(await snapshot(node, BOOKKEEPING))].filter(
    ([, entry]) => entry.image === undefined || describe(entry.image) !== describe(entry),
  );
  // useradd sorts the subordinate ids when it adds some, so only their set is compared.
  const { stdout } = await node.exec(`exec 2>/dev/null; sort /etc/subuid /etc/subgid; ${look}`);
  return new Map([...written.map(([path, entry]) => [path, describe(entry)] as const), ["look", stdout]]);
}

export function differences(before: NodeState, after: NodeState): readonly { path: string; change: string }[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((path) => before.get(path) !== after.get(path))
    .map((path) => ({ path, change: `${before.get(path) ?? "missing"} → ${after.get(path) ?? "missing"}` }));
}

/** Returns the files, processes and git repositories in which the account `nobody` can find the text. */
export async function readableByNobody(node: FleetNode, text: string, directory: string): Promise<string> {
  // The brackets keep the search from finding its own command line.
  const pattern = `'[${text[0]}]${text.slice(1)}'`;
  const script = `grep -rls ${pattern} ${directory} /etc /tmp /var/tmp /var/lib/rollcall /proc/[0-9]*/cmdline
for git in $(find ${directory} -name .git); do
  if git --git-dir=$git cat-file --batch-all-objects --batch | grep -qa ${pattern}; then echo $git; fi
done`;
  const { stdout } = await node.exec("setpriv --reuid=nobody --regid=nogroup --clear-groups sh", { stdin: script });
  return stdout.trim();
}
