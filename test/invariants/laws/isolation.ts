import { SPOILED } from "./world/programs.ts";
import type { World } from "./world/world.ts";

/** Returns the nodes on which a has overwritten the file of b. A killed run leaves that unobserved. */
export function spoiledNodes(world: World): string[] {
  return [...world.nodes.keys()].filter((node) => world.text(node, "b") === SPOILED);
}

/** Checks the isolation law after a run that nothing has disturbed. A role whose own change has failed was broken before. */
export function spoiledRoles(world: World): string[] {
  const hasFailed = (node: string): boolean =>
    world.observedState.states.get(node).markers.some(({ unit, result }) => unit === "role:b" && result === "differs");
  return spoiledNodes(world).flatMap((node) =>
    hasFailed(node) ? [] : `a has overwritten b on ${node}, and that stays`,
  );
}
