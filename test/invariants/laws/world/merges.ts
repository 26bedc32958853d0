import { type Declared, effectOf, type NodeRequest, type Operation, type RoleRequest } from "./declared.ts";
import type { Kind } from "./kind.ts";
import type { World } from "./world.ts";

/** The target of a merge, which is a simulated or a real fleet. */
export type Merging = Pick<World, "declared" | "history" | "count" | "harm" | "merge">;

/** Merges a new version. Like the other merges here, it returns false if it does not apply in the current state. */

export function editRole(world: Merging, role: string, operation: Operation): boolean {
  const now = world.declared.roles[role];
  if (!now || !canDo(world.declared.kind, operation)) return false;
  mergeRole(world, role, { ...now, version: now.version + 1, text: `${operation}-${++world.count}` });
  return true;
}

/** Whether a version of such a unit can harm a machine in that way. */
function canDo({ says, file }: Kind, operation: Operation): boolean {
  if (operation === "cuts") return file === undefined;
  return operation === "good" || (operation === "dies" ? "dies" : "runs") in says || file === undefined;
}

/** Reverts to the last good version before the current one. */
export function revertRole(world: Merging, role: string): boolean {
  const [now, before] = [world.declared.roles[role], earlierVersion(world, role)];
  if (!now || before === undefined) return false;
  mergeRole(world, role, { ...before, version: now.version + 1 });
  return true;
}

export function mergeRole(world: Merging, role: string, wish: RoleRequest | null): void {
  world.merge({ roles: { ...world.declared.roles, [role]: wish } });
  world.harm.decided(role);
}

export function earlierVersion({ declared, history }: Merging, role: string): RoleRequest | undefined {
  const now = declared.roles[role];
  const versions = history.flatMap(({ roles }) => roles[role] ?? []);
  return versions.findLast(({ text }) => text !== now?.text && effectOf(text) === "good");
}

/** Deletes the role's manifest and removes it from all nodes in one merge, or restores both. */
export function deleteOrRestore(world: Merging, role: string): boolean {
  const { declared } = world;
  const last = lastWithRole(world, role);
  const isThere = declared.roles[role] !== null;
  const nodes = Object.entries(declared.nodes).map(([name, node]) => {
    const others = node.roles.filter((one) => one !== role);
    const had = last.nodes[name]?.roles.includes(role) === true;
    return [name, { ...node, roles: !isThere && had ? [...others, role].sort() : others }];
  });
  const roles = { ...declared.roles, [role]: isThere ? null : (last.roles[role] ?? null) };
  world.merge({ nodes: Object.fromEntries(nodes), roles });
  world.harm.decided(role);
  return true;
}

/** Returns the newest desired state that still has the role's manifest. */
export function lastWithRole({ history }: Merging, role: string): Declared {
  const last = history.findLast(({ roles }) => roles[role] !== null);
  if (last === undefined) throw new Error(`there never was a role ${role}`);
  return last;
}

export function editNode(world: Merging, name: string, change: Partial<NodeRequest>): boolean {
  const { nodes } = world.declared;
  const node = nodes[name];
  if (node === undefined || (!node.joined && change.joined !== true)) return false;
  world.merge({ nodes: { ...nodes, [name]: { ...node, ...change } } });
  return true;
}

export function moveRole(world: Merging, name: string, role: string): boolean {
  const roles = world.declared.nodes[name]?.roles ?? [];
  if (!world.declared.roles[role]) return false;
  return editNode(world, name, {
    roles: roles.includes(role) ? roles.filter((one) => one !== role) : [...roles, role].sort(),
  });
}

export function declineOrNot(world: Merging, name: string, role: string): boolean {
  const { declines = [], roles = [] } = world.declared.nodes[name] ?? {};
  if (!roles.includes(role)) return false;
  return editNode(world, name, {
    declines: declines.includes(role) ? declines.filter((one) => one !== role) : [...declines, role],
  });
}

/** Toggles a claim for the current version. The claim stays in the roster when the version changes. */
export function claimOrNot(world: World, name: string, role: string): boolean {
  const { claims = {}, roles = [] } = world.declared.nodes[name] ?? {};
  const digest = world.digestOf(role);
  if (!roles.includes(role) || digest === null) return false;
  const { [role]: claimed, ...others } = claims;
  return editNode(world, name, { claims: claimed === undefined ? { ...claims, [role]: digest } : others });
}

/** Renames a node as `rollcall node rename` does. Pass no `aliases` to simulate a `git revert`. */
export function renameNode(world: World, one: string, other: string, aliases = [one]): boolean {
  const { [one]: node, ...others } = world.declared.nodes;
  if (node === undefined || other in others) return false;
  const of = (name: string) => (name === one ? other : name);
  const named = (key: string) => key.replace(/^\S+/, of);
  world.nodes = new Map([...world.nodes].map(([name, machine]) => [of(name), machine]));
  world.off = new Set([...world.off].map(of));
  world.changed = new Set([...world.changed].map(named));
  world.harm.renamed(one, other);
  world.merge({ nodes: { ...others, [other]: { ...node, aliases } } });
  return true;
}

/** Swaps two nodes' addresses in one merge. The machines keep their addresses. */
export function swapAddresses(world: World, one: string, other: string): boolean {
  const { nodes } = world.declared;
  const [a, b] = [nodes[one], nodes[other]];
  const [machineA, machineB] = [world.nodes.get(one), world.nodes.get(other)];
  if (a === undefined || b === undefined || machineA === undefined || machineB === undefined) return false;
  const named = (key: string) => {
    const [node, role] = key.split(" ");
    return `${node === one ? other : node === other ? one : node} ${role}`;
  };
  world.nodes = new Map([...world.nodes, [one, machineB], [other, machineA]]);
  world.changed = new Set([...world.changed].map(named));
  world.harm.renamed(one, other);
  world.merge({ nodes: { ...nodes, [one]: { ...a, address: b.address }, [other]: { ...b, address: a.address } } });
  return true;
}
