import { effectOf } from "./world/declared.ts";
import { secretOn } from "./world/programs.ts";
import type { World } from "./world/world.ts";

// In fleets with `clients`, the role a on the first node sets the password with which b logs in from the others.

/** Lists the reachable clients that cannot log in. A node that is marked down is nobody's concern. */
export function lockedOutClients(world: World): readonly string[] {
  const { options, nodes } = world.declared;
  if (!options.includes("clients")) return [];

  const [setter, ...clients] = Object.keys(nodes);
  const password = secretOn(world.nodes.get(setter), "a");
  return clients
    .filter((node) => !world.off.has(node) && nodes[node].down === null)
    .filter((node) => secretOn(world.nodes.get(node), "b") !== password);
}

/**
 * Checks that an undisturbed run which found every client able to log in leaves them so. Nothing tells it beforehand that
 * a new version fails halfway.
 */
export function newLockOuts(world: World, before: readonly string[]): readonly string[] {
  const areGood = Object.values(world.declared.roles).every((role) => effectOf(role?.text ?? "-") === "good");
  if (before.length > 0 || !areGood) return [];
  return lockedOutClients(world).map((node) => `a run has locked ${node} out`);
}
