import type { CheckFact, NodeFacts } from "../../model/node/node-facts.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import { setVersionCommand } from "../../shell/functions/version-command.ts";
import { quote } from "../../shell/text.ts";
import type { ServiceSpec } from "./upgrade-spec.ts";

/** The result of asking a service for its version. */
export interface ReportedVersion {
  /**
   * Whether the process runs the `current` binary or an `old` binary that has been replaced. `none` means that it is
   * not running.
   */
  readonly process: "current" | "old" | "none";
  /** The SHA-256 of the link's target if the program is a symlink, and otherwise null. */
  readonly sha256: string | null;
  readonly output: string;
}

/**
 * Returns the query for the version of the running process. If the binary on disk has been replaced, the version
 * command runs the process's own executable instead.
 */
export function versionCheck({ profile, program, versionCommand }: ServiceSpec, service: string): CheckQuery {
  const run = `pid=$(systemctl show --value -p MainPID -- ${quote(service)})
program=${quote(program)} file=$program process=none
if [ "\${pid:-0}" != 0 ]; then
process=current
real=$(readlink -f -- "$program")
case $(readlink "/proc/$pid/exe") in
"$real" | "$real (deleted)") [ "/proc/$pid/exe" -ef "$real" ] || process=old file=/proc/$pid/exe ;;
esac
fi
sum=
[ ! -L "$program" ] || sum=$(sha256sum <"$program")
echo "$process \${sum%% *}"
${versionCommand === null ? "" : askVersion(versionCommand)}`;
  const step = { run, shell: "sh", runAs: null, parcel: profile, node: "", payload: null } as const;
  return { key: `version:${profile}`, step };
}

/**
 * Returns a script that runs the version command. An executable that root does not control runs as its owner or process
 * user, because it cannot be trusted.
 */
function askVersion(command: string): string {
  return `${setVersionCommand(command)}
uid=
if [ "$process" = old ]; then
while read -r key id more; do case $key in Uid:) uid=$id ;; Gid:) gid=$id ;; esac; done <"/proc/$pid/status"
elif [ -e "$program" ] && [ ! -O "$program" ]; then uid=$(stat -Lc %u -- "$program") gid=$(stat -Lc %g -- "$program")
fi
if [ -z "$uid" ]; then eval "$line" 2>&1
else printf '%s\\n' "$line" | setpriv --reuid="$uid" --regid="$gid" --clear-groups /bin/sh 2>&1
fi`;
}

/** Returns the parsed result of a service's version check, or null if the check did not run. */
export function readReportedVersion(
  { profile }: Pick<ServiceSpec, "profile">,
  { checks }: Pick<NodeFacts, "checks">,
): ReportedVersion | null {
  return parse(checks.get(`version:${profile}`));
}

function parse(fact: CheckFact | undefined): ReportedVersion | null {
  if (fact?.kind !== "ran") return null;
  const [first = "", ...rest] = fact.output.split("\n");
  const [word, sum = ""] = first.trim().split(" ");
  const process = (["current", "old", "none"] as const).find((verdict) => verdict === word);
  return process === undefined ? null : { process, sha256: sum === "" ? null : sum, output: rest.join("\n") };
}
