import type { SwitchedPort } from "../../model/node/stack-change.ts";
import { DOCKER_FUNCTIONS } from "../functions/containers.ts";
import { quoteWords } from "../text.ts";
import startGuard from "../undo/start-guard.sh";
import { yesOrNo } from "./stack-script.ts";
import startFirstScript from "./start-first.sh";
import switchScript from "./switch.sh";
import switchGuard from "./switch-guard.sh";
import switchPorts from "./switch-ports.sh";

const GUARD = `{ main() {
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
export PATH LC_ALL
cd /
${DOCKER_FUNCTIONS}
${switchScript}
${switchGuard}
}
main "$@"; }`;

/**
 * Defines `rc_sw_arm`, which records a switch on disk and starts its guard. Each call starts a guard of its own, because
 * the one of an earlier switch may be about to exit.
 */
const ARM = `rc_sw_arm() { (
rc_stack=$rc_sw_record rc_guard=$rc_sw_tag rc_run=$(date +%s%N) rc_guard_does='Ends an interrupted switch of containers'
exec 5>&-
mkdir -p -- "$rc_stack" || return 1
cat >"$rc_stack/guard.new" <<'RC_SWITCH' && sync "$rc_stack/guard.new" && mv -f -- "$rc_stack/guard.new" "$rc_stack/guard" || return 1
${GUARD}
RC_SWITCH
sync "$rc_stack" "$rc_state" || return 1
${startGuard}
) }`;

export const START_FIRST_FUNCTIONS: readonly string[] = [switchScript, switchPorts, startFirstScript, ARM];

/**
 * Renders the call that lets a temporary container serve a service's ports. Only a release must serve all that the old
 * container does, so that nothing blocks a rollback.
 */
export function cover(service: string, ports: readonly SwitchedPort[], isRelease = false): string {
  const pairs = ports.map(({ published, target }) => `${published}:${target}`);
  return `rc_sw_cover ${quoteWords(service, yesOrNo(isRelease), ...pairs)}`;
}
