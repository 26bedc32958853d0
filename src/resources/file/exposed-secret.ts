import type { PathFact } from "../../model/node/node-facts.ts";
import type { DeclaredResource, ResourceFinding, ResourceSpec } from "../contract.ts";
import { isReadableByOthers, READABLE } from "../edits/secret-mode.ts";
import type { PreservingSpec } from "../paths/preserved-attributes.ts";
import type { ReasonDoc } from "../resource-docs.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

export const EXPOSED_SECRET_REASON: ReasonDoc = {
  codes: [READABLE],
  severity: "error",
  means:
    "the file has a secret, and the mode that it preserves lets other accounts read it; remove `mode` from `preserve`, or state the current mode to accept that",
};

/**
 * Refuses a secret in a file whose preserved mode lets accounts read it that the declared mode would not. `result` has
 * the attributes that the file would get.
 */
export function refuseExposedSecret(
  { spec, marked }: DeclaredResource<ResourceSpec & PreservingSpec>,
  result: NonNullable<PathFact["found"]>,
): ResourceFinding | null {
  if (marked === undefined || result.type !== "file" || !spec.preserve?.includes("mode")) return null;
  const undeclared = Number.parseInt(result.mode, 8) & ~Number.parseInt(spec.mode ?? "0600", 8);
  const isExposed = isReadableByOthers(result) && isReadableByOthers({ ...result, mode: undeclared.toString(8) });
  return isExposed ? unsatisfiableFinding(READABLE, `mode ${result.mode}`) : null;
}
