import { directoryOf } from "../../kit/paths.ts";
import type { CompareContext } from "../contract.ts";
import type { ReasonDoc } from "../resource-docs.ts";
import { pathInside } from "./canonical-path.ts";
import { isDeclaredPresent, isPurging } from "./declared-path.ts";
import { neededPathsWithin, resourcesAt } from "./resources-by-path.ts";

export const WRONG_KIND = "wrong-kind";

export const WRONG_KIND_REASON: ReasonDoc = {
  codes: [WRONG_KIND],
  severity: "drift",
  means:
    "a file is where a directory is declared, or the reverse, and the parent directory has `purge`, so a change of the role replaces it",
};

/** Returns whether an entry of the wrong kind at this path counts as undeclared, and so is purged. */
export function mayReplaceKind(path: string, context: CompareContext): boolean {
  const purgesParent = resourcesAt(directoryOf(path), context).some(
    (resource) => isPurging(resource.spec) && isDeclaredPresent(resource),
  );
  return purgesParent && context.isApplied !== true;
}

export function isNeededInside(path: string, context: CompareContext): boolean {
  return neededPathsWithin(path, context).some(({ name }) => pathInside(path, name) !== "");
}
