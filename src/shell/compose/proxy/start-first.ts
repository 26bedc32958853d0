import type { CallerReload, ServiceBefore, Switch } from "../../../model/node/stack-change.ts";
import { DOCKER_FUNCTIONS } from "../../functions/containers.ts";
import { pendingFile } from "../../pending-record.ts";
import { quoteWords } from "../../text.ts";
import startGuard from "../../undo/start-guard.sh";
import shippedFile from "../project/shipped-file.sh";
import { yesOrNo } from "../stack-script.ts";
import startFirstScript from "./start-first.sh";
import switchScript from "./switch.sh";
import switchCallers from "./switch-callers.sh";
import switchGuard from "./switch-guard.sh";
import switchPorts from "./switch-ports.sh";

/** The functions that both a step and its guard use. */
const SWITCH = [switchScript, switchCallers, shippedFile].join("\n");

const GUARD = `{ main() {
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
export PATH LC_ALL
cd /
${DOCKER_FUNCTIONS}
${SWITCH}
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

export const START_FIRST_FUNCTIONS: readonly string[] = [SWITCH, switchPorts, startFirstScript, ARM];

/**
 * Renders the call that lets a temporary container serve in place of a service. Only a release must serve all that the old
 * container does, so that nothing blocks a rollback.
 */
export function cover(service: string, { ports, callers }: Switch, isRelease = false): string {
  const pairs = ports.map(({ published, target }) => `${published}:${target}`);
  const networks = callers?.networks.map((key) => [key, { aliases: callers.aliases }]);

  // The image is already on the node, and its tag points at the right one. Older versions of `run` have no --pull.
  const settings = { pull_policy: "never", networks: networks && Object.fromEntries(networks) };
  const override = JSON.stringify({ services: { [service]: settings } });

  const reloads = callers === null ? "" : [":", ...callers.reloads.map(renderReload)].join("\n");
  return `rc_sw_cover ${quoteWords(service, yesOrNo(isRelease), override, reloads, ...pairs)}`;
}

/** Renders the reloads that follow the start of containers without a switch. They fail nothing, because another site may be down. */
export function reloadCallers(
  services: readonly { readonly reloads?: readonly CallerReload[] | undefined }[],
): string[] {
  const commands = new Set(services.flatMap(({ reloads = [] }) => reloads.map(renderReload)));
  return [...commands].map((command) => `{ ${command} || :; }`);
}

/** Renders the reloads that end a rollback. */
export function reloadRestoredCallers(services: readonly ServiceBefore[]): string[] {
  const commands = new Set(services.flatMap(({ lateReloads = [] }) => lateReloads.map(renderRun)));
  return [...commands].map((command) => `{ ${command} >/dev/null 2>&1 || :; }`);
}

/** Renders the tests of those reloads without which a change could take a site down. */
export function checkReloads(reloads: readonly CallerReload[]): string[] {
  const check = (reload: CallerReload): string => {
    const { stack, service, run } = reload;
    const attempt = afterValidation(reload, `rc_st_try_reload ${quoteWords(stack, service, ...run)}`);
    return `rc_sw_check_reload ${quoteWords(stack, service, renderIsSettled(reload), attempt)}`;
  };
  return [...new Set(reloads.filter(({ remembersAddresses }) => remembersAddresses).map(check))];
}

function renderReload(reload: CallerReload): string {
  return `${renderIsSettled(reload)} && ${renderRun(reload)} >/dev/null 2>&1`;
}

/** The unfinished change of the service's own stack is the present one, whose plan has left out a proxy with new files. */
function renderIsSettled({ stack, isOwnStack, files }: CallerReload): string {
  const pending = isOwnStack ? "" : pendingFile({ name: `compose:${stack}`, user: null });
  return `rc_sw_is_settled ${quoteWords(stack, pending, ...files)}`;
}

function renderRun(reload: CallerReload): string {
  return afterValidation(reload, `rc_sw_reload ${quoteWords(reload.stack, reload.service, ...reload.run)}`);
}

function afterValidation({ stack, service, validate }: CallerReload, command: string): string {
  return validate === undefined
    ? command
    : `{ rc_sw_validate ${quoteWords(stack, service, ...validate)} && ${command}; }`;
}
