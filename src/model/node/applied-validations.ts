// A node keeps the `validate` with which each service was last changed. A rollback needs that of the earlier version,
// and the hook of a certificate those of other roles.
import type { UnitName } from "./node-query.ts";

/** Below the node's state directory. */
const VALIDATIONS_DIRECTORY = "validate";

export function unitValidationFile({ name, user }: UnitName): string {
  return `${VALIDATIONS_DIRECTORY}/${user ?? ""}+${name}`;
}

export function containerValidationFile(stack: string, service: string): string {
  return `${VALIDATIONS_DIRECTORY}/compose:${stack}:${service}`;
}
