import type { DesiredState, Stage } from "./desired-state.ts";
import type { SelectableNode } from "./selectors.ts";
import { selectorMatchesNode } from "./selectors.ts";

/**
 * Returns the index of the first stage that matches a node, or of the last stage if none does. Returns 0 if the fleet
 * has no stages.
 */
export function stageOf(node: SelectableNode, stages: readonly Stage[], roles: { has(name: string): boolean }): number {
  return Math.max(
    0,
    stages.findIndex(
      ({ match }, index) =>
        index === stages.length - 1 || match.every((selector) => selectorMatchesNode(selector, node, roles)),
    ),
  );
}

/** Returns the name of a node's stage, or null if the fleet has no stages. */
export function stageNameOf(node: SelectableNode, { fleet, roles }: DesiredState): string | null {
  return fleet.stages[stageOf(node, fleet.stages, roles)]?.name ?? null;
}
