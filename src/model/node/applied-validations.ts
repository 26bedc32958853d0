// A node keeps the `validate` commands of the version of each role that it runs. Git may have later ones. A rollback needs
// those of the earlier version, and a renewal or a change of one role those of the others.
import type { UnitName } from "./node-query.ts";

/** Below the node's state directory. */
export const VALIDATIONS_DIRECTORY = "validate";

/** A file's name is the service, a comma, and the role. The hooks of certificates and `rc_st_read_validation` rely on that. */
export function unitValidationFile({ name, user }: UnitName, role: string): string {
  return `${VALIDATIONS_DIRECTORY}/${user ?? ""}+${name},${role}`;
}

export function containerValidationFile(stack: string, service: string, role: string): string {
  return `${VALIDATIONS_DIRECTORY}/compose:${stack}:${service},${role}`;
}

export function roleOfValidationFile(file: string): string {
  return file.slice(file.lastIndexOf(",") + 1);
}

export function serviceOfValidationFile(file: string): string {
  return file.slice(0, file.lastIndexOf(","));
}
