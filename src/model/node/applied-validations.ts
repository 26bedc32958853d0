// A node keeps the `validate` of the version that each service runs. A rollback needs that of the earlier version,
// and the hook of a certificate those of other roles.
import type { UnitName } from "./node-query.ts";

/** Below the node's state directory. */
export const VALIDATIONS_DIRECTORY = "validate";

export function unitValidationFile({ name, user }: UnitName): string {
  return `${VALIDATIONS_DIRECTORY}/${user ?? ""}+${name}`;
}

export function containerValidationFile(stack: string, service: string): string {
  return `${VALIDATIONS_DIRECTORY}/compose:${stack}:${service}`;
}
