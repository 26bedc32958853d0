import { unitValidationFile } from "../../model/node/applied-validations.ts";
import type { UnitName } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { quote } from "../text.ts";
import followUnitsScript from "./follow-units.sh";

/**
 * Returns a self-contained command that fails if a running unit would stop together with this one of the system, and
 * refuses its files. It uses the commands that the node has kept, so its text does not change with other roles.
 */
export function validateDependentsCommand(unit: string): string {
  const prefix = quoteKeptFile({ name: "", user: null });
  return `${followUnitsScript}
for kept in ${prefix}*; do
  [ -f "$kept" ] || continue
  unit=\${kept#${prefix}}
  systemctl is-active -q -- "$unit" && rc_follow_units "$rc_needed_units" "$unit" systemctl | grep -qxF -- ${quote(unit)} || continue
  /bin/sh "$kept"
  case $? in 0 | 126 | 127) ;; *) echo "$unit would stop with it, and fails the command in $kept"; exit 1 ;; esac
done`;
}

/** Returns a command that runs the `validate` that the node has kept for a unit, if any. */
export function keptValidationCommand(unit: UnitName): string {
  return `[ ! -s ${quoteKeptFile(unit)} ] || /bin/sh ${quoteKeptFile(unit)}`;
}

function quoteKeptFile(unit: UnitName): string {
  return quote(`${STATE_DIRECTORY}/${unitValidationFile(unit)}`);
}
