import type { CheckFact, NodeFacts } from "../../model/node/node-facts.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import { setVersionCommand } from "../../shell/functions/version-command.ts";
import { quote } from "../../shell/text.ts";
import type { ServiceSpec } from "./upgrade-spec.ts";

/** What a running service says of itself. */
export interface VersionSaid {
  /** `old`: it runs a file that was replaced since · `none`: it does not run, so that the file was asked. */
  readonly process: "current" | "old" | "none";
  /** Of the program behind a link; null: it is no link. */
  readonly sha256: string | null;
  readonly output: string;
}

/**
 * The version of what runs, not of what lies on the disk (DESIGN §3.5): where the command names the program and the process still runs the
 * file that was replaced, that one is run in its place.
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
 * Root runs only what is root's. A process can make up what it calls itself, and the owner of a file what is in it, so that is run as the
 * login that it belongs to.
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

/** null: the node was not asked. */
export function versionSaid(
  { profile }: Pick<ServiceSpec, "profile">,
  { checks }: Pick<NodeFacts, "checks">,
): VersionSaid | null {
  return parse(checks.get(`version:${profile}`));
}

function parse(fact: CheckFact | undefined): VersionSaid | null {
  if (fact?.kind !== "ran") return null;
  const [first = "", ...rest] = fact.output.split("\n");
  const [word, sum = ""] = first.trim().split(" ");
  const process = (["current", "old", "none"] as const).find((one) => one === word);
  return process === undefined ? null : { process, sha256: sum === "" ? null : sum, output: rest.join("\n") };
}
