import type { PathFact } from "../../model/node/node-facts.ts";
import type { DeclaredResource, ResourceFinding, ResourceSpec } from "../contract.ts";
import { isReadableByOthers, READABLE } from "../edits/secret-mode.ts";
import { partAttributesOf } from "../paths/part-attributes.ts";
import type { PreservingSpec } from "../paths/preserved-attributes.ts";
import type { ReasonDoc } from "../resource-docs.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

export const EXPOSED_SECRET_REASON: ReasonDoc = {
  codes: [READABLE],
  severity: "error",
  means:
    "the file has a secret, and the mode that it preserves lets other accounts read it; remove `mode` from `preserve`, or state the current mode to accept that. For a stack's file, state a mode under `modes`",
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

/**
 * Refuses to write secrets into a stack's file that keeps a mode which lets everyone read it. A file that needs no
 * write keeps its mode in any case. `effective` has the attributes that the file would get.
 */
export function refuseNewSecretInPart(
  { spec, marked }: DeclaredResource,
  effective: { readonly mode: string },
  finding: ResourceFinding | null,
  hasSecret = marked !== undefined,
): ResourceFinding | null {
  const isUnstated = partAttributesOf(spec)?.unstated.includes("mode") === true;
  if (!hasSecret || !isUnstated || finding?.verb !== "write" || (Number.parseInt(effective.mode, 8) & 0o004) === 0)
    return finding;
  return unsatisfiableFinding(
    READABLE,
    `mode ${effective.mode}; state a mode under the stack's modes, such as 0600, or ${effective.mode} to accept that`,
  );
}
