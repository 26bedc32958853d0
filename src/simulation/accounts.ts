import { putDirectories } from "./files/file-operations.ts";
import type { MemoryNode, OperationOf, OperationResult } from "./memory-node.ts";

export function setAccount(node: MemoryNode, operation: OperationOf<"set-account">): OperationResult {
  const { name, system, home, shell, groups, needsHome } = operation;
  const missing = (groups ?? []).find((group) => !node.groups.has(group));
  if (missing !== undefined) return { code: "command-failed", detail: `group '${missing}' does not exist` };

  const isNew = !node.users.has(name);
  const known = node.accounts.get(name);
  const directory = home ?? node.users.get(name) ?? `/home/${name}`;
  node.users.set(name, directory);
  node.groups.add(name);

  node.accounts.set(name, {
    shell: shell ?? known?.shell ?? (system ? "/usr/sbin/nologin" : "/bin/bash"),
    uid: operation.uid ?? known?.uid,
    group: operation.group ?? known?.group,
    comment: operation.comment ?? known?.comment,
    groups: [...new Set([...(groups ?? []), ...(groups === null || operation.appends ? (known?.groups ?? []) : [])])],
  });

  if (isNew && needsHome) putDirectories(node, directory);
  return null;
}

export function removeAccount(node: MemoryNode, { name }: OperationOf<"remove-account">): OperationResult {
  node.users.delete(name);
  node.accounts.delete(name);
  return null;
}

/** Generates the simulated node's /etc/passwd or /etc/group. Returns undefined for any other path. */
export function accountFile(node: MemoryNode, path: string): string | undefined {
  const numbers = new Map([...node.groups].map((group, index) => [group, node.gids.get(group) ?? index]));
  if (path === "/etc/passwd") {
    const rows = [...node.users].map(([name, home], index) => {
      const { uid = index, group = name, comment = "", shell = "/bin/bash" } = node.accounts.get(name) ?? {};
      const gid = /^\d+$/.test(group) ? group : (numbers.get(group) ?? 0);
      return `${name}:x:${uid}:${gid}:${comment}:${home}:${shell}\n`;
    });
    return rows.join("");
  }
  if (path !== "/etc/group") return undefined;

  const members = (group: string) =>
    [...node.accounts].flatMap(([name, { groups }]) => (groups.includes(group) ? name : []));
  return [...numbers].map(([group, number]) => `${group}:x:${number}:${members(group).join(",")}\n`).join("");
}
