import type { CompareContext } from "./contract.ts";
import { resourceType } from "./known-types.ts";

/** Returns whether a command, download or similar resource of the role is about to change, and may bring a program. */
export function maySiblingInstall({ changingIds, siblings }: CompareContext): boolean {
  return siblings.some(
    ({ spec }) => changingIds.has(spec.id) && resourceType(spec.type).sideEffects?.mayInstall?.(spec),
  );
}
