export { renderedRolesFile } from "../../../../src/features/rollouts/observed-pages.ts";

/** Skips rendering the pages on each push, because nothing reads them here. search.ts renders them once per state. */
export function renderBoardAndMetricsFiles(): ReadonlyMap<string, string> {
  return new Map();
}
