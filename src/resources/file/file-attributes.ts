import type { PathFact } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { CompareContext, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import type { OptionalFileAttributes } from "../paths/path-comparison.ts";
import { differingDeclaredAttributes, nonRegularFileFinding } from "../paths/path-comparison.ts";
import { setAttributes } from "../paths/tree-operations.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

/** A `file` resource without content, for which only the declared mode, owner and group are managed. */
interface AttributesSpec extends OptionalFileAttributes {
  readonly path: string;
}

export function isAttributesOnly(spec: {
  readonly state: string;
  readonly content?: unknown;
  readonly source?: unknown;
}): boolean {
  return spec.state === "present" && spec.content === undefined && spec.source === undefined;
}

export function compareAttributes(
  spec: AttributesSpec,
  found: PathFact["found"],
  context: CompareContext,
): ResourceFinding | null {
  const { mode, owner, group } = spec;
  if (found === null && !context.earlierDrift) return unsatisfiableFinding("file-missing");
  const obstacle = found === null ? null : nonRegularFileFinding(found);
  const reasons = found === null ? ["missing"] : differingDeclaredAttributes(spec, found);
  if (obstacle !== null || reasons.length === 0) return obstacle;
  return driftFinding((owner ?? group) === undefined ? "chmod" : "chown", reasons, { mode, owner, group });
}

export function attributeOperations({ path, mode, owner, group }: AttributesSpec): readonly NodeOperation[] {
  return [setAttributes({ path, owner, group, fileMode: mode })];
}
