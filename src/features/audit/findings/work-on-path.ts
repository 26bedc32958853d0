import type { DesiredState } from "../../../desired/desired-state.ts";
import { type NodeWork, nodeWork } from "../../../engine/node/node-work.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import { isWithinRecheckPeriod } from "../../../units/index.ts";

/** Builds a read-only command's work again, once `state` says which upgrade is next on each node, and which data it must have. */
export function worksOnPaths(
  works: readonly NodeWork[],
  state: DesiredState,
  secrets: SecretValues,
  now: Date,
): readonly NodeWork[] {
  if (state.upgradePaths === undefined && !state.expectedData?.size) return works;
  return works.map(({ node, only }) =>
    nodeWork(state, node, only, secrets, (assignment) => isWithinRecheckPeriod(assignment, null, now)),
  );
}
