import type { ChangeRequest, NodeOperation, Step } from "../../model/node/node-operation.ts";
import { BOOT_SECONDS, IS_BOOTING } from "../boot.ts";
import { mayStartServices } from "../operations/index.ts";
import { mayHideFailure, strictScript } from "../strict-script.ts";
import { quote } from "../text.ts";
import repeatScript from "./repeat-drains.sh";

// A load balancer may forget at a reload which nodes are out of service. So each request stores their `out` commands on it,
// or removes those of the last one, and whatever may reload it runs them: a step, a rollback, and the boot after a reboot.

const SCRIPT = '"$rc_state/drains"';
const BOOT_UNIT = "/etc/systemd/system/rollcall-drains.service";
const BOOT_LINK = "/etc/systemd/system/multi-user.target.wants/rollcall-drains.service";

/** A command that waits for open requests has had its effect by then, and must not hold up a rollback. */
const COMMAND_SECONDS = 30;

/** Shell that runs the stored commands once. A failure is reported when the run repeats them after the visit. */
export const REPEAT_DRAINS = renderCall("");

/** Shell that runs them for a second, and longer while they fail. */
export const SETTLE_DRAINS = renderCall(" settle");

function renderCall(mode: string): string {
  return `[ ! -e ${SCRIPT} ] || /bin/sh ${SCRIPT}${mode} </dev/null >/dev/null 2>&1 3>&- 7>&- 8>&- 9>&- || :`;
}

/** Returns shell that replaces the commands of the last request. */
export function renderStoreDrains({ drains = [], steps }: ChangeRequest): string {
  const remove = `[ ! -e ${SCRIPT} ] || rm -f -- ${SCRIPT} ${BOOT_UNIT} ${BOOT_LINK}`;
  if (drains.length === 0) return remove;

  const store = `(umask 077; printf '%s\\n' ${quote(drainScript(drains))} >${SCRIPT}.new) && mv -f -- ${SCRIPT}.new ${SCRIPT}`;
  return `${store} || ${remove}${steps.some(({ operations }) => operations.some(isReboot)) ? `\n${INSTALL_BOOT_UNIT}` : ""}`;
}

/** Returns the line that follows these steps, if they may make the node forget a drain. */
export function renderRepeatAfter(steps: readonly Step[], { drains }: ChangeRequest): string {
  return drains !== undefined && steps.some(mayReload) ? `\n${REPEAT_DRAINS}` : "";
}

/** Returns what precedes the health wait of a request. */
export function renderSettleDrains({ drains, steps, rollBack }: ChangeRequest): string {
  return drains !== undefined && (rollBack !== undefined || steps.some(mayReload)) ? SETTLE_DRAINS : "";
}

/** Returns whether a load balancer may have forgotten its drains after this operation. */
export function mayForgetDrains(operation: NodeOperation): boolean {
  return mayStartServices(operation) || isReboot(operation);
}

function mayReload({ operations }: Step): boolean {
  return operations.some((operation) => mayStartServices(operation));
}

function isReboot(operation: NodeOperation): boolean {
  return operation.do === "reboot";
}

function drainScript(drains: NonNullable<ChangeRequest["drains"]>): string {
  const renderCommand = (text: string): string => {
    const script = mayHideFailure(text, "pipe") ? strictScript(text, "pipe") : text;
    return `timeout -k 1 ${COMMAND_SECONDS} /bin/sh -c ${quote(script)}`;
  };

  return `is_booting() { ${IS_BOOTING}; }
take_out() {
local status=0
${drains.map((versions) => `${versions.map(renderCommand).join(" || ")} || status=1`).join("\n")}
return "$status"
}
${repeatScript}`;
}

/** The unit serves one boot, and is never loaded before it. */
const INSTALL_BOOT_UNIT = `cat >${BOOT_UNIT} <<RC_UNIT && ln -sf ../rollcall-drains.service ${BOOT_LINK}
[Unit]
Description=Keeps drained nodes out of this load balancer
RequiresMountsFor=$rc_state
[Service]
User=root
ExecStartPre=-/bin/rm -f ${BOOT_UNIT} ${BOOT_LINK}
ExecStart=-/usr/bin/env timeout ${BOOT_SECONDS} /bin/sh $rc_state/drains boot
KillMode=process
StandardOutput=null
RC_UNIT`;
