import { VALIDATIONS_DIRECTORY } from "../../model/node/applied-validations.ts";
import type { UnitName } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { quote } from "../text.ts";
import followUnitsScript from "./follow-units.sh";

/**
 * Returns a self-contained command that fails if this unit refuses its files, or a running one does that would stop
 * together with it. It uses the commands that the node has kept, so its text does not change with any role.
 */
export function validateUnitCommand({ name, user }: UnitName): string {
  const prefix = quote(`${STATE_DIRECTORY}/${VALIDATIONS_DIRECTORY}/${user ?? ""}+`);
  const systemctl = user === null ? "systemctl" : `systemctl --user -M ${quote(`${user}@`)}`;
  return `${followUnitsScript}
for kept in ${prefix}*; do
  [ -f "$kept" ] || continue
  unit=\${kept#${prefix}}
  unit=\${unit%,*}
  ${systemctl} is-active -q -- "$unit" || continue
  { echo "$unit"; rc_follow_units "$rc_needed_units" "$unit" ${systemctl}; } | grep -qxF -- ${quote(name)} || continue
  /bin/sh "$kept"
  case $? in 0 | 126 | 127) ;; *) echo "$unit fails the command in $kept"; exit 1 ;; esac
done`;
}
