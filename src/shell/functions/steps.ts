import { sha256Hex } from "../../kit/digest.ts";
import { PAYLOAD_FOLDER } from "../../model/node/state-folder.ts";
import type { StepText } from "../../model/node/step.ts";
import { quote } from "../text.ts";

/**
 * `rc_my_step SECONDS SHELL LOGIN PARCEL NODE DIGEST`, the text on descriptor 5: in an argument every user of the node could read it,
 * and `pgrep -f` would find the shell that carries it. The shell reads all of it before it runs any, and begins where its payload is.
 */
export const STEP_FUNCTIONS = `rc_my_step() {
PARCEL=$4 NODE=$5 STATE=$rc_state/undo/parcel:$4 PAYLOAD=''
[ "$6" = none ] || PAYLOAD=${PAYLOAD_FOLDER}/$6
export PARCEL NODE STATE PAYLOAD
if [ "$3" = root ]; then
timeout -k 5 "$1" "$2" -c "$rc_my_reader"
elif ! command -v runuser >/dev/null 2>&1 || ! command -v getent >/dev/null 2>&1; then
# su -m keeps the environment and the descriptors on macOS, the BSDs and BusyBox alike.
id -u "$3" >/dev/null && eval "rc_my_home=~$3" || return 1
timeout -k 5 "$1" env SHELL=/bin/sh HOME="$rc_my_home" USER="$3" LOGNAME="$3" RC_READER="$rc_my_reader" \\
su -m "$3" -c "exec $2 -c \\"\\$RC_READER\\""
else
rc_my_uid=$(id -u -- "$3") && rc_my_home=$(getent passwd "$3" | cut -d: -f6) || return 1
timeout -k 5 "$1" runuser -u "$3" -- env HOME="$rc_my_home" USER="$3" LOGNAME="$3" XDG_RUNTIME_DIR="/run/user/$rc_my_uid" \\
"$2" -c "$rc_my_reader"
fi
}
rc_my_reader='step=$(cat <&5); exec 5<&-; cd -- "\${PAYLOAD:-/}" && eval "$step"'`;

/** The text as a document on descriptor 5, after the command that reads it. */
export function onFive(text: string): string {
  const end = `RC_${sha256Hex(text).slice(0, 16)}`;
  return `5<<'${end}'\n${text}\n${end}`;
}

/** Runs a step; its exit status is the text's own, and 124 when its time ran out. */
export function callStep({ run, shell, runAs, parcel, node, payload }: StepText, seconds: string): string {
  const words = [shell, runAs ?? "root", parcel, node, payload?.digest ?? "none"].map(quote);
  return `rc_my_step ${seconds} ${words.join(" ")} ${onFive(run)}`;
}
