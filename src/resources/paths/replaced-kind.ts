import { directoryOf } from "../../kit/paths.ts";
import type { CompareContext } from "../contract.ts";
import type { ReasonDoc } from "../resource-docs.ts";
import { pathInside } from "./canonical-path.ts";
import { declaredPath, isDeclaredPresent } from "./declared-path.ts";

export const WRONG_KIND = "wrong-kind";

export const WRONG_KIND_REASON: ReasonDoc = {
  codes: [WRONG_KIND],
  severity: "drift",
  means:
    "a file is where a directory is declared, or the reverse, and the parent directory has `purge`, so a change of the role replaces it",
};

/** Returns whether an entry of the wrong kind at this path counts as undeclared, and so is purged. */
export function mayReplaceKind(path: string, { everyResource = [], isApplied }: CompareContext): boolean {
  const purgesParent = everyResource.some(
    (one) =>
      declaredPath(one) === directoryOf(path) && Reflect.get(one.spec, "purge") === true && isDeclaredPresent(one),
  );
  return purgesParent && isApplied !== true;
}

export function isNeededInside(path: string, { needs }: CompareContext): boolean {
  return (needs?.() ?? []).some(({ kind, name }) => kind === "path" && (pathInside(path, name) ?? "") !== "");
}
