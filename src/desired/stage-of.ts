import type { Stage } from "./desired-state.ts";
import type { Selectable } from "./selectors.ts";
import { selects } from "./selectors.ts";

/** The index of a node's stage: the first that fits, or the last. A fleet without stages is one stage. */
export function stageOf(node: Selectable, stages: readonly Stage[], roles: { has(name: string): boolean }): number {
  return Math.max(
    0,
    stages.findIndex(
      ({ match }, index) => index === stages.length - 1 || match.every((selector) => selects(selector, node, roles)),
    ),
  );
}
