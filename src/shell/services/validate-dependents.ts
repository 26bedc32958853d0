import { unitValidationFile } from "../../model/node/applied-validations.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { quote } from "../text.ts";
import followUnitsScript from "./follow-units.sh";

/**
 * Returns a self-contained command that fails if a running unit would stop together with this one of the system, and
 * refuses its files. It uses the commands that the node has kept, so its text does not change with other roles.
 */
export function validateDependentsCommand(unit: string): string {
  const prefix = quote(`${STATE_DIRECTORY}/${unitValidationFile({ name: "", user: null })}`);
  return `${followUnitsScript}
for kept in ${prefix}*; do
  unit=\${kept#${prefix}}
  systemctl is-active -q -- "$unit" && rc_follow_units "$rc_needed_units" "$unit" systemctl | grep -qxF -- ${quote(unit)} || continue
  /bin/sh "$kept"
  case $? in 0 | 126 | 127) ;; *) echo "$unit would stop with it"; exit 1 ;; esac
done`;
}
